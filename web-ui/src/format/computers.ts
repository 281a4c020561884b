// Activated computers and moves as text.
import type { Computer, Moves } from '../api/computers';
import { quantity } from './refusal';
import { isUnlimited } from './seats';
import { dateText, dateTimeText, durationText } from './time';

export const computerName = ({ name, id }: Pick<Computer, 'name' | 'id'>) => name ?? `Unnamed computer ${id.slice(-6)}`;

/** What the customer's admins can still do. */
export function movesText({ limit, left, period_seconds, next_at }: Moves): string {
  if (limit === 0) return 'Only the vendor can deactivate computers.';
  if (isUnlimited(limit)) return 'There is no limit of moves.';
  const next = next_at ? ` The next one comes back on ${dateTimeText(next_at)}.` : '';
  if (left === 0) return `No moves are left.${next}`;
  return `${left} of ${quantity(limit, 'move')} left. They refill over ${durationText(period_seconds)}.`;
}

/** When a computer stops after its deactivation. */
export function stopsText({ permit_until }: Pick<Computer, 'permit_until'>): string {
  const offline = permit_until ? `until ${dateText(permit_until)} at most` : 'as long as it stays offline';
  return `The application stops there at its next check. Without a network, it keeps working ${offline}.`;
}

export const ghostsText = (count: number) =>
  `${quantity(count, 'deactivated computer')} may still work without a network.`;
