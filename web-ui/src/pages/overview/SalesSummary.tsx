// Revenue and failed payments, once something is sold.
import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { billing, type Subscription } from '../../api/billing';
import { money } from '../../format/price';
import { quantity } from '../../format/refusal';
import { Panel } from '../../ui/PageLayout';
import { Table } from '../../ui/Table';
import { EndDate } from '../../ui/Time';

const NAMED = 5;

const hasFailed = ({ state }: Pick<Subscription, 'state'>) => state === 'payment_failed' || state === 'unpaid';

export function SalesSummary() {
  // The server reads the whole history of sales for this.
  const figures = useQuery({ ...billing.figures, refetchInterval: 60_000 }).data;
  if (!figures) return null;
  const { by_state, monthly_revenue, seats_sold, at_risk } = figures;
  const failed = by_state.filter(hasFailed).reduce((sum, { subscriptions }) => sum + subscriptions, 0);
  if (seats_sold === 0 && failed === 0) return null;
  const named = at_risk.filter(hasFailed).slice(0, NAMED);
  return (
    <div className="split">
      <Panel title="Sales">
        <div className="pair">
          <Link to="/sales">
            <div className="figure">
              {monthly_revenue.map(({ amount, currency }) => money(amount, currency)).join(' + ') || '–'}
            </div>
            <Text size="xs" c="dimmed" component="div">
              monthly revenue
            </Text>
          </Link>
          <Link to="/sales">
            <div className="figure">{failed.toLocaleString('en')}</div>
            <Text size="xs" c="dimmed" component="div">
              {failed === 1 ? 'failed payment' : 'failed payments'}
            </Text>
          </Link>
        </div>
        <Text size="xs" c="dimmed" mt={6}>
          List prices of {quantity(seats_sold, 'seat')}, before discounts and taxes.
        </Text>
      </Panel>
      {named.length > 0 && <FailedPayments subscriptions={named} />}
    </div>
  );
}

function FailedPayments({ subscriptions }: { subscriptions: Subscription[] }) {
  return (
    <Panel title="Failed payments" flush>
      <Table
        label="Failed payments"
        rows={subscriptions}
        id={({ id }) => id}
        columns={[
          {
            label: 'Customer',
            wrap: true,
            cell: ({ id, customer_id, customer_name }) =>
              customer_id ? (
                <Link to="/customers/$id" params={{ id: customer_id }}>
                  {customer_name}
                </Link>
              ) : (
                id
              ),
          },
          { label: 'Due', align: 'right', cell: ({ amount_due, price }) => price && money(amount_due, price.currency) },
          {
            label: 'License ends',
            cell: ({ license_ends_at }) => license_ends_at && <EndDate time={license_ends_at} />,
          },
        ]}
      />
    </Panel>
  );
}
