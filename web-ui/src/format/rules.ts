// The rules of a license in words.
import type { Rule, RuleMatch, Rules } from '../api/sharing';
import { quantity } from './refusal';
import { durationText } from './time';

export const EFFECTS: { [effect in Rule['effect']]: { name: string; about: string } } = {
  reserve: { name: 'Reserve', about: 'Nobody else can use this much, even while it is idle.' },
  maximum: { name: 'Maximum together', about: 'All who match share this limit.' },
  maximum_each: { name: 'Maximum for each', about: 'Each user, host or project that matches has this limit.' },
  priority: { name: 'Priority', about: 'Higher priorities come first in the queue. Requests without a rule have 0.' },
  deny: { name: 'Deny', about: 'The request is refused.' },
  allow: { name: 'Allow', about: 'An exception from the rules below it that deny.' },
  borrow: { name: 'Limit borrowing', about: 'The longest loan. With 0 days, nobody who matches can borrow.' },
};

export const PER: { [per in NonNullable<Rule['per']>]: string } = {
  user: 'signed-in user',
  system_user: 'system user',
  host: 'host',
  project: 'project',
};

/** The facts that a rule can match. The server verifies those with `isProven`; the client only claims the others. */
export const FACTS: { list: keyof RuleMatch; name: string; example: string; isProven: boolean }[] = [
  { list: 'users', name: 'Signed-in users', example: '*@example.com', isProven: true },
  { list: 'networks', name: 'Networks', example: '10.1.0.0/16', isProven: true },
  { list: 'system_users', name: 'System users', example: 'ann', isProven: false },
  { list: 'hosts', name: 'Hosts', example: 'lab-*', isProven: false },
  { list: 'projects', name: 'Projects', example: 'wing-42', isProven: false },
];

/** What a rule does, such as "Reserve 16 cores". */
export function effectText({ effect, unit, count, per, priority, days }: Rule): string {
  const isSeats = !unit || unit === 'seats';
  const amount = isSeats ? quantity(count ?? 0, 'seat') : `${count?.toLocaleString('en')} ${unit}`;
  const withUnit = isSeats ? '' : ` with ${unit}`;
  return {
    allow: `Allow requests${withUnit}`,
    deny: `Deny requests${withUnit}`,
    reserve: `Reserve ${amount}`,
    maximum: `At most ${amount} together`,
    maximum_each: `At most ${amount} for each ${per && PER[per]}`,
    priority: `Priority ${priority} for requests${withUnit}`,
    borrow: days ? `Loans${withUnit} last at most ${quantity(days, 'day')}` : `No loans${withUnit}`,
  }[effect];
}

/** How many values of a list are shown. The rest is only counted. */
const LISTED = 8;

/** Whom a rule or a group matches, one line for each kind of fact. */
export function matchLines(match: RuleMatch): string[] {
  return [{ list: 'groups', name: 'Groups' } as const, ...FACTS].flatMap(({ list, name }) => {
    const values = match[list] ?? [];
    const more = values.length > LISTED ? ` and ${values.length - LISTED} more` : '';
    return values.length > 0 ? [`${name}: ${values.slice(0, LISTED).join(', ')}${more}`] : [];
  });
}

/** The rules with the one at `from` moved to `to`. */
export const moved = (rules: Rule[], from: number, to: number) =>
  rules.toSpliced(from, 1).toSpliced(to, 0, ...rules.slice(from, from + 1));

/** What the rules say about idle apps and users' loans. Each sentence begins with a space. */
export function seatRulesText({
  idle_seconds,
  never_pause,
  self_borrow,
}: Pick<Rules, 'idle_seconds' | 'never_pause' | 'self_borrow'>) {
  const idle = idle_seconds ? ` Idle apps keep their seat for at least ${durationText(idle_seconds)}.` : '';
  const loans = self_borrow ? ` Users may borrow ${self_borrow} of the seats themselves.` : '';
  return (never_pause ? ' Idle apps keep their seat.' : idle) + loans;
}
