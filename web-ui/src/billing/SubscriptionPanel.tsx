// For a customer's admin: a sold license with its subscription and invoices.

import { Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing, hasOffers, isBilled, type Subscription } from '../api/billing';
import type { License } from '../api/queries';
import { furtherDates, worksText } from '../format/license';
import { priceText } from '../format/price';
import { Callout } from '../ui/Callout';
import { FactList } from '../ui/FactList';
import { Panel } from '../ui/PageLayout';
import { countFact } from '../ui/SeatUsage';
import { Table } from '../ui/Table';
import { EndDate } from '../ui/Time';
import { BillingActions } from './BillingActions';
import { Invoices } from './Invoices';
import { endFact } from './LicenseEnd';
import { orderColumns } from './Payments';
import { SubscriptionStatus } from './states';

/** `isBrief` is for the page of the license, which shows most facts already. */
export function SubscriptionPanel(props: { license: License; isBrief?: boolean; hasInvoices?: boolean }) {
  const { license, isBrief, hasInvoices = !isBrief } = props;
  const sold = useQuery(billing.ofLicense(license.id)).data;
  if (!sold || !isBilled(sold)) return null;
  const { subscription } = sold;
  const advice = subscription && adviceOn(subscription, license);
  const free =
    sold.source === 'trial'
      ? 'Free trial'
      : sold.source === 'one_time'
        ? 'Paid once'
        : sold.source === 'manual'
          ? '–'
          : 'Free';
  const price = subscription?.price ? priceText(subscription.price, subscription.seats) : free;
  const hasActions = Boolean(subscription) || sold.can_buy || hasOffers(sold);
  if (!hasActions && !hasInvoices) return null;
  return (
    <Panel
      title={isBrief ? 'Billing' : `${license.product.name} ${license.plan.name}`}
      flush
      actions={subscription && <SubscriptionStatus state={subscription.state} />}
    >
      <Stack className="inside">
        {advice && <Callout tone="warn">{advice}</Callout>}
        {!isBrief && (
          <FactList
            facts={{
              'List price': license.fell_back ? 'Free' : price,
              ...countFact(license),
              ...(subscription?.state === 'active'
                ? { Renews: <EndDate time={subscription.period_end} /> }
                : endFact(license)),
              ...furtherDates(license),
              'Key ends with': <span className="mono">{license.key_hint}</span>,
            }}
          />
        )}
        <BillingActions license={license} sold={sold} hidesKey={isBrief} />
      </Stack>
      {subscription && hasInvoices && <Invoices license={license.id} changedAt={subscription.changed_at} />}
      {isBrief && hasInvoices && sold.payments.length > 0 && (
        <Table label="Orders" rows={sold.payments} columns={orderColumns} />
      )}
    </Panel>
  );
}

function adviceOn({ state, by_invoice }: Subscription, license: License): string | undefined {
  const { status, fell_back } = license;
  const works = worksText(license);
  const back = fell_back ? ` That brings back ${fell_back.from.name}.` : '';
  switch (state) {
    case 'payment_failed':
    case 'unpaid':
      return by_invoice
        ? `An invoice is overdue. ${works} Open the invoice to pay it.${back}`
        : `The last payment failed. ${works} Update your card, then retry the payment of all open invoices.${back}`;
    case 'invoice_open':
      return `An invoice is open. ${works} It is extended when the invoice is paid.${back}`;
    case 'canceling':
      return `The subscription is cancelled and will not be renewed. ${works}`;
    case 'paused':
      return `The subscription is paused. ${works}`;
    case 'disputed':
      return `A payment was disputed at your bank. ${works}`;
    case 'refunded':
      return `A payment was refunded or returned after a dispute, so the subscription has ended. ${works}`;
    case 'ended':
      return `The subscription has ended. ${works}`;
    default:
      return status === 'active' ? undefined : `${works} Ask your vendor for details.`;
  }
}
