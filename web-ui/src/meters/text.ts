// Meters as text.
import type { Schemas } from '../api/client';
import { dateText } from '../format/time';

export type PlanMeters = NonNullable<Schemas['Plan']['meters']>;
export type Period = Schemas['MeterPeriod'];

export const grouped = (amount: number) => amount.toLocaleString('en');

export const EACH: { [period in Period]: string } = { day: 'a day', month: 'a month', year: 'a year', never: 'in all' };

/** One line for each meter of a plan, such as "500 pages a month for each seat, 50 overage". */
export const meterLines = (meters?: PlanMeters | null) =>
  Object.entries(meters ?? {}).map(([name, { allowance, period = 'month', per_seat, overage, offline }]) => {
    if (allowance === null) return `unlimited ${name}, counted ${period === 'never' ? 'in all' : `by ${period}`}`;
    return [
      `${grouped(allowance)} ${name} ${EACH[period]}${per_seat ? ' for each seat' : ''}`,
      overage === null ? 'unlimited overage' : overage && `${grouped(overage)} overage`,
      offline && `${grouped(offline)} offline`,
    ]
      .filter(Boolean)
      .join(', ');
  });

/** The reason of an audit record about a meter, with readable amounts and dates. A user's text at its end stays. */
export const meterReason = (reason: string) =>
  reason
    .replace(/^(\S+ \d+ until )(\S+Z)/, (_, start, end) => start + dateText(end))
    .replace(/^(\S+ \d+ used, )(\d+)/, (_, start, overage) => start + grouped(Number(overage)))
    .replace(/^(\S+ (?:by )?)(\d+)/, (_, start, amount) => start + grouped(Number(amount)));
