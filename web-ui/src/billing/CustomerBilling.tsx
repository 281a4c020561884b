// For the vendor: a customer's payments, subscriptions and invoices. Only one subscription is shown at a time, because each needs a call to Stripe.
import { NativeSelect, Stack } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { billing } from '../api/billing';
import type { License } from '../api/queries';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { PagedTable } from '../ui/Table';
import { SubscriptionFacts } from './BillingPanel';
import { Invoices } from './Invoices';
import { paymentColumns } from './Payments';
import { StripeLink } from './StripeLink';

const nameOf = ({ product, plan, key_hint }: License) => `${product.name} ${plan.name} (…${key_hint})`;

export function CustomerBilling({ licenses }: { licenses: License[] }) {
  const [chosen, choose] = useState<string>();
  const subscribed = licenses.filter(({ billing }) => billing);
  const shown =
    subscribed.find(({ id }) => id === chosen) ??
    subscribed.find(({ billing }) => billing?.state === 'payment_failed') ??
    subscribed.find(({ billing }) => billing?.state !== 'ended') ??
    subscribed[0];
  if (!shown) return null;
  return (
    <Panel
      title="Billing"
      flush
      actions={
        subscribed.length > 1 && (
          <NativeSelect
            size="xs"
            aria-label="Subscription"
            data={subscribed.map((license) => ({ value: license.id, label: nameOf(license) }))}
            value={shown.id}
            onChange={(event) => choose(event.currentTarget.value)}
          />
        )
      }
    >
      <Subscription key={shown.id} license={shown.id} />
    </Panel>
  );
}

export function CustomerPayments({ customer }: { customer: string }) {
  const query = useInfiniteQuery(billing.payments(customer));
  if (query.isPlaceholderData || !query.data?.pages[0]?.items.length) return null;
  return (
    <Panel title="One-time payments" flush>
      <PagedTable label="One-time payments" query={query} columns={paymentColumns} empty={null} />
    </Panel>
  );
}

function Subscription({ license }: { license: string }) {
  return (
    <QueryResult query={useQuery(billing.ofLicense(license))}>
      {({ subscription }) =>
        subscription && (
          <>
            <Stack className="inside">
              <SubscriptionFacts subscription={subscription} />
              <div>
                <StripeLink to={`subscriptions/${subscription.id}`}>Open in Stripe</StripeLink>
              </div>
            </Stack>
            <Invoices license={license} changedAt={subscription.changed_at} />
          </>
        )
      }
    </QueryResult>
  );
}
