// For the vendor: a customer's subscription and its invoices. Only one is shown at a time, because each needs a call to Stripe.
import { NativeSelect, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { billing } from '../api/billing';
import type { License } from '../api/queries';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { SubscriptionFacts } from './BillingPanel';
import { Invoices } from './Invoices';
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
