// The meters of a granted license, at its site and at its vendor.
import { Text } from '@mantine/core';
import type { Schemas } from '../api/client';
import { dateText } from '../format/time';
import { grouped } from '../meters/text';

type SiteMeter = Schemas['SiteMeter'];

const balance = ({ used, left, overage }: SiteMeter) =>
  [`${grouped(used)} used`, left != null && `${grouped(left)} left`, overage > 0 && `${grouped(overage)} overage`]
    .filter(Boolean)
    .join(', ');

/** One fact for each meter of a license. */
export const balanceFacts = (license: string, meters: SiteMeter[] = []) =>
  Object.fromEntries(
    meters
      .filter((meter) => meter.license === license)
      .map((meter) => [
        `Use of ${meter.name}`,
        `${balance(meter)}${meter.resets_at ? `, until ${dateText(meter.resets_at)}` : ''}`,
      ]),
  );

/** The balances that a person confirms by taking licenses back without the site's last count. */
export function ReturningBalances({ meters = [] }: { meters?: SiteMeter[] }) {
  if (meters.length === 0) return null;
  return (
    <Text size="sm" component="div">
      Its meters resume from the last imported count. To keep later use, first import a usage report.
      <ul>
        {meters.map((meter) => (
          <li key={`${meter.license} ${meter.name}`}>
            {meter.name}: {balance(meter)}
            {meter.counted_at && `, counted until ${dateText(meter.counted_at)}`}
          </li>
        ))}
      </ul>
    </Text>
  );
}
