// Plans and their terms as text.

import type { Plan } from '../api/queries';
import { meterLines, type PlanMeters } from '../meters/text';
import { entitlementsText } from './entitlements';
import { includedText } from './kinds';
import { PLAN_SETTINGS } from './planSettings';
import { seatNoun, seatNumber } from './seats';
import { durationText } from './time';
import { countsText } from './units';

const OFFLINE_MODES: { value: Plan['offline']; label: string }[] = [
  { value: 'strict', label: 'App stops' },
  { value: 'lenient', label: 'App runs on, seat is free for others' },
  { value: 'reserved', label: 'App runs on, seat stays taken' },
];

/** A named seat stays with its person, so it is never free for others. */
export const offlineModes = (holder?: Plan['holder']) =>
  OFFLINE_MODES.map((mode) =>
    holder === 'named_user' && mode.value === 'lenient' ? { ...mode, label: 'App runs on' } : mode,
  );

export const HOLDERS: { value: Plan['holder']; label: string }[] = [
  { value: 'fingerprint', label: 'each machine' },
  { value: 'fingerprint_and_instance', label: 'each instance on a machine' },
  { value: 'system_user', label: 'each account of the operating system' },
  { value: 'system_user_and_fingerprint', label: 'each such account on each machine' },
  { value: 'user', label: 'each signed-in user' },
  { value: 'user_and_fingerprint', label: 'each signed-in user on each machine' },
  { value: 'named_user', label: 'each user with an assigned seat' },
];

export const PLAN_KINDS = {
  computer: { name: 'Per computer', about: 'The customer activates a few computers, which then work offline.' },
  floating: { name: 'Floating', about: 'A team shares seats, and a seat is free again when the app closes.' },
  person: { name: 'Per person', about: 'Each assigned person signs in and works on any computer.' },
  trial: { name: 'Trial', about: 'Anyone tries the app for some days, without an account.' },
};

export type PlanKind = keyof typeof PLAN_KINDS;

export function planKind({ activation, holder }: Pick<Plan, 'activation' | 'holder'>): PlanKind {
  if (activation) return activation.trial_seconds ? 'trial' : 'computer';
  return holder === 'named_user' ? 'person' : 'floating';
}

/** What happens when an app of this plan loses its connection. */
export function offlineText(
  plan: Pick<Plan, 'offline' | 'grace_seconds' | 'offline_start' | 'activation'> & Partial<Pick<Plan, 'holder'>>,
): string {
  const { offline, grace_seconds, offline_start, activation, holder } = plan;
  const seconds = activation?.offline_for_seconds;
  if (activation?.trial_seconds && (!seconds || seconds >= activation.trial_seconds))
    return 'App runs on until the trial ends';
  if (activation) return seconds ? `App runs on for ${durationText(seconds)}` : 'App runs on forever';
  const mode = offlineModes(holder).find(({ value }) => value === offline);
  const [app = '', ...seat] = (mode?.label ?? offline).split(', ');
  if (offline === 'strict') return app;
  const runs = offline_start ? 'App runs and starts offline' : app;
  return [`${runs} for ${durationText(grace_seconds)}`, ...seat].join(', ');
}

/** How often an app of this plan calls, and when a silent one loses its seat. */
export function reportsText({ activation, heartbeat_seconds, ttl_seconds, holder }: Plan): string {
  const every = `every ${durationText(activation?.check_every_seconds ?? heartbeat_seconds).replace(/^1 day$/, 'day')}`;
  if (activation?.trial_seconds || holder === 'named_user') return every;
  const freed = activation ? activation.free_after_seconds : ttl_seconds;
  return freed ? `${every}, seat freed after ${durationText(freed)}` : every;
}

/** What a license of this plan includes, as text. */
export function planIncludes(plan: Plan): string {
  const { activation, seats, units, overage_max } = plan;
  if (activation?.trial_seconds) return `${durationText(activation.trial_seconds)} on each computer`;
  return `${includedText(seats, seatNoun(plan), units)}${overage_max ? ` + ${overage_max}` : ''}`;
}

/** The value of a term as text. */
export function termText(field: string, value: unknown): string {
  const options = { offline: OFFLINE_MODES, holder: HOLDERS }[field] as { value: unknown; label: string }[] | undefined;
  if (options) return options.find((option) => option.value === value)?.label ?? String(value);
  if (['units', 'use', 'counted_features', 'default_use'].includes(field)) {
    const isSeat = field === 'default_use' && value != null;
    return countsText(value as Parameters<typeof countsText>[0]) || (isSeat ? 'only a seat' : 'none');
  }
  if (field === 'meters') return meterLines(value as PlanMeters).join('; ') || 'none';
  if (value == null) return PLAN_SETTINGS[field]?.absent ?? '–';
  if (field === 'falls_back_to') return `it continues on ${value}`;
  if (field === 'seats') return seatNumber(Number(value));
  if (field === 'allow_chosen_fingerprints') return value ? 'allowed' : 'refused';
  if (field === 'offline_start') return value ? 'yes' : 'no';
  if (field.endsWith('_seconds')) return durationText(Number(value));
  if (field === 'entitlements') return entitlementsText(value as Plan['entitlements']) || 'none';
  return typeof value === 'number' ? value.toLocaleString('en') : String(value);
}
