// The queries about offers, subscriptions and Stripe.
import { queryOptions } from '@tanstack/react-query';
import { api, body, type Schemas } from './client';
import { PAGE_SIZE, pages, readAll } from './queries';

export type Offer = Schemas['Offer'];
export type Discount = Schemas['Discount'];
export type Price = Schemas['Price'];
export type Payment = Schemas['Payment'];
export type Subscription = Schemas['Subscription'];
export type SubscriptionState = Subscription['state'];
export type LicenseBilling = Schemas['LicenseBilling'];
export type BillingSettings = Schemas['BillingSettings'];

/** Whether a customer has paid for a license here, or can buy more for it. */
export const isBilled = (sold: LicenseBilling) =>
  sold.source !== 'manual' || sold.payments.length > 0 || hasOffers(sold);

/** Whether the owner can buy something for a license with a one-time payment, now or after its first use. */
export const hasOffers = (sold: LicenseBilling) =>
  Boolean(sold.renewal) ||
  sold.can_add_seats ||
  sold.upgrades.length > 0 ||
  sold.early_renewal_prices.length > 0 ||
  sold.waits_for_first_use;

const readSubscriptions = (cursor?: string, state?: SubscriptionState) =>
  body(api.GET('/api/v1/billing/subscriptions', { params: { query: { limit: PAGE_SIZE, cursor, state } } }));

/** For queries that make the server call Stripe, which limits reads. */
const RARELY = { staleTime: 60_000, refetchOnWindowFocus: false };

export const billing = {
  offers: queryOptions({ queryKey: ['offers'], queryFn: () => body(api.GET('/api/v1/offers')), staleTime: 60_000 }),
  offer: (id: string) =>
    queryOptions({
      queryKey: ['offers', id],
      queryFn: () => body(api.GET('/api/v1/plans/{id}/offer', { params: { path: { id } } })),
      gcTime: 0,
    }),
  discount: (code: string) =>
    queryOptions({
      queryKey: ['discount', code],
      queryFn: () => body(api.GET('/api/v1/shop/discount', { params: { query: { code } } })),
      ...RARELY,
      retry: false,
    }),
  signUp: queryOptions({ queryKey: ['sign-up'], queryFn: () => body(api.GET('/api/v1/sign-up')) }),
  settings: queryOptions({ queryKey: ['billing'], queryFn: () => body(api.GET('/api/v1/billing/settings')) }),
  prices: queryOptions({ queryKey: ['prices'], queryFn: () => body(api.GET('/api/v1/billing/prices')), ...RARELY }),
  statistics: queryOptions({
    queryKey: ['billing', 'statistics'],
    queryFn: () => body(api.GET('/api/v1/billing/figures')),
    refetchInterval: 10_000,
  }),
  subscriptions: (state?: SubscriptionState) =>
    pages(['subscriptions', { state }], (cursor) => readSubscriptions(cursor, state)),
  allSubscriptions: queryOptions({ queryKey: ['subscriptions', 'all'], queryFn: () => readAll(readSubscriptions) }),
  payments: (customer?: string) =>
    pages<Payment>(['payments', { customer }], (cursor) =>
      body(api.GET('/api/v1/billing/payments', { params: { query: { limit: PAGE_SIZE, cursor, customer } } })),
    ),
  ofLicense: (id: string) =>
    queryOptions({
      queryKey: ['billing', id],
      queryFn: () => body(api.GET('/api/v1/licenses/{id}/billing', { params: { path: { id } } })),
      refetchInterval: ({ state }) => (state.data?.source !== 'manual' || state.data.payments.length > 0) && 3000,
    }),
  /** A subscription's invoices. They are fetched again when its `changedAt` changes. */
  invoices: (id: string, changedAt: string) =>
    queryOptions({
      queryKey: ['invoices', id, changedAt],
      queryFn: () => body(api.GET('/api/v1/licenses/{id}/billing/invoices', { params: { path: { id } } })),
      ...RARELY,
    }),
  preview: (id: string, change: { seats?: number; price?: string }) =>
    queryOptions({
      queryKey: ['preview', id, change],
      queryFn: () =>
        body(api.POST('/api/v1/licenses/{id}/billing/preview', { params: { path: { id } }, body: change })),
      ...RARELY,
      gcTime: 0,
      // A preview is valid for an hour.
      refetchInterval: 30 * 60_000,
    }),
  /** The key of a sold license. Each call is recorded in the audit log. */
  key: (id: string) =>
    queryOptions({
      queryKey: ['key', id],
      queryFn: () => body(api.POST('/api/v1/licenses/{id}/show-key', { params: { path: { id } } })),
      staleTime: 'static',
      gcTime: 0,
    }),
};
