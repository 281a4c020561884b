// What keeps buyers from paying for an offer.
import type { Offer, Price } from '../api/billing';
import { isPaid } from '../format/price';

/** An offer with the ids of the prices that Stripe does not accept, if they are known. See `useCheckedOffers`. */
export type CheckedOffer = Offer & { inactive_prices?: string[] };

type Checked = Pick<CheckedOffer, 'kind' | 'prices' | 'renewal_prices' | 'updates_days' | 'inactive_prices'>;

export const allPrices = ({ prices, renewal_prices, upgrades }: Offer) => [
  ...prices,
  ...renewal_prices,
  ...upgrades.map(({ price }) => price),
];

/** The prices that Stripe accepts. While that is not known, all of them. */
export const activePrices = (prices: Price[], inactive: string[] = []) =>
  prices.filter(({ id }) => !inactive.includes(id));

/** Whether Stripe accepts none of the prices of a paid offer. */
export const cannotBeBought = (offer: Checked) =>
  isPaid(offer) && activePrices(offer.prices, offer.inactive_prices).length === 0;

/** Whether the updates of a one-time purchase end, and its owners cannot pay for more. */
export const cannotBeRenewed = (offer: Checked) =>
  offer.kind === 'one_time' &&
  Boolean(offer.updates_days) &&
  activePrices(offer.renewal_prices, offer.inactive_prices).length === 0;
