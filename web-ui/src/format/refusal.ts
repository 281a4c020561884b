// Refusals as text.
import type { Explanation, Reason } from '../api/refusals';
import { codeText } from './audit';

export const REASONS: { [reason in Reason]: string } = {
  seat_limit_reached: 'Every seat was in use',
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
  other: 'Not signed in, or another reason',
};

/** Codes that the API groups under the reason `other`. */
const OTHER_CODES: { [code: string]: string } = {
  USER_REQUIRED: 'No user was signed in',
  TOKEN_INVALID: 'The sign-in was not accepted',
  LICENSE_NOT_FOUND: 'Unknown license key',
  WRONG_PRODUCT: 'The key was for another product',
  REQUEST_ID_REUSED: 'The request id was already used',
  REQUEST_TOO_LATE: 'The request arrived too late',
  SESSION_EXPIRED: 'The session had expired',
  SESSION_REVOKED: 'The session had been ended manually',
  SESSION_RELEASED: 'The seat had been released',
  SEATS_ALL_ASSIGNED: 'Every seat was assigned',
  UPDATES_ENDED: 'The version was released after the updates ended',
  FINGERPRINT_NOT_ALLOWED: 'The computer could not be identified',
  MOVES_USED_UP: 'No moves were left',
  FORBIDDEN: 'The plan or the role does not allow this',
  ACTIVATION_ENDED: 'The computer had been deactivated',
  USE_TOO_LARGE: 'The request can never fit',
  USE_REQUIRED: 'The request named no units',
  QUEUE_FULL: 'The queue was full',
};

/** The text for a code such as SEAT_LIMIT_REACHED; for an unknown code, the code in words. */
export function reasonText(code: string): string {
  const reason = code.toLowerCase();
  if (isReason(reason)) return REASONS[reason];
  return (Object.hasOwn(OTHER_CODES, code) && OTHER_CODES[code]) || codeText(code);
}

/** Why a seat was refused. For the reason `other`, the code says more. */
export const refusalReason = ({ reason, code }: { reason: Reason; code: string }) =>
  reason === 'other' ? reasonText(code) : REASONS[reason];

/** Explains a refusal to the user who was refused. */
export function explainToUser({ reason, limit, in_use }: Pick<Explanation, 'reason' | 'limit' | 'in_use'>): string {
  switch (reason) {
    case 'ghost_limit_reached':
      return `${in_use} seats were in use or held by devices that went offline. The limit is ${limit}.`;
    case 'holder_limit_reached':
      return `You or this device already had ${quantity(in_use, 'session')}. The limit is ${limit}.`;
    case 'seat_not_assigned':
      return `This license has named seats, and none was assigned to you. ${in_use} of ${quantity(limit, 'seat')} ${in_use === 1 ? 'was' : 'were'} assigned.`;
    default:
      if (limit === 0) return 'The license has no seats.';
      return limit === 1 ? 'The only seat was in use.' : `All ${limit.toLocaleString('en')} seats were in use.`;
  }
}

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
