// The customer's subscriptions, trials and free licenses. The page is available in every state of a subscription.
import { Button } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { billing } from '../../api/billing';
import { usePermissions } from '../../auth/login';
import { orderColumns } from '../../billing/Payments';
import { SubscriptionPanel } from '../../billing/SubscriptionPanel';
import { useSoldLicenses } from '../../billing/useSoldLicenses';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';
import { PagedTable } from '../../ui/Table';

export function Page() {
  const mayPay = usePermissions().pay;
  const isSelling = Boolean(useQuery(billing.offers).data?.items.length);
  return (
    <PageLayout
      title="Billing"
      about="Purchases, seats and invoices"
      actions={
        isSelling && (
          <Button variant="default" component={Link} to="/buy">
            See plans
          </Button>
        )
      }
    >
      {mayPay ? (
        <>
          <SoldLicenses />
          <Orders />
        </>
      ) : (
        <EmptyState title="Only team admins can see billing" />
      )}
    </PageLayout>
  );
}

function SoldLicenses() {
  const hasOrders = Boolean(useInfiniteQuery(billing.payments()).data?.pages[0]?.items.length);
  return (
    <QueryResult query={useSoldLicenses()}>
      {(all) =>
        all.length > 0 ? (
          all.map(({ license }) => <SubscriptionPanel key={license.id} license={license} />)
        ) : hasOrders ? null : (
          <Panel>
            <EmptyState title="Nothing bought yet">A purchase appears here when its payment is confirmed.</EmptyState>
          </Panel>
        )
      }
    </QueryResult>
  );
}

/** The customer's one-time payments. They stay with the payer, also if the license has moved to another customer. */
function Orders() {
  const query = useInfiniteQuery(billing.payments());
  if (!query.data?.pages[0]?.items.length) return null;
  return (
    <Panel title="Orders" flush>
      <PagedTable label="Orders" query={query} columns={orderColumns} empty={null} />
    </Panel>
  );
}
