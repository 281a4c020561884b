import { expect, test } from 'vitest';
import type { Price } from '../api/billing';
import { choosePrice, money, periodsOf, priceText, saving } from './price';

const monthly: Price = { id: 'm', currency: 'usd', unit_amount: 2900, interval: 'month', interval_count: 1 };
const yearly: Price = { ...monthly, id: 'y', unit_amount: 29_000, interval: 'year' };
const quarterly: Price = { ...monthly, id: 'q', currency: 'eur', unit_amount: 7550, interval_count: 3 };
const all = [yearly, quarterly, monthly];

test('amounts have the minor units of Stripe', () => {
  expect([money(2900, 'usd'), money(123_450, 'eur'), money(2900, 'jpy')]).toEqual(['$29', '€1,234.50', '¥2,900']);
  expect([money(2900, 'isk'), money(2900, 'kwd')]).toEqual(['ISK\u00a029', 'KWD\u00a02.900']);
  expect(priceText(quarterly, 2)).toBe('€151 per 3 months');
});

test('the closest price is chosen, and the shortest period by default', () => {
  expect(periodsOf(all)).toEqual(['month', '3-months', 'year']);
  expect(choosePrice(all, {})).toBe(monthly);
  expect(choosePrice(all, { interval: 'year', currency: 'gbp' })).toBe(yearly);
  expect(choosePrice(all, { interval: 'year', currency: 'eur' })).toBe(quarterly);
});

test('savings are rounded down and compare one currency', () => {
  expect(all.map((price) => saving(all, price))).toEqual([16, 0, 0]);
});
