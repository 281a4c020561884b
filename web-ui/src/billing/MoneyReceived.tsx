// All money received: this month's and last month's totals, and a plot of twelve months in one currency at a time.
import { SegmentedControl } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { Schemas } from '../api/client';
import { monthName } from '../format/invoice';
import { decimalsOf, money, sumText } from '../format/price';
import { BarPlot } from '../plots/Bars';
import { Figure } from '../ui/Figure';
import { Panel } from '../ui/PageLayout';
import type { Column } from '../ui/Table';

type Received = Schemas['Received'];
type Month = Schemas['ReceivedMonth'];

const KINDS = [
  { of: 'subscriptions', name: 'Subscriptions' },
  { of: 'licenses', name: 'Licenses paid once' },
  { of: 'additions', name: 'Add-ons and upgrades' },
] as const;

const short = new Intl.DateTimeFormat('en-GB', { month: 'short', timeZone: 'UTC' });

const sumOf = (months: Month[], of: Exclude<keyof Month, 'month'>) => months.reduce((sum, month) => sum + month[of], 0);

/** The money of some months in each currency. `from` and `to` are those of `slice`. */
const totals = (received: Received[], from: number, to?: number) =>
  received.map(({ currency, months }) => ({ currency, amount: sumOf(months.slice(from, to), 'total') }));

/** The amount in one currency, followed by those in other currencies in small type. */
function Amounts({ sums, currency }: { sums: Schemas['Money'][]; currency: string }) {
  const others = sums.filter((sum) => sum.currency !== currency && sum.amount > 0);
  return (
    <>
      {money(sums.find((sum) => sum.currency === currency)?.amount ?? 0, currency)}
      {others.length > 0 && <small> +&nbsp;{sumText(others)}</small>}
    </>
  );
}

/** On the overview, the third figure is the monthly revenue, and the panel links to the sales. */
export function MoneyReceived({
  statistics,
  onOverview,
}: {
  statistics: Schemas['SalesFigures'];
  onOverview?: boolean;
}) {
  const { received, monthly_revenue } = statistics;
  const [chosen, choose] = useState<string>();
  // Amounts in different currencies cannot be compared, so the one with the most months of sales comes first.
  const busy = ({ months }: Received) => months.filter(({ total }) => total > 0).length;
  const all = [...received].sort((one, other) => busy(other) - busy(one));
  const shown = all.find(({ currency }) => currency === chosen) ?? all[0];
  const currency = (shown ?? monthly_revenue[0])?.currency;
  if (!currency) return null;
  const currencies = all.length > 1 && (
    <SegmentedControl
      size="xs"
      my={-4}
      aria-label="Currency"
      data={all.map(({ currency }) => ({ value: currency, label: currency.toUpperCase() }))}
      value={currency}
      onChange={choose}
    />
  );
  return (
    <Panel
      title="Money received"
      actions={
        <>
          {currencies}
          {onOverview && (
            <Link to="/sales" className="more">
              All sales
            </Link>
          )}
        </>
      }
    >
      <div className="figures">
        <Figure name="This month" about="After refunds">
          <Amounts sums={totals(all, -1)} currency={currency} />
        </Figure>
        <Figure name="Last month">
          <Amounts sums={totals(all, -2, -1)} currency={currency} />
        </Figure>
        {onOverview && monthly_revenue.length > 0 ? (
          <Figure name="Recurring revenue" about="Monthly, list prices">
            <Amounts sums={monthly_revenue} currency={currency} />
          </Figure>
        ) : (
          <Figure name="Last 12 months">
            <Amounts sums={totals(all, 0)} currency={currency} />
          </Figure>
        )}
      </div>
      {shown && <Months {...shown} />}
    </Panel>
  );
}

function Months({ currency, months }: Received) {
  const unit = 10 ** decimalsOf(currency);
  const kinds = KINDS.filter(({ of }) => sumOf(months, of) > 0);
  const axis = new Intl.NumberFormat('en', {
    style: 'currency',
    currency,
    notation: 'compact',
    maximumSignificantDigits: 3,
  });
  const bars = months.map((month) => ({
    label: short.format(new Date(month.month)),
    title: `${monthName(month.month)}: ${money(month.total, currency)}`,
    value: month.total / unit,
    parts: kinds.map(({ of }) => ({ of, value: month[of] / unit })),
  }));
  const amounts = [...kinds, { of: 'total', name: 'Total' } as const].map(
    ({ of, name }): Column<Month> => ({ label: name, align: 'right', cell: (month) => money(month[of], currency) }),
  );
  return (
    <BarPlot
      label={`Money received by month. ${money(sumOf(months, 'total'), currency)} in 12 months.`}
      legend={kinds.map(({ of, name }) => ({ of, text: name }))}
      name="Money received by month"
      rows={[...months].reverse()}
      columns={[{ label: 'Month', cell: ({ month }) => monthName(month) }, ...amounts]}
      bars={bars}
      tickText={(tick) => axis.format(tick)}
    />
  );
}
