// The prices to which a subscription can change.
import type { Offer, Price, Subscription } from '../api/billing';
import type { License } from '../api/queries';
import { priceText } from '../format/price';

/** The current price, which may no longer be on offer, and those that can replace it. */
export function priceChoices(offers: Offer[], license: License, { price: current, by_invoice }: Subscription) {
  const choice = (plan: string, price: Price, offer?: Offer) => ({
    value: price.id,
    label: `${plan}: ${priceText(price)} for ${price.whole_plan ? 'the whole plan' : price.tiers ? 'a single seat' : 'each seat'}`,
    offer,
    price,
  });
  const fits = (price: Price) => price.currency === current?.currency && price.id !== current.id;
  const others = offers
    .filter(({ kind, seat }) => kind !== 'one_time' && seat === license.seat)
    .filter(({ product_id, kind }) => product_id === license.product.id && (!by_invoice || kind === 'invoice'))
    .flatMap((offer) => offer.prices.filter(fits).map((price) => choice(offer.plan_name, price, offer)));
  const own = offers.find(({ plan_id }) => plan_id === license.plan.id);
  return current ? [choice(license.plan.name, current, own), ...others] : [];
}
