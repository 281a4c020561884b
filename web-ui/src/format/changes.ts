// What an edit changed, as text.
import type { Schemas } from '../api/client';
import type { License, Record } from '../api/queries';
import type { Role } from '../auth/login';
import { ROLES } from './person';
import { termText } from './plan';
import { PLAN_SETTINGS } from './planSettings';
import { dateText, durationText, zonedTimeText } from './time';
import { UTC } from './timeZone';

const FIELDS: { [field: string]: string } = {
  plan: 'Plan',
  customer: 'Customer',
  expires_at: 'Last day',
  late_seconds: 'Late period',
  updates_until: 'Updates until',
  redeemable: 'Redeemable',
  key_hint: 'Key',
  extra_seats: 'Extra seats',
  email: 'E-mail',
  reference: 'Reference',
  renewal_url: 'Renewal page',
  role: 'Role',
  disabled: 'Disabled',
  groups_claim: 'Claim with groups',
  use: 'Asked for',
  user: 'User',
  system_user: 'System user',
  project: 'Project',
  group: 'Group',
};

interface ChangeText {
  name: string;
  /** Missing if the value before is not known. */
  before?: string;
  after: string;
}

const fieldName = (field: string) =>
  FIELDS[field] ??
  PLAN_SETTINGS[field]?.label ??
  (field.startsWith('units.') ? field.replace('units.', 'Amount of ') : field.replaceAll('_', ' '));

function fieldText(command: string | null | undefined, field: string, value: unknown): string {
  if (field === 'seats' && value == null) return command === 'update_license' ? "the plan's number" : '–';
  if (field === 'expires_at') return value ? dateText(String(value)) : 'never';
  if (field === 'updates_until') return value ? dateText(String(value), UTC) : 'no end';
  if (field === 'late_seconds' && !value) return 'none';
  if (field === 'key_hint') return `…${value}`;
  if (field === 'extra_seats') {
    const extra = value as License['seats']['extra'];
    return extra ? `${extra.seats} until ${dateText(extra.until)}` : 'none';
  }
  if (field.startsWith('units.') && value == null) return "the plan's amount";
  if (field === 'role') return ROLES[value as Role]?.name ?? String(value);
  if (field === 'disabled') return value ? 'yes' : 'no';
  return termText(field, value);
}

/** Returns the units, counted features or meters in `own` that `other` lacks or has with a different value. */
function differing(field: string, own: unknown, other: unknown): unknown {
  if (!['units', 'counted_features', 'meters'].includes(field) || !own || !other) return own;
  const others = new Map(Object.entries(other).map(([name, value]) => [name, JSON.stringify(value)]));
  return Object.fromEntries(Object.entries(own).filter(([name, value]) => others.get(name) !== JSON.stringify(value)));
}

/** The fields that a record changed, or what its session was charged. */
export function changeTexts({ command, changes = [], share }: Record): ChangeText[] {
  const { waited_seconds, ...charged } = share ?? {};
  const fields: NonNullable<Record['changes']> = [
    ...changes,
    ...Object.entries(charged).map(([field, after]) => ({ field, after })),
  ];
  const texts = fields.map(({ field, before, after }) => {
    const isSameDay = field === 'expires_at' && fieldText(command, field, before) === fieldText(command, field, after);
    const text = (own: unknown, other: unknown) =>
      isSameDay && own ? zonedTimeText(String(own)) : fieldText(command, field, differing(field, own, other));
    return {
      name: fieldName(field),
      before: before === undefined ? undefined : text(before, after),
      after: text(after, before),
    };
  });
  return waited_seconds == null ? texts : [...texts, { name: 'Waited', after: durationText(waited_seconds) }];
}

/** One line for files, such as "Seats: 5 → 8; Plan: coditect:team → coditect:pro". */
export const changesLine = (record: Record) =>
  changeTexts(record)
    .map(({ name, before, after }) => `${name}: ${before === undefined ? '' : `${before} → `}${after}`)
    .join('; ')
    .replaceAll('\n', ', ');

/** The change that sets a plan's values from before this record again, if all of them are known. */
export function earlierPlan({ command, changes = [] }: Record): Schemas['PlanChange'] | undefined {
  if (command !== 'update_plan' || changes.length === 0 || changes.some(({ before }) => before === undefined)) return;
  return Object.fromEntries(changes.map(({ field, before }) => [field, before]));
}
