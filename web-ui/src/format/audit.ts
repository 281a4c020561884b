// Audit records as text.
import type { Record } from '../api/queries';
import { meterReason } from '../meters/text';
import { actionText, doneText } from './auditCommands';
import { quantity } from './refusal';
import { dateText, dateTimeText } from './time';
import { UTC } from './timeZone';
import type { Tone } from './tone';

const ENDED: { [cause: string]: string } = {
  released: 'Seat released',
  replaced: 'Seat taken over by a newer session',
  expired: 'App went silent, seat freed',
  revoked: 'Session ended manually',
  license_ended: 'Session ended with its license',
};

const DEACTIVATED: { [cause: string]: string } = {
  returned: 'it gave its seat back',
  ended: 'a person deactivated it',
  replaced: 'another computer replaced it',
  unheard: 'it was silent for too long',
  key_replaced: 'the key was replaced',
  plan_changed: 'the license moved to another kind of plan',
  trial_dropped: 'its ended trial made room for a new one',
};

const LEFT_QUEUE: { [cause: string]: string } = {
  gave_up: 'the application gave up',
  lapsed: 'the application stopped asking',
  ended: 'an admin ended it',
  refused: 'the license had changed',
};

const DROPPED: { [history: string]: string } = {
  sessions: 'Ended sessions, refusals and sign-ins',
  usage: 'Hourly usage',
};

export function recordText(record: Record): string {
  const command = record.command ?? '';
  switch (record.event) {
    case 'granted':
      return 'Seat taken';
    case 'resumed':
      return 'Paused app took a seat again';
    case 'activated':
      return 'Computer activated';
    case 'deactivated':
      return 'Computer deactivated';
    case 'charged':
      return 'Session charged';
    case 'left_queue':
      return 'Left the queue';
    case 'period_closed':
      return 'Period of a meter closed';
    case 'meter_low':
      return 'Usage alert';
    case 'hold_charged':
      return 'Hold charged';
    case 'unconfirmed':
      return 'No heartbeat after an outage, so the outage is not counted as use';
    case 'identified':
      return `Seat taken by ${record.user?.email ?? record.user?.subject ?? 'a user'}`;
    case 'ended':
      if (record.cause === 'revoked' && record.actor === 'system') return 'Session ended automatically';
      return ENDED[record.cause ?? ''] ?? 'Session ended';
    case 'linked':
      return record.customer ? 'Person and customer created by a first sign-in' : 'Provider account linked to a person';
    case 'dropped':
      return `${DROPPED[record.history ?? ''] ?? 'History'} before ${record.before ? dateText(record.before, UTC) : ''} deleted`;
    case 'refused':
      return command.startsWith('acquire') ? 'Refused' : `Could not ${actionText(command)}`;
    default:
      if (record.changes?.some(({ field }) => field === 'key_hint')) return 'License key replaced';
      if (command === 'extend_license' && record.changes?.some(({ before }) => before === undefined))
        return 'License end date set';
      return `${doneText(command)}${whose(record)}`;
  }
}

function whose({ command, email }: Record): string {
  if (!email) return '';
  return command === 'assign_seat' ? ` to ${email}` : ` from ${email}`;
}

/**
 * The reason in an audit record, as text. For a key change, an addition or a loan, the reason ends with a timestamp,
 * which is shown as a date.
 */
export function recordReason({ event, command, reason, meter }: Record) {
  if (event === 'deactivated') return DEACTIVATED[reason ?? ''] ?? reason;
  if (event === 'left_queue') return LEFT_QUEUE[reason ?? ''] ?? reason;
  if (reason && (meter || ['add_top_up', 'set_allowance', 'lower_use'].includes(command ?? '')))
    return meterReason(reason);
  if (command === 'extend_trial') return reason?.replace(/^act_\w+ until (\S+)$/, (_, end) => `until ${dateText(end)}`);
  return command === 'replace_key' || command === 'change_units' || command === 'borrow_seat'
    ? reason?.replace(/\d{4}-\S+Z$/, (time) => (command === 'borrow_seat' ? dateTimeText : dateText)(time))
    : reason;
}

export function recordTone(record: Record): Tone {
  if (record.event === 'refused' || record.command === 'payment_declined') return 'bad';
  if (record.event === 'granted' || record.event === 'activated') return 'good';
  if (record.event === 'meter_low' || record.event === 'hold_charged') return 'warn';
  if (record.event === 'ended') return record.cause === 'released' ? 'quiet' : 'warn';
  return 'quiet';
}

/** Why a command was refused. */
export const recordCause = ({ title, code }: Record) => title ?? code?.toLowerCase().replaceAll('_', ' ');

/** What was in use after a record. */
export const inUseText = ({ event, in_use }: Record) =>
  event === 'activated' || event === 'deactivated'
    ? `${quantity(in_use ?? 0, 'computer')} in all`
    : `${quantity(in_use ?? 0, 'seat')} in use`;
