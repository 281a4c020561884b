// Describes how a change of a plan, or of a license's plan and seats, affects current users.
import type { AllItems, License, Plan } from '../api/queries';
import { entitlementsText } from './entitlements';
import { quantity } from './refusal';
import { durationText } from './time';

export const OFFLINE_MODES: { value: Plan['offline']; label: string }[] = [
  { value: 'strict', label: 'App stops' },
  { value: 'lenient', label: 'App runs on, seat is free for others' },
  { value: 'reserved', label: 'App runs on, seat stays taken' },
];

export const HOLDERS: { value: Plan['holder']; label: string }[] = [
  { value: 'fingerprint', label: 'each machine' },
  { value: 'fingerprint_and_instance', label: 'each instance on a machine' },
  { value: 'user', label: 'each signed-in user' },
  { value: 'user_and_fingerprint', label: 'each signed-in user on each machine' },
  { value: 'named_user', label: 'each user with an assigned seat' },
];

/** The names of a plan's terms. */
export const TERMS: { [field: string]: string } = {
  name: 'Name',
  seats: 'Seats',
  overage_max: 'Overage',
  ttl_seconds: 'Free the seat after',
  heartbeat_seconds: 'App reports every',
  offline: 'When an app loses its connection',
  grace_seconds: 'App may run offline for',
  ghosts_max: 'Limit of offline apps',
  sessions_per_holder_max: 'Copies one user or device may run',
  holder: 'One seat for',
  entitlements: 'Entitlements',
};

/** What happens when an app of this plan loses its connection. */
export function offlineText({ offline, grace_seconds }: Pick<Plan, 'offline' | 'grace_seconds'>): string {
  const [app, seat] = termText('offline', offline).split(', ');
  return seat ? `${app} for ${durationText(grace_seconds)}, ${seat}` : `${app}`;
}

/** The value of a term as text. */
export function termText(field: string, value: unknown): string {
  const options = { offline: OFFLINE_MODES, holder: HOLDERS }[field] as { value: unknown; label: string }[] | undefined;
  if (options) return options.find((option) => option.value === value)?.label ?? String(value);
  if (value == null) return field === 'ghosts_max' ? 'any number' : '–';
  if (field.endsWith('_seconds')) return durationText(Number(value));
  if (field === 'entitlements') return entitlementsText(value as Plan['entitlements']) || 'none';
  return typeof value === 'number' ? value.toLocaleString('en') : String(value);
}

/** Who is affected by a change of a plan. */
export interface Affected {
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

/** The effects of a license's new plan and seats, one sentence each. `seats` is null to use the plan's number. */
export function licenseChangeEffects(
  { plan: before, seats: now }: License,
  plan: Plan,
  seats: number | null,
): string[] {
  const own = (seats ?? plan.seats) + (now.extra?.seats ?? 0);
  const limit = own + plan.overage_max;
  const isNamed = plan.holder === 'named_user';
  const wasNamed = before.holder === 'named_user';
  const effects: string[] = [];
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
