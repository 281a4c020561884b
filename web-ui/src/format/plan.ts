// Describes how a change of a plan, or of a license's plan and seats, affects current users.

import type { Schemas } from '../api/client';
import type { AllItems, License, Plan } from '../api/queries';
import { lostMeters, meterEffects, meterLines, type PlanMeters } from '../meters/text';
import { entitlementsText } from './entitlements';
import { type Count, includedText } from './kinds';
import { PLAN_SETTINGS } from './planSettings';
import { quantity } from './refusal';
import { countsComputers, seatCount, seatNoun, seatNumber } from './seats';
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

/** Who is affected by a change of a plan. */
interface Affected {
  licenses: number;
  /** Whether there are more licenses than were counted. */
  more: boolean;
  sessions: number;
  /** Licenses without any assigned seat. */
  unassigned: number;
}

const GO_ON = 'No live session ends. The new terms apply from the next heartbeat.';
const STAY =
  'Current users keep their seats until they close the application, even without an assignment. Until then, these seats are not available to others.';
const NEED = 'New users need an assigned seat';

/** Counts affected licenses; revoked ones are not affected. */
export function countAffected({ items, complete }: AllItems<License>): Affected {
  const standing = items.filter(({ status }) => status !== 'revoked');
  return {
    licenses: standing.length,
    more: !complete,
    sessions: standing.reduce((sum, { seats }) => sum + seats.sessions, 0),
    unassigned: standing.filter(({ seats }) => seats.assigned === 0).length,
  };
}

/** The effects of changed terms, one sentence each. */
export function planChangeEffects(before: Plan['holder'], after: Plan['holder'], affected: Affected): string[] {
  const { licenses, more, sessions, unassigned } = affected;
  const orMore = more ? ' or more' : '';
  const effects = [
    `${quantity(licenses, 'license')}${orMore} with ${quantity(sessions, 'live session')}${orMore}.`,
    GO_ON,
  ];
  if (after === before) return effects;
  if (after === 'named_user') {
    const none = `${quantity(unassigned, 'license')}${orMore} ${unassigned === 1 && !more ? 'has' : 'have'} no assigned seats yet.`;
    return [...effects, STAY, `${NEED}. ${none}`];
  }
  return [
    ...effects,
    'Current sessions stay counted as they are.',
    ...(before === 'named_user' ? ['Assigned seats have no effect any more.'] : []),
  ];
}

/** The effect of turning the offline start on or off. */
const offlineStartEffect = (isOn: boolean) =>
  isOn
    ? 'A computer can start offline once it has had a seat under the new terms.'
    : 'A computer on which the app is closed now can still start it offline until its offline time ends.';

/** Everything that a change of a plan does to its licenses, one sentence each. */
export function reviewOf(
  plan: Plan,
  change: Schemas['PlanChange'],
  all: AllItems<License>,
  isSoldOnce = false,
): string[] {
  const { name, seats, trial_seconds, entitlements, offline_start, updates_days, meters, falls_back_to, ...others } =
    change;
  const standing = all.items.filter(({ status }) => status !== 'revoked');
  const counted = (count: number) => `${quantity(count, 'license')}${all.complete ? '' : ' or more'}`;
  const effects = name === undefined ? [] : ['Customers see the new name.'];
  if (updates_days !== undefined)
    effects.push('New licenses and renewals get this period. Existing licenses keep their dates.');
  if (isSoldOnce && typeof seats === 'number')
    effects.push(`The plan's price then buys ${seatCount(seats, seatNoun(plan))}.`);
  if (standing.length === 0) return [...effects, 'The plan has no licenses yet.'];
  if (falls_back_to) effects.push('Licenses that have already expired get the free plan now, one for each customer.');
  if (falls_back_to !== undefined && plan.falls_back_to)
    effects.push('Licenses that are already on a free plan keep it.');
  if (trial_seconds !== undefined) {
    const running = standing.reduce((sum, license) => sum + license.count.used, 0);
    const kept =
      running > 0
        ? ` ${quantity(running, 'running trial')} ${running === 1 ? 'keeps its end' : 'keep their ends'}.`
        : '';
    effects.push(`New trials will last ${termText('trial_seconds', trial_seconds)}.${kept}`);
  }
  if (typeof seats === 'number') {
    const following = standing.filter((license) => license.seats.own == null);
    const [noun, keeping] = [seatNoun(plan), standing.length - following.length];
    const over = following.filter(
      ({ seats: now }) => Math.max(now.in_use, now.assigned) > seats + now.overage + (now.extra?.seats ?? 0),
    );
    effects.push(`${counted(following.length)} will have ${seatCount(seats, noun)}.`);
    if (keeping > 0)
      effects.push(
        `${counted(keeping)} will keep the number that was bought or set for ${keeping === 1 ? 'it' : 'them'}.`,
      );
    if (over.length > 0 && !plan.activation?.trial_seconds) {
      const then = countsComputers(plan)
        ? 'after 14 days, the newest computers stop'
        : 'nobody is stopped, but nobody new gets a seat';
      effects.push(`${counted(over.length)} will be over the limit: ${then}.`);
    }
  }
  if (entitlements) {
    const names = Object.keys({ ...plan.entitlements, ...entitlements }).filter(
      (name) => plan.entitlements[name] !== entitlements[name],
    );
    const keeping = standing.filter((license) => names.some((name) => name in license.entitlements)).length;
    if (keeping > 0)
      effects.push(
        `${counted(keeping)} will keep ${keeping === 1 ? 'its' : 'their'} own value of a changed entitlement.`,
      );
  }
  if (change.units) {
    const isOver = ({ unit = '', used }: Count) => used > (change.units?.[unit]?.amount ?? used);
    const over = standing.map(({ count }) => count).filter(isOver).length;
    effects.push('A license with its own amount of a unit keeps that.');
    if (over > 0) effects.push(`Otherwise, at least ${counted(over)} will be over the limit, and start nothing new.`);
  }
  if (meters) effects.push(...meterEffects(plan.meters ?? {}, meters));
  const defaultUse = change.default_use === undefined ? plan.default_use : change.default_use;
  const hasUnits = Object.keys(change.units ?? plan.units ?? {}).length > 0;
  if (hasUnits && !defaultUse && (change.units || change.default_use === null)) {
    effects.push(
      'Every start that names no units will be refused. If your application names none yet, set a default use.',
    );
  }
  if (entitlements || offline_start !== undefined || Object.keys(others).length > 0) {
    effects.push(
      ...(plan.activation
        ? [`The computers of ${counted(standing.length)} get the other terms at their next check.`]
        : planChangeEffects(plan.holder, change.holder ?? plan.holder, countAffected(all))),
    );
  }
  return offline_start === undefined ? effects : [...effects, offlineStartEffect(offline_start)];
}

/** The effects of a license's new plan and seats, one sentence each. `seats` is null to use the plan's number. */
export function licenseChangeEffects(
  { plan: before, seats: now, seat, meters = [] }: License,
  plan: Plan,
  seats: number | null,
): string[] {
  const own = (seats ?? plan.seats) + (now.extra?.seats ?? 0);
  const limit = own + plan.overage_max;
  const isNamed = plan.holder === 'named_user';
  const wasNamed = before.holder === 'named_user';
  const effects = lostMeters(meters, plan.meters ?? {});
  if (plan.seat !== seat) {
    return [
      ...effects,
      countsComputers(plan)
        ? 'The license changes from floating seats to activated computers.'
        : 'The license changes from activated computers to floating seats.',
    ];
  }
  if (countsComputers(plan)) {
    const over = `${quantity(now.in_use, 'computer')} ${now.in_use === 1 ? 'is' : 'are'} activated. The customer has 14 days to deactivate ${now.in_use - limit}; then the newest stop.`;
    return limit < now.in_use && !plan.activation?.trial_seconds ? [...effects, over] : effects;
  }
  if (plan.id !== before.id) effects.push(GO_ON);
  if (isNamed && !wasNamed) {
    effects.push(
      STAY,
      `${NEED}. ${now.assigned === 0 ? 'No seat is assigned yet' : `${now.assigned} of ${own} are assigned`}.`,
    );
  }
  if (wasNamed && !isNamed && now.assigned > 0) {
    effects.push(`The ${quantity(now.assigned, 'assigned seat')} will have no effect.`);
  }
  if (limit < now.in_use) {
    effects.push(
      `${quantity(now.in_use, 'seat')} are in use. Nobody is stopped, but nobody new gets a seat until fewer than ${limit} are.`,
    );
  }
  if (isNamed && own < now.assigned) {
    effects.push(
      `${quantity(now.assigned, 'seat')} are assigned and stay assigned, but only ${limit} can be in use at once. To assign others, remove some first.`,
    );
  }
  return effects;
}
