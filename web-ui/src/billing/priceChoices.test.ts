import { expect, test } from 'vitest';
import type { Offer, Price, Subscription } from '../api/billing';
import type { License } from '../api/queries';
import { priceChoices } from './priceChoices';

const price = (id: string, currency = 'usd') =>
  ({ id, currency, unit_amount: 100, interval: 'year', interval_count: 1 }) as Price;
const offer = (id: string, changes = {}) =>
  ({
    plan_id: id,
    product_id: 'cad',
    kind: 'subscription',
    seat: 'floating',
    prices: [price(id)],
    ...changes,
  }) as Offer;

test('a subscription is offered only the prices that the server accepts for it', () => {
  const license = { seat: 'floating', plan: { id: 'own' }, product: { id: 'cad' } } as License;
  const offers = [
    offer('own'),
    offer('larger'),
    offer('invoiced', { kind: 'invoice' }),
    offer('once', { kind: 'one_time' }),
    offer('computers', { seat: 'activation' }),
    offer('other product', { product_id: 'cam' }),
    offer('euros', { prices: [price('euros', 'eur')] }),
  ];
  const ids = (by_invoice: boolean) =>
    priceChoices(offers, license, { price: price('own'), by_invoice } as Subscription).map(({ value }) => value);
  expect(ids(false)).toEqual(['own', 'larger', 'invoiced']);
  expect(ids(true)).toEqual(['own', 'invoiced']);
});
