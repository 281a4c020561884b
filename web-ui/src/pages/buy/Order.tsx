// What the buyer has chosen, and the next step: the payment, or an account first.

import { Anchor, Button, Checkbox, Stack, Text } from '@mantine/core';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useLocation, useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { billing, type Offer, type Price } from '../../api/billing';
import { api } from '../../api/client';
import { type License, queries } from '../../api/queries';
import { useSave } from '../../api/useSave';
import { type Account, signOut, useAccount } from '../../auth/login';
import { AmountList } from '../../billing/AmountList';
import { StripePortalButton } from '../../billing/StripePortalButton';
import { useSoldLicenses } from '../../billing/useSoldLicenses';
import { includedText } from '../../format/kinds';
import {
  amountOf,
  choosePrice,
  isPaid,
  money,
  nextDiscount,
  packOf,
  perPeriod,
  seatsOf,
  seatText,
  updatesText,
} from '../../format/price';
import { quantity } from '../../format/refusal';
import { boughtSeats, isUnlimited, seatCount, seatNoun } from '../../format/seats';
import { dateText } from '../../format/time';
import { useBranding } from '../../shell/branding';
import { Callout } from '../../ui/Callout';
import { Panel } from '../../ui/PageLayout';
import { QueryResult } from '../../ui/QueryResult';
import { Choices, Currency, useChoose } from './Choices';
import { useCode, useOrderCode, WrongCode } from './Code';
import { meterHighlights, withCode } from './cost';
import { GuestButton, OrderError, useBuysAsGuest } from './Guest';
import { NewAccount } from './NewAccount';
import { OrderNumber, useOrderNumber } from './OrderNumber';
import { ShopLayout } from './ShopLayout';

interface Chosen {
  offer: Offer;
  price?: Price;
  seats: number;
}

export function Order({ offer }: { offer: Offer }) {
  const choice = useSearch({ from: '/buy' });
  const account = useAccount();
  // Stripe allows a subscriber only one currency.
  const currency = useOwnCurrency(account);
  const price = isPaid(offer)
    ? choosePrice(offer.prices, { ...choice, currency: currency ?? choice.currency })
    : undefined;
  const seats = seatsOf(offer, choice.seats);
  const pack = packOf(offer);
  const choose = useChoose();
  const code = useCode();
  const total = price ? amountOf(price, seats / pack) : 0;
  const { due = 0, note, ends } = price ? withCode(offer, price, total, code) : {};
  const meters = meterHighlights(offer);
  const isGuest = useBuysAsGuest(offer);
  const [wantsAccount, setWantsAccount] = useState(false);
  const unit =
    isUnlimited(pack) || offer.whole_plan ? '' : pack === 1 ? 'each' : `for ${seatCount(pack, seatNoun(offer))}`;
  return (
    <ShopLayout title={`${offer.product_name} ${offer.plan_name}`} about={offer.description} narrow>
      <div className="split">
        <Panel
          title="Your order"
          actions={
            <Link to="/buy" search={{ ...choice, product: offer.product_code, plan: undefined }}>
              Compare plans
            </Link>
          }
        >
          <Stack>
            {price && <Choices offer={offer} choice={{ ...choice, currency: price.currency }} onChange={choose} />}
            {!currency && <Currency prices={offer.prices} />}
            <AmountList
              lines={[
                [
                  includedText(seats, seatNoun(offer), offer.units),
                  price ? `${seatText(price, seats / pack)} ${unit}` : '',
                ],
                ...(price && due < total
                  ? [['Discount', `−${money(total - due, price.currency)}`] as [string, string]]
                  : []),
                ['Total', price ? `${money(due, price.currency)} ${ends ? 'now' : perPeriod(price)}` : 'Free'],
              ]}
            />
            {note && <Text size="sm">{note}</Text>}
            {meters.length > 0 && <Text size="sm">{meters.join('. ')}.</Text>}
            <WrongCode />
            <OrderNumber offer={offer} />
            <Text size="sm" c="dimmed">
              {price && nextDiscount(price, seats, offer.seats_max)} {termsOf(offer)}
            </Text>
          </Stack>
        </Panel>
        {isGuest && price && !wantsAccount ? (
          <Panel title="Payment">
            <Stack>
              <Text size="sm">
                You need no account. You get your key on the next page after the payment, and by mail.
              </Text>
              <GuestButton offer={offer} price={price} seats={seats}>
                Continue to payment
              </GuestButton>
              {!account && (
                <Anchor component="button" type="button" size="sm" td="underline" onClick={() => setWantsAccount(true)}>
                  I already have an account
                </Anchor>
              )}
            </Stack>
          </Panel>
        ) : account ? (
          <Buyer account={account} chosen={{ offer, price, seats }} />
        ) : (
          <NewAccount startsWithSignIn={wantsAccount} />
        )}
      </div>
    </ShopLayout>
  );
}

function useOwnCurrency(account?: Account | null) {
  const subscriptions = useQuery({ ...billing.allSubscriptions, enabled: account?.role === 'member-admin' }).data
    ?.items;
  const running = subscriptions?.find(({ status }) => status !== 'canceled' && status !== 'incomplete_expired');
  return account?.role === 'member-admin' ? running?.price?.currency : undefined;
}

function termsOf(offer: Offer): string {
  const { kind, trial_days, days_until_due } = offer;
  switch (kind) {
    case 'one_time':
      return `The license never ends, and includes ${updatesText(offer)}. You pay once, at Stripe, which shows any taxes before you confirm.`;
    case 'subscription':
      return 'Renews until you cancel. You pay at Stripe, which shows any taxes before you confirm.';
    case 'invoice':
      return `Renews until you cancel. You get the key now, and an invoice that is due in ${quantity(days_until_due ?? 0, 'day')}. Taxes may be added.`;
    case 'trial':
      return `The trial ends after ${quantity(trial_days ?? 0, 'day')}. No card is needed, and nothing is charged.`;
    default:
      return 'No card is needed.';
  }
}

function Buyer({ account, chosen }: { account: Account; chosen: Chosen }) {
  const client = useQueryClient();
  const team = useQuery({ ...queries.customer(account.customer ?? ''), enabled: Boolean(account.customer) }).data;
  const leave = () => signOut().then(() => client.removeQueries({ queryKey: ['licenses'] }));
  return (
    <Panel title="Your account">
      <Stack>
        <Text size="sm">
          Signed in as <b>{account.email ?? account.name}</b>
          {team && `, buying for ${team.name}`}.{' '}
          <Anchor component="button" type="button" inherit td="underline" onClick={leave}>
            Sign out
          </Anchor>
        </Text>
        {account.role === 'member-admin' ? (
          <Existing chosen={chosen} />
        ) : (
          <Callout>
            {account.customer
              ? 'Only team admins can buy. Send yours the address of this page.'
              : 'This is an account of the vendor. To try a purchase, open this page in a private window.'}
          </Callout>
        )}
      </Stack>
    </Panel>
  );
}

/** Finds a license whose key can be kept, and warns before a second subscription. */
function Existing({ chosen }: { chosen: Chosen }) {
  const named = useSearch({ from: '/buy' }).license;
  const subscriptions = useQuery(billing.allSubscriptions).data?.items;
  return (
    <QueryResult query={useSoldLicenses(chosen.offer.product_id)}>
      {(all) => {
        const { offer, price, seats } = chosen;
        const keepable = all.filter(({ license, sold }) =>
          sold.can_buy
            ? price && license.seat === offer.seat
            : sold.early_renewal_prices.some(({ id }) => id === price?.id) &&
              (price?.whole_plan || seats === boughtSeats(license.seats)),
        );
        const kept = keepable.find(({ license }) => !named || license.id === named);
        const old = kept?.license;
        const free = all.find(({ license }) => license.fell_back && license.status === 'active');
        const separate = old ? 'This order does not change that license.' : 'This order is for a separate license.';
        return (
          <>
            {free && (!price || !free.sold.can_buy) && (
              <Callout tone="warn" title={`You are already on ${free.license.plan.name}`}>
                <div>
                  Your key that ends with {free.license.key_hint} still works. {price && `${separate} `}To get a paid
                  plan for that key, go to <Link to="/portal/billing">Billing</Link>.
                </div>
              </Callout>
            )}
            {all.some(
              ({ sold }) =>
                sold.subscription && sold.subscription.state !== 'ended' && !sold.can_buy && sold !== free?.sold,
            ) && (
              <Callout tone="warn" title={`You already subscribe to ${chosen.offer.product_name}`}>
                <div>
                  {separate} To change seats or plan instead, go to <Link to="/portal/billing">Billing</Link>.
                </div>
              </Callout>
            )}
            {all.some(
              ({ sold }) =>
                (sold.source === 'one_time' || sold.source === 'manual') && !sold.can_buy && sold !== kept?.sold,
            ) && (
              <Callout tone="warn" title={`You already own ${chosen.offer.product_name}`}>
                <div>
                  {separate} To see what you can add to it, go to <Link to="/portal/billing">Billing</Link>.
                </div>
              </Callout>
            )}
            {subscriptions?.some(({ state }) => state === 'waiting') && (
              <Callout tone="warn" title="An earlier payment is still on its way">
                You get that license when the payment arrives. This order would be charged in addition.
              </Callout>
            )}
            <Confirm {...chosen} old={old} paidUntil={kept?.sold.can_buy ? undefined : old?.expires_at} />
          </>
        );
      }}
    </QueryResult>
  );
}

const ACTIONS: { [kind in Offer['kind']]?: string } = {
  subscription: 'Continue to payment',
  one_time: 'Continue to payment',
  invoice: 'Order and pay by invoice',
  trial: 'Start trial',
  free: 'Get your key',
};

function Confirm({ offer, price, seats, old, paidUntil }: Chosen & { old?: License; paidUntil?: string | null }) {
  const [keepsKey, setKeepsKey] = useState(true);
  const termsUrl = useBranding().all?.terms_url;
  const [accepts, setAccepts] = useState(false);
  const navigate = useNavigate();
  const { searchStr } = useLocation();
  const order = {
    plan_id: offer.plan_id,
    ...(accepts && { accept_terms: true }),
    ...(price && {
      price: price.id,
      seats: price.whole_plan ? undefined : seats,
      license_id: keepsKey ? old?.id : undefined,
    }),
    code: useOrderCode(offer, price),
    order_number: useOrderNumber(offer),
  };
  const purchase = useSave({
    send: (body: typeof order, header) => api.POST('/api/v1/billing/purchases', { params: { header }, body }),
    onDone: ({ checkout_url, id, license_id, mailed }) => {
      if (checkout_url) return location.assign(checkout_url);
      const search = id ? { session: id } : { license: license_id ?? undefined, mailed: mailed || undefined };
      void navigate({ to: '/buy/done', search, replace: true });
    },
  });
  const lacksTerms = purchase.error?.fields.some(({ field }) => field === 'accept_terms');
  return (
    <>
      {old && (
        <Checkbox
          label={`Keep my key that ends with ${old.key_hint}`}
          description={`Installed applications need no new key. ${
            paidUntil
              ? `Your license is paid until ${dateText(paidUntil)}, so your first payment is due then.`
              : `This order replaces your ${old.plan.name} license${offer.kind === 'one_time' || old.fell_back || old.falls_back_to ? '' : ', which may not return if you cancel'}.`
          }`}
          checked={keepsKey}
          onChange={(event) => setKeepsKey(event.currentTarget.checked)}
        />
      )}
      {offer.requires_terms && (
        <Checkbox
          label={
            <>
              I accept the{' '}
              {termsUrl ? (
                <a href={termsUrl} target="_blank" rel="noreferrer">
                  terms
                </a>
              ) : (
                'terms'
              )}
            </>
          }
          checked={accepts}
          error={lacksTerms && !accepts && 'Accept the terms to order.'}
          onChange={(event) => setAccepts(event.currentTarget.checked)}
        />
      )}
      {purchase.error?.code === 'FORBIDDEN' ? (
        <Callout tone="warn" alert>
          <div>{purchase.error.message}</div>
          <Link to="/confirm-email" search={{ return_to: `/buy${searchStr}` }}>
            Confirm your e-mail address
          </Link>
        </Callout>
      ) : (
        !lacksTerms && <OrderError error={purchase.error} onChange={purchase.reset} />
      )}
      <Button size="md" variant="filled" loading={purchase.isPending} onClick={() => purchase.mutate(order)}>
        {ACTIONS[offer.kind]}
      </Button>
      {offer.kind === 'invoice' && <StripePortalButton isDetour>Enter billing address first</StripePortalButton>}
    </>
  );
}
