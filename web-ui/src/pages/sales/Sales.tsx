// What was sold, what is at risk, and all subscriptions.

import { Button } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { billing, type Subscription } from '../../api/billing';
import type { Schemas } from '../../api/client';
import { LastRefusal } from '../../billing/LastRefusal';
import { MoneyReceived } from '../../billing/MoneyReceived';
import { payerColumn, paymentColumns } from '../../billing/Payments';
import { StripeLink } from '../../billing/StripeLink';
import { STATES, SubscriptionStatus } from '../../billing/states';
import { priceText, sumText } from '../../format/price';
import { quantity } from '../../format/refusal';
import { MailWarning } from '../../mail/MailWarning';
import { Callout } from '../../ui/Callout';
import { Namesake } from '../../ui/CustomerName';
import { Figure } from '../../ui/Figure';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';
import { type Column, PagedTable, Table } from '../../ui/Table';
import { EndDate } from '../../ui/Time';

type Statistics = Schemas['SalesFigures'];

const columns: Column<Subscription>[] = [
  {
    label: 'License of',
    wrap: true,
    cell: ({ id, license_id, customer_id, customer_name, explanation }) =>
      license_id ? (
        <Link to="/licenses/$id" params={{ id: license_id }}>
          {customer_name}
          {customer_id && customer_name && <Namesake id={customer_id} name={customer_name} />}
        </Link>
      ) : (
        <div>
          <StripeLink to={`subscriptions/${id}`}>{customer_name ?? id}</StripeLink>
          <div className="dim small">{explanation}</div>
        </div>
      ),
  },
  { label: 'State', cell: ({ state }) => <SubscriptionStatus state={state} /> },
  { label: 'Seats', align: 'right', cell: ({ seats, price }) => (price?.whole_plan ? 'Whole plan' : seats) },
  { label: 'List price', cell: ({ price, seats }) => (price ? priceText(price, seats) : null) },
  {
    label: 'License ends',
    cell: ({ license_ends_at }) => (license_ends_at ? <EndDate time={license_ends_at} /> : null),
  },
];

export function Page() {
  const settings = useQuery(billing.settings).data;
  const offered = useQuery(billing.offers).data?.items.map(({ kind }) => kind) ?? [];
  // A vendor who has not chosen yet sees both ways to sell.
  const sellsSubscriptions = ({ by_state, one_time }: Statistics) =>
    by_state.length > 0 ||
    offered.some((kind) => kind === 'subscription' || kind === 'invoice') ||
    (!offered.includes('one_time') && one_time.revenue.length === 0);
  return (
    <PageLayout
      title="Sales"
      about={
        settings?.mode === 'test' ? 'Stripe is in test mode: no real payments' : 'Subscriptions, purchases and trials'
      }
      actions={
        <>
          <Button variant="default" component={Link} to="/buy">
            Open the buying page
          </Button>
          <Button variant="default" component={Link} to="/sales/stripe">
            Stripe settings
          </Button>
        </>
      }
    >
      {settings?.last_error && (
        <Callout tone="bad" title="Stripe needs attention">
          {settings.last_error}
        </Callout>
      )}
      <LastRefusal />
      <MailWarning />
      <FirstSteps />
      <QueryResult query={useQuery(billing.statistics)}>
        {(statistics) => (
          <>
            <MoneyReceived statistics={statistics} />
            <Panel>
              <Totals statistics={statistics} sellsSubscriptions={sellsSubscriptions(statistics)} />
            </Panel>
            {statistics.at_risk.length > 0 && (
              <Panel title="Subscriptions at risk" flush>
                <Table label="Subscriptions at risk" rows={statistics.at_risk} columns={columns} />
              </Panel>
            )}
            <OneTimeSales {...statistics} />
            {sellsSubscriptions(statistics) && <Subscriptions by_state={statistics.by_state} />}
          </>
        )}
      </QueryResult>
    </PageLayout>
  );
}

/** Shown until a visitor can sign up and get a license. */
function FirstSteps() {
  const offers = useQuery(billing.offers).data?.items;
  const signUp = useQuery(billing.signUp).data;
  const connected = useQuery(billing.settings).data?.connected;
  if (!offers || !signUp || (offers.length > 0 && (signUp.password || signUp.providers.length > 0))) return null;
  return (
    <Panel title="Start selling">
      <ol className="steps">
        <li>
          <Link to="/sales/stripe">Connect Stripe</Link>, unless all plans are free. {connected && <b>Done.</b>}
        </li>
        <li>
          <Link to="/products">Open a product</Link> and set the offer of each plan. {offers.length > 0 && <b>Done.</b>}
        </li>
        <li>
          Let visitors sign up: set up <Link to="/mail">mail</Link>, or an <Link to="/settings">identity provider</Link>{' '}
          that creates accounts.
        </li>
      </ol>
    </Panel>
  );
}

function Totals({ statistics, sellsSubscriptions }: { statistics: Statistics; sellsSubscriptions: boolean }) {
  const { monthly_revenue, seats_sold, free_licenses, at_risk_total, trials, one_time } = statistics;
  return (
    <div className="figures">
      {(one_time.revenue.length > 0 || !sellsSubscriptions) && (
        <>
          <Figure name="One-time revenue" about="Since the first sale, with taxes.">
            {sumText(one_time.revenue)}
          </Figure>
          <Figure
            name="Licenses paid once"
            about={`${quantity(one_time.orders_30_days, 'order')} in the last 30 days.`}
          >
            {one_time.licenses.toLocaleString('en')}
          </Figure>
        </>
      )}
      {sellsSubscriptions && (
        <>
          <Figure name="Recurring revenue" about="Per month at list prices, before discounts and taxes.">
            {sumText(monthly_revenue)}
          </Figure>
          <Figure name="Seats sold" about={`By subscription. Plus ${quantity(free_licenses, 'free license')}.`}>
            {seats_sold.toLocaleString('en')}
          </Figure>
          <Figure name="At risk" about="A payment failed, or the subscription ends within 30 days.">
            {at_risk_total.toLocaleString('en')}
          </Figure>
        </>
      )}
      {trials.started > 0 && (
        <Figure name="Trials converted" about={`${quantity(trials.running, 'trial')} still running.`}>
          {trials.converted.toLocaleString('en')} <small>of {trials.started.toLocaleString('en')}</small>
        </Figure>
      )}
    </div>
  );
}

/** Shown from the first one-time payment on. */
function OneTimeSales({ payment_alerts }: Statistics) {
  const query = useInfiniteQuery({ ...billing.payments(), refetchInterval: 10_000 });
  if (!query.data?.pages[0]?.items.length) return null;
  const table = { id: ({ id }: { id: string }) => id, columns: [payerColumn, ...paymentColumns] };
  return (
    <>
      {payment_alerts.length > 0 && (
        <Panel title="Payments that need attention" flush>
          <Table label="Payments that need attention" rows={payment_alerts} {...table} />
        </Panel>
      )}
      <Panel title="One-time payments" flush>
        <PagedTable label="One-time payments" query={query} empty={null} {...table} />
      </Panel>
    </>
  );
}

function Subscriptions({ by_state }: Pick<Statistics, 'by_state'>) {
  const wanted = useSearch({ from: '/sales' }).state;
  const state = by_state.find(({ state }) => state === wanted)?.state;
  const navigate = useNavigate();
  const query = useInfiniteQuery({ ...billing.subscriptions(state), refetchInterval: 10_000 });
  const filter = (state?: string) => navigate({ to: '/sales', search: { state }, replace: true, resetScroll: false });
  return (
    <Panel
      title="Subscriptions"
      flush
      actions={by_state.map((count) => (
        <Button
          key={count.state}
          size="compact-sm"
          variant={count.state === state ? 'filled' : 'default'}
          aria-pressed={count.state === state}
          onClick={() => filter(count.state === state ? undefined : count.state)}
        >
          {STATES[count.state].name}: {count.subscriptions.toLocaleString('en')}
        </Button>
      ))}
    >
      <PagedTable
        label="Subscriptions"
        query={query}
        columns={columns}
        empty={<EmptyState title="No subscriptions yet" />}
      />
    </Panel>
  );
}
