// Usage analytics of a license.
import { keepPreviousData, queryOptions } from '@tanstack/react-query';
import { token } from '../auth/login';
import { BASE_PATH } from '../basePath';
import { codeFor } from '../format/code';
import { licenseName } from '../format/license';
import { dateInputValue, today } from '../format/time';
import { UTC } from '../format/timeZone';
import { download } from '../ui/download';
import { readProblem, type Schemas, UNREACHABLE } from './client';
import type { License } from './queries';

export type Peaks = Schemas['Peaks'];
export type HeatMap = Schemas['HeatMap'];
export type Curve = Schemas['Curve'];
export type Idle = Schemas['Idle'];
export type WhatIf = Schemas['WhatIf'];
export type Forecast = Schemas['ForecastBody'];
export type Versions = Schemas['Versions'];
export type ActivationDays = Schemas['ActivationsByDay'];
export type UnitUsage = Schemas['UnitUsage'];
export type WaitingTimes = Schemas['WaitingTimes'];
export type Chargeback = Schemas['Chargeback'];

export type Statistic =
  | 'activations'
  | 'peaks'
  | 'heat-map'
  | 'duration-curve'
  | 'idle'
  | 'what-if'
  | 'forecast'
  | 'units'
  | 'waiting'
  | 'chargeback'
  | 'versions';

const HOUR_MS = 3_600_000;

/** The browser's offset from UTC, in minutes. */
export const utcOffsetMinutes = () => -new Date().getTimezoneOffset();

/** The start of a period that ends now. Rounded to the hour, so that the query stays the same for an hour. */
export const startOfPeriod = (days: number) =>
  new Date((Math.floor(Date.now() / HOUR_MS) - 24 * days + 1) * HOUR_MS).toISOString();

export interface StatisticParameters {
  from?: string;
  utc_offset?: number;
  seats?: number;
  hold_seconds?: number;
  to?: string;
  unit?: string;
  by?: Chargeback['by'];
}

const statisticPath = (license: string, statistic: Statistic, asked: StatisticParameters, format: 'json' | 'csv') => {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(asked)) if (value !== undefined) query.set(name, String(value));
  if (format === 'csv') query.set('format', format);
  return `/api/v1/licenses/${license}/analytics/${statistic}${query.size > 0 ? `?${query}` : ''}`;
};

async function get(path: string): Promise<Response> {
  const bearer = token();
  const headers = bearer ? { authorization: `Bearer ${bearer}` } : undefined;
  const answer = await fetch(BASE_PATH + path, { headers }).catch(() => {
    throw UNREACHABLE;
  });
  if (answer.ok) return answer;
  throw readProblem(await answer.json().catch(() => null), answer.status);
}

export function statisticQuery<T extends object>(license: string, name: Statistic, asked: StatisticParameters) {
  return queryOptions({
    queryKey: ['analytics', license, name, asked],
    queryFn: async (): Promise<T> => (await get(statisticPath(license, name, asked, 'json'))).json(),
    placeholderData: keepPreviousData,
    refetchInterval: 60_000,
  });
}

/** Downloads the chargeback of a whole site. */
export async function downloadSiteChargeback(asked: { month: string; by: string }, format: 'json' | 'csv') {
  const answer = await get(`/api/v1/grant/chargeback?${new URLSearchParams({ ...asked, format })}`);
  download(`chargeback_${asked.by}_${asked.month}.${format}`, await answer.blob());
}

/** Downloads a statistic as a file. A plain link would not work, because the call may need a token in its header. */
export async function downloadStatistic(
  license: License,
  name: Statistic,
  asked: StatisticParameters,
  format: 'json' | 'csv',
) {
  const period = [dateInputValue(asked.from, UTC), dateInputValue(asked.to, UTC) || today(UTC)];
  const parts = [name, asked.by ?? asked.unit, codeFor(licenseName(license)), license.key_hint, ...period];
  const file = `${parts.filter(Boolean).join('_')}.${format}`;
  download(file, await (await get(statisticPath(license.id, name, asked, format))).blob());
}
