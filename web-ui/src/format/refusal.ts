// Refusals as text.
import type { Reason } from '../api/refusals';

/** The reasons by which a list can be filtered. */
export const REASONS: { [reason in Reason]: string } = {
  seat_limit_reached: 'Every seat or computer was taken',
  ghost_limit_reached: 'Too many devices were offline',
  holder_limit_reached: 'Too many copies at once',
  license_expired: 'The license had expired',
  license_not_started: 'The license had not started',
  license_suspended: 'The license was suspended',
  license_revoked: 'The license was revoked',
  seat_not_assigned: 'No seat was assigned to them',
  unit_limit_reached: 'Too few units were free',
  rule_limit_reached: 'A maximum was reached',
  denied_by_rule: 'A rule denied it',
  other: 'Another reason',
};

/** The name for a computer that reported none. A part of its holder's id distinguishes it from others. */
export const unnamedComputer = (holder: string) => `Unnamed computer ${holder.slice(4, 10)}`;

export const isReason = (text: unknown): text is Reason => typeof text === 'string' && Object.hasOwn(REASONS, text);

/** Such as "1 attempt" or "4 attempts". */
export const attemptCount = (count: number) => `${count.toLocaleString('en')} ${count === 1 ? 'attempt' : 'attempts'}`;

/** The number of refusals, followed by the number of attempts if that is higher. */
export const refusalCount = (refusals: number, tries: number) =>
  tries > refusals ? `${quantity(refusals, 'refusal')} (${attemptCount(tries)})` : quantity(refusals, 'refusal');

/** Such as "1 seat" or "3 seats". */
export const quantity = (count: number, noun: string) =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
