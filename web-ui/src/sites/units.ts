// The units of a granted license.
import type { Schemas } from '../api/client';

type Granted = Schemas['LicenseInGrant'];

/** Such as "64 cores, 500 credits"; empty without units. */
export const unitsText = ({ units = {} }: Granted) =>
  Object.entries(units)
    .map(([name, { amount }]) => `${amount.toLocaleString('en')} ${name}`)
    .join(', ');

/** What the pools leave of each unit. */
export function spareUnits({ units = {} }: Granted, pools: Schemas['Pool'][]): { [unit: string]: number } {
  const spare = (name: string, amount: number) =>
    Math.max(
      0,
      pools.reduce((left, pool) => left - (pool.units?.[name]?.amount ?? 0), amount),
    );
  return Object.fromEntries(Object.entries(units).map(([name, { amount }]) => [name, spare(name, amount)]));
}
