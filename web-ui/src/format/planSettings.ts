// The settings of a plan, by their names in the API. The form, its errors, the review and the audit log use this table.

import type { Plan } from '../api/queries';

interface Setting {
  label: string;
  /** The text for `null`. */
  absent?: string;
  /** The name of the form's input, if the form uses another unit than the API. */
  input?: string;
}

interface NumberSetting extends Setting {
  description: string;
  /** The value of a new plan. */
  initial: number;
  min: number;
  suffix?: string;
  /** Only plans with this holder have the setting. */
  holder?: Plan['holder'];
}

/** The numbers of a plan with floating seats. A line here is all that the form needs to show and save a number. */
export const NUMBER_SETTINGS = {
  overage_max: { label: 'Overage', description: 'Seats allowed over the limit', initial: 0, min: 0 },
  sessions_per_holder_max: {
    label: 'Copies one user or device may run',
    description: 'They share one seat',
    // Enough for every process of a large machine.
    initial: 10_000,
    min: 1,
  },
  computers_per_user: {
    label: 'Computers one account may use',
    description: 'At the same time, on one seat',
    initial: 3,
    min: 1,
    holder: 'system_user',
  },
  heartbeat_seconds: {
    label: 'App reports every',
    description: 'Interval of heartbeats',
    initial: 300,
    min: 1,
    suffix: ' s',
  },
  ttl_seconds: {
    label: 'Free the seat after',
    description: 'Without a sign of life',
    initial: 360,
    min: 2,
    suffix: ' s',
  },
} satisfies { [field in keyof Plan]?: NumberSetting };

export type NumberField = keyof typeof NUMBER_SETTINGS;

/** The number settings of a plan with this holder, or all of them. */
export const numberSettings = (holder?: Plan['holder']) =>
  (Object.entries(NUMBER_SETTINGS) as [NumberField, NumberSetting][]).filter(
    ([, setting]) => !holder || !setting.holder || setting.holder === holder,
  );

export const PLAN_SETTINGS: { [field: string]: Setting } = {
  name: { label: 'Name' },
  seats: { label: 'Seats' },
  updates_days: { label: 'Days of updates', absent: 'all updates' },
  falls_back_to: { label: 'When a license ends', absent: 'it expires' },
  holder: { label: 'One seat for' },
  ...NUMBER_SETTINGS,
  offline: { label: 'When an app loses its connection' },
  grace_seconds: { label: 'App may run offline for', input: 'grace_hours' },
  ghosts_max: { label: 'Limit of offline apps', absent: 'any number, or one for each reserved seat' },
  offline_start: { label: 'App can start offline' },
  idle_seconds: { label: 'Idle app gives its seat back after', absent: 'never', input: 'idle_minutes' },
  entitlements: { label: 'Entitlements' },
  units: { label: 'Units' },
  counted_features: { label: 'Counted features' },
  meters: { label: 'Meters' },
  default_use: { label: 'Default use' },
  trial_seconds: { label: 'Trial lasts', input: 'trial_days' },
  offline_for_seconds: { label: 'Works offline for', absent: 'forever', input: 'offline_days' },
  check_every_seconds: { label: 'App checks every', input: 'check_hours' },
  free_after_seconds: { label: 'Free a silent computer after', absent: 'never', input: 'free_days' },
  moves: { label: 'Moves', absent: '5, or the seats if more' },
  moves_period_seconds: { label: 'Moves refill in', input: 'moves_days' },
  allow_chosen_fingerprints: { label: 'Containers and chosen fingerprints' },
};
