// Labels for the kinds of license. The server decides what a license counts.
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { isUnlimited, seatCount } from './seats';
import { countsText } from './units';

export type Kind = Schemas['LicenseKind'];
export type Count = Pick<Schemas['Count'], 'used' | 'limit' | 'text'> & { unit?: string };

/** The name of each kind, the label of what it counts, and whether its seats are held by sessions. */
export const KINDS: { [kind in Kind]: { name: string; counted: string; hasSessions: boolean } } = {
  floating: { name: 'Floating', counted: 'Seats in use', hasSessions: true },
  named: { name: 'Per person', counted: 'Assigned', hasSessions: true },
  activation: { name: 'Per computer', counted: 'Computers', hasSessions: false },
  trial: { name: 'Trial', counted: 'Trials', hasSessions: false },
  units: { name: 'Pool', counted: 'In use', hasSessions: true },
};

/**
 * The kind whose limit is shown. For a license with both units and named seats, this is `named` if the named seats are
 * closest to their limit.
 */
export const scarceKind = (license: License) => (license.count.unit === 'named seats' ? 'named' : license.kind);

export const hasSessions = ({ kind }: { kind: Kind }) => KINDS[kind].hasSessions;

/** The part of the limit that is taken, from 0 to 1. */
export const shareOf = ({ used, limit }: Pick<Count, 'used' | 'limit'>) =>
  limit == null || used === 0 ? 0 : Math.min(1, used / limit);

export const isFull = ({ used, limit }: Count) => limit != null && used >= limit;

/** What a buyer gets, such as "3 computers" or "64 cores, 10 seats". */
export function includedText(seats: number, noun: string, units: Parameters<typeof countsText>[0]): string {
  const amounts = countsText(units);
  return [amounts, amounts && isUnlimited(seats) ? '' : seatCount(seats, noun)].filter(Boolean).join(', ');
}
