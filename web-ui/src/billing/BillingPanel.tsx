// Shows the vendor a license's state at Stripe, the terms that usher derived from it, and when.

import { Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing, type LicenseBilling, type Subscription } from '../api/billing';
import type { License } from '../api/queries';
import { priceText } from '../format/price';
import { dateText, dateTimeText } from '../format/time';
import { Callout } from '../ui/Callout';
import { FactList } from '../ui/FactList';
import { Panel } from '../ui/PageLayout';
import { Table } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { BillingActions } from './BillingActions';
import { paymentColumns } from './Payments';
import { StripeLink } from './StripeLink';
import { SubscriptionStatus } from './states';

const day = (time?: string | null) => (time ? dateText(time) : '–');

export function BillingPanel({ license }: { license: License }) {
  const sold = useQuery(billing.ofLicense(license.id)).data;
  if (!sold || (sold.source === 'manual' && sold.payments.length === 0)) return null;
  const { subscription, history } = sold;
  return (
    <Panel
      title="Billing"
      flush
      actions={subscription && <StripeLink to={`subscriptions/${subscription.id}`}>Open in Stripe</StripeLink>}
    >
      <Stack className="inside">
        {subscription ? (
          <SubscriptionFacts subscription={subscription} />
        ) : (
          <Text size="sm">
            {sold.source === 'one_time'
              ? 'The customer bought this license with a one-time payment.'
              : sold.source === 'manual'
                ? 'The customer has bought more for this license.'
                : `The customer signed up for this ${sold.source} license.`}
          </Text>
        )}
        <BillingActions license={license} sold={sold} />
      </Stack>
      {sold.payments.length > 0 && <Table label="Payments" rows={sold.payments} columns={paymentColumns} />}
      {history.length > 0 && <History history={history} />}
    </Panel>
  );
}

export function SubscriptionFacts({ subscription }: { subscription: Subscription }) {
  const { price, seats } = subscription;
  return (
    <>
      <FactList
        facts={{
          'Stripe says': <span className="mono">{subscription.status}</span>,
          State: <SubscriptionStatus state={subscription.state} />,
          'List price': price ? priceText(price, seats) : '–',
          'Paid until': day(subscription.paid_until),
          'Last change': <RelativeTime time={subscription.changed_at} />,
        }}
      />
      <Callout tone={subscription.alert ? 'warn' : undefined}>{subscription.explanation}</Callout>
    </>
  );
}

function History({ history }: Pick<LicenseBilling, 'history'>) {
  return (
    <Table
      label="Billing history"
      rows={history}
      id={(step) => String(history.indexOf(step))}
      columns={[
        { label: 'When', cell: ({ at }) => dateTimeText(at) },
        { label: 'Stripe said', cell: ({ status }) => <span className="mono">{status}</span> },
        { label: 'State', cell: ({ state }) => <SubscriptionStatus state={state} /> },
        { label: 'Seats', align: 'right', cell: ({ seats }) => seats },
        { label: 'License ends', cell: ({ license_ends_at }) => day(license_ends_at) },
      ]}
    />
  );
}
