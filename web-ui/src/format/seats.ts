// Numbers of seats as text.
import type { License } from '../api/queries';

/** The most seats that the API accepts. The console shows this number as "unlimited". */
export const UNLIMITED = 10_000_000;

/** Overage, extra seats and sums can exceed `UNLIMITED`, so this is not a test for equality. */
export const isUnlimited = (seats: number) => seats >= UNLIMITED;

export const seatNumber = (seats: number) => (isUnlimited(seats) ? 'unlimited' : seats.toLocaleString('en'));

/** A license's seats without overage and extra seats. */
export const boughtSeats = ({
  limit,
  overage,
  extra,
}: {
  limit: number;
  overage: number;
  extra?: { seats: number } | null;
}) => limit - overage - (extra?.seats ?? 0);

/** Such as "1 seat", "3 computers" or "unlimited seats". */
export const seatCount = (seats: number, noun = 'seat') => `${seatNumber(seats)} ${noun}${seats === 1 ? '' : 's'}`;

export const countsComputers = ({ seat }: Partial<Pick<License, 'seat'>>) => seat === 'activation';

/** How offers, payments, plans and licenses say that their seats are named. */
type Named = { kind?: string; license_kind?: string; holder?: string; plan?: { holder?: string } };

/** What a buyer calls one seat. */
export function seatNoun(of: Pick<License, 'seat'> & Named): string {
  if (countsComputers(of)) return 'computer';
  return (of.license_kind ?? of.kind) === 'named' || (of.plan ?? of).holder === 'named_user' ? 'named seat' : 'seat';
}
