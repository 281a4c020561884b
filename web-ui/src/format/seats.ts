// Numbers of seats as text.
import type { License } from '../api/queries';

/** The most seats that the API accepts. People call it unlimited. */
export const UNLIMITED = 10_000_000;

/** Overage, extra seats and sums can exceed the number. */
export const isUnlimited = (seats: number) => seats >= UNLIMITED;

export const seatNumber = (seats: number) => (isUnlimited(seats) ? 'unlimited' : seats.toLocaleString('en'));

/** Such as "1 seat", "3 computers" or "unlimited seats". */
export const seatCount = (seats: number, noun = 'seat') => `${seatNumber(seats)} ${noun}${seats === 1 ? '' : 's'}`;

export const countsComputers = ({ seat }: Pick<License, 'seat'>) => seat === 'activation';

/** What a buyer calls one seat. */
export function seatNoun(of: Pick<License, 'seat'> & { kind?: string; license_kind?: string }): string {
  if (countsComputers(of)) return 'computer';
  return (of.license_kind ?? of.kind) === 'named' ? 'named seat' : 'seat';
}
