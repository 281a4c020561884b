import { expect, test } from 'vitest';
import type { Plan } from '../../api/queries';
import { changeOf, toTerms, toValues, type Values } from './values';

const sent = (values: Partial<Values>) => JSON.parse(JSON.stringify(toTerms({ ...toValues(), ...values })));

test('a request has only the settings of the chosen kind', () => {
  expect(sent({ is_forever: true })).not.toHaveProperty('offline_for_seconds');
  expect(sent({ kind: 'computer', is_forever: true, free_days: 90, borrow_days: 7, holder: 'user' })).toEqual({
    name: '',
    seats: 10,
    seat: 'activation',
    offline_for_seconds: null,
    allow_chosen_fingerprints: false,
    moves: null,
    updates_days: null,
    entitlements: {},
    meters: {},
  });
  expect(sent({ kind: 'trial' }).trial_seconds).toBe(14 * 86_400);
});

test('durations that are not whole days change only when they are edited', () => {
  const activation = { offline_for_seconds: 100, check_every_seconds: 7, free_after_seconds: 1001 };
  const plan = { name: 'Home', seats: 3, seat: 'activation', activation, entitlements: {} } as Plan;
  expect(changeOf(plan, toValues(plan))).toEqual({});
  expect(changeOf(plan, { ...toValues(plan), never_frees: true })).toEqual({ free_after_seconds: null });
  expect(changeOf(plan, { ...toValues(plan), is_forever: true })).toEqual({ offline_for_seconds: null });
});

test('the free plan that follows is sent only when it changes, and removed with null', () => {
  const plan = { name: 'Pro', seats: 3, entitlements: {}, falls_back_to: 'free' } as Plan;
  const changes = ['free', 'lite', ''].map((falls_back_to) => changeOf(plan, { ...toValues(plan), falls_back_to }));
  expect(changes).toEqual([{}, { falls_back_to: 'lite' }, { falls_back_to: null }]);
});

test('a new plan allows offline start unless it counts every running copy; existing plans are unchanged', () => {
  expect(sent({}).offline_start).toBe(true);
  const units: Values['units'] = [{ name: 'cores', amount: 8, counting: 'sum' }];
  for (const counted of [{ offline: 'strict' }, { offline: 'reserved' }, { ghosts_max: 0 }, { units }] as const) {
    expect(sent(counted).offline_start).toBe(false);
  }
  expect(sent({ grace_hours: 0 }).offline_start).toBe(false);
  const plan = { name: 'Pro', offline: 'lenient', offline_start: false, entitlements: {} } as Plan;
  expect(changeOf(plan, toValues(plan))).toEqual({});
  const starting = { ...plan, offline_start: true };
  const strict = { ...toValues(starting), offline: 'strict' } as const;
  expect(changeOf(starting, strict)).toEqual({ offline: 'strict', offline_start: false });
});

test('a floating plan allows fingerprints from variables until that is turned off', () => {
  expect(sent({}).allow_chosen_fingerprints).toBe(true);
  const plan = { name: 'Pro', allow_chosen_fingerprints: false, entitlements: {} } as Plan;
  expect(changeOf(plan, toValues(plan))).toEqual({});
  expect(changeOf(plan, { ...toValues(plan), allow_variables: true })).toEqual({ allow_chosen_fingerprints: true });
});
