// The values of the plan form, and the requests that are made of them.
import type { Schemas } from '../../api/client';
import type { Plan } from '../../api/queries';
import { joinBorrowing, splitBorrowing } from '../../format/entitlements';
import { type PlanKind, planKind } from '../../format/plan';
import { type NumberField, numberSettings } from '../../format/planSettings';
import { DAY, HOUR, inUnits, MINUTE, toSeconds } from '../../format/time';
import { meterTerms, toMeterRows } from '../../meters/values';
import { toUnitValues, unitTerms } from './unitValues';

/** The values that are filled in when the user chooses a kind of plan. */
export const PRESETS: { [kind in PlanKind]: { seats: number; holder: Plan['holder'] } } = {
  computer: { seats: 3, holder: 'fingerprint' },
  floating: { seats: 10, holder: 'fingerprint' },
  person: { seats: 5, holder: 'named_user' },
  trial: { seats: 100_000, holder: 'fingerprint' },
};

type Optional = number | '';

function numbersOf(plan?: Plan) {
  const numbers = numberSettings().map(([field, { initial }]) => [field, plan?.[field] ?? initial]);
  return Object.fromEntries(numbers) as { [field in NumberField]: number };
}

export function toValues(plan?: Plan) {
  const activation = plan?.activation;
  const isForever = activation != null && activation.offline_for_seconds == null;
  return {
    kind: plan ? planKind(plan) : 'floating',
    name: plan?.name ?? '',
    /** The plan's code, or null to derive it from the name. */
    code: plan?.code ?? null,
    seats: (plan?.seats ?? PRESETS.floating.seats) as Optional,
    updates_days: (plan?.updates_days ?? '') as Optional,
    /** The id of the free plan that follows, or empty. */
    falls_back_to: (plan?.falls_back_to ?? '') as string,
    holder: plan?.holder ?? PRESETS.floating.holder,
    ...numbersOf(plan),
    offline: plan?.offline ?? 'lenient',
    grace_hours: (plan?.grace_seconds ?? DAY) / HOUR,
    offline_start: plan?.offline_start ?? true,
    ghosts_max: (plan?.ghosts_max ?? '') as Optional,
    idle_minutes: inUnits(plan?.idle_seconds, MINUTE),
    ...splitBorrowing(plan?.entitlements ?? {}),
    ...toUnitValues(plan),
    meters: toMeterRows(plan?.meters),
    trial_days: inUnits(activation?.trial_seconds ?? 14 * DAY, DAY),
    is_forever: isForever,
    offline_days: inUnits(activation?.offline_for_seconds ?? 30 * DAY, DAY),
    check_hours: inUnits(activation?.check_every_seconds, HOUR),
    never_frees: activation != null && !isForever && activation.free_after_seconds == null,
    free_days: inUnits(activation?.free_after_seconds, DAY),
    moves: (activation?.moves ?? '') as Optional,
    moves_days: inUnits(activation?.moves_period_seconds, DAY),
    allow_chosen_fingerprints: activation?.allow_chosen_fingerprints ?? false,
    allow_variables: activation != null || (plan?.allow_chosen_fingerprints ?? true),
  };
}

export type Values = ReturnType<typeof toValues>;

export const hasActivations = ({ kind }: Pick<Values, 'kind'>) => kind === 'computer' || kind === 'trial';

/** The server never learns of an offline start, so a plan that counts every running copy cannot have it. */
export const canStartOffline = ({ offline, grace_hours, ghosts_max, units }: Values) =>
  offline === 'lenient' && grace_hours > 0 && ghosts_max === '' && units.length === 0;

/** A named seat stays with its user. */
export const canPause = ({ holder }: Values) => holder !== 'named_user';

const sessionTerms = (values: Values) => ({
  holder: values.holder,
  ...Object.fromEntries(numberSettings(values.holder).map(([field]) => [field, values[field]])),
  offline: values.offline,
  offline_start: values.offline_start && canStartOffline(values),
  allow_chosen_fingerprints: values.allow_variables,
  grace_seconds: Math.round(values.grace_hours * HOUR),
  ghosts_max: values.ghosts_max === '' ? null : values.ghosts_max,
  idle_seconds: (canPause(values) && toSeconds(values.idle_minutes, MINUTE)) || null,
  ...unitTerms(values),
});

/** An empty input is left out, so that the server chooses a time that fits the others. */
const activationTerms = (values: Values) => ({
  seat: 'activation' as const,
  offline_for_seconds: values.is_forever ? null : toSeconds(values.offline_days, DAY),
  check_every_seconds: toSeconds(values.check_hours, HOUR),
  allow_chosen_fingerprints: values.allow_chosen_fingerprints,
  ...(values.kind === 'trial'
    ? { trial_seconds: toSeconds(values.trial_days, DAY) }
    : {
        ...(!values.is_forever && { free_after_seconds: values.never_frees ? null : toSeconds(values.free_days, DAY) }),
        moves: values.moves === '' ? null : values.moves,
        moves_period_seconds: toSeconds(values.moves_days, DAY),
      }),
});

/** The terms of the chosen kind, as the API expects them. */
export const toTerms = (values: Values) => ({
  name: values.name.trim(),
  seats: Number(values.seats),
  updates_days: values.updates_days === '' || values.kind === 'trial' ? null : values.updates_days,
  falls_back_to: values.falls_back_to || undefined,
  ...(hasActivations(values) ? activationTerms(values) : sessionTerms(values)),
  entitlements: joinBorrowing(values.entitlements, hasActivations(values) ? '' : values.borrow_days),
  meters: meterTerms(values),
});

/** The terms that differ from the plan's. */
export function changeOf(plan: Plan, values: Values): Schemas['PlanChange'] {
  const before: { [field: string]: unknown } = toTerms(toValues(plan));
  const differs = ([field, value]: [string, unknown]) =>
    value !== undefined && JSON.stringify(value) !== JSON.stringify(before[field]);
  const change = Object.fromEntries(Object.entries(toTerms(values)).filter(differs));
  return plan.falls_back_to && !values.falls_back_to ? { ...change, falls_back_to: null } : change;
}

/** The server keeps borrowing when new entitlements omit it, so the request must end it. */
export const endingBorrowing = (change: Schemas['PlanChange']): Schemas['PlanChange'] =>
  change.entitlements && splitBorrowing(change.entitlements).borrow_days === ''
    ? { ...change, borrow_days: 0 }
    : change;
