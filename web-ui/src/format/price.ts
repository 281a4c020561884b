// Amounts, billing periods, and the choice among the prices of an offer.
import type { Offer, Price } from '../api/billing';

// Stripe's minor units, which differ from those of ISO 4217 for a few currencies.
const NO_DECIMALS = 'bif clp djf gnf jpy kmf krw mga pyg rwf vnd vuv xaf xof xpf'.split(' ');
const THREE_DECIMALS = 'bhd jod kwd omr tnd'.split(' ');

export function money(minorUnits: number, currency: string): string {
  const decimals = NO_DECIMALS.includes(currency) ? 0 : THREE_DECIMALS.includes(currency) ? 3 : 2;
  const amount = minorUnits / 10 ** decimals;
  const minimumFractionDigits = Number.isInteger(amount) ? 0 : decimals;
  return amount.toLocaleString('en', { style: 'currency', currency, minimumFractionDigits });
}

/** The billing period as it is written in addresses: `month`, `year`, `3-months`. */
export const periodOf = ({ interval, interval_count }: Price) =>
  interval_count === 1 ? interval : `${interval_count}-${interval}s`;

export const perPeriod = (price: Price) => `per ${periodOf(price).replace('-', ' ')}`;

const ADVERBS: { [period: string]: string } = { day: 'Daily', week: 'Weekly', month: 'Monthly', year: 'Yearly' };

const periodName = (period: string) => ADVERBS[period] ?? `Every ${period.replace('-', ' ')}`;

export const priceText = (price: Price, seats = 1) =>
  `${money(price.unit_amount * seats, price.currency)} ${perPeriod(price)}`;

const PER_YEAR: { [interval: string]: number } = { day: 365, week: 52, month: 12, year: 1 };
const paymentsPerYear = (price: Price) => (PER_YEAR[price.interval] ?? 1) / price.interval_count;
const shortestFirst = (prices: Price[]) => [...prices].sort((a, b) => paymentsPerYear(b) - paymentsPerYear(a));

export const periodsOf = (prices: Price[]) => [...new Set(shortestFirst(prices).map(periodOf))];

/** The price that comes closest to the wish. The currency matters more than the period. */
export function choosePrice(prices: Price[], wish: { interval?: string; currency?: string }): Price | undefined {
  const currency = (prices.find(({ currency }) => currency === wish.currency) ?? prices[0])?.currency;
  const candidates = shortestFirst(prices.filter((price) => price.currency === currency));
  return candidates.find((price) => periodOf(price) === wish.interval) ?? candidates[0];
}

/** Whole percent that a price saves against the shortest period. It is never rounded up. */
export function saving(prices: Price[], price: Price): number {
  const yearly = (price: Price) => price.unit_amount * paymentsPerYear(price);
  const most = yearly(choosePrice(prices, { currency: price.currency }) ?? price);
  return most > yearly(price) ? Math.floor((100 * (most - yearly(price))) / most) : 0;
}

/** The name of a billing period with what it saves, such as "Yearly, save 16%". */
export function periodLabel(offers: Pick<Offer, 'prices'>[], period: string, currency: string): string {
  const savings = offers.flatMap(({ prices }) =>
    prices
      .filter((price) => price.currency === currency && periodOf(price) === period)
      .map((price) => saving(prices, price)),
  );
  const most = Math.max(0, ...savings);
  if (most === 0) return periodName(period);
  return `${periodName(period)}, save ${savings.every((each) => each === most) ? '' : 'up to '}${most}%`;
}

export const isPaid = ({ kind }: Pick<Offer, 'kind'>) => kind === 'subscription' || kind === 'invoice';

/** The seats that a buyer gets who asks for `wish`. */
export const seatsOf = (offer: Offer, wish = 1) =>
  isPaid(offer) ? Math.min(offer.seats_max, Math.max(offer.seats_min, wish)) : offer.seats;
