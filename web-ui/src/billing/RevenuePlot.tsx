// One-time revenue by month, with a plot for each currency.
import type { Schemas } from '../api/client';
import { monthName } from '../format/invoice';
import { decimalsOf, money } from '../format/price';
import { BARS_HEIGHT, Bars } from '../plots/Bars';
import { Plot } from '../plots/Plot';
import { Panel } from '../ui/PageLayout';
import { Table } from '../ui/Table';

type Month = Schemas['SalesMonth'];

const short = new Intl.DateTimeFormat('en-GB', { month: 'short', timeZone: 'UTC' });

export function RevenuePlot({ months = [] }: { months?: Month[] }) {
  const currencies = new Set(months.flatMap(({ revenue }) => revenue.map(({ currency }) => currency)));
  if (currencies.size === 0) return null;
  return (
    <Panel title="One-time revenue by month">
      {[...currencies].map((currency) => (
        <InCurrency key={currency} months={months} currency={currency} />
      ))}
    </Panel>
  );
}

function InCurrency({ months, currency }: { months: Month[]; currency: string }) {
  const amountOf = ({ revenue }: Month) => revenue.find((sum) => sum.currency === currency)?.amount ?? 0;
  const total = `${money(
    months.reduce((sum, month) => sum + amountOf(month), 0),
    currency,
  )} in 12 months`;
  const bars = months.map((month) => ({
    label: short.format(new Date(month.month)),
    value: amountOf(month) / 10 ** decimalsOf(currency),
  }));
  return (
    <Plot
      label={`One-time revenue by month. ${total}.`}
      height={BARS_HEIGHT}
      legend={[{ of: 'peak', text: `${total}, with taxes and without refunds` }]}
      table={() => (
        <Table
          label="Revenue by month"
          rows={months}
          id={({ month }) => month}
          columns={[
            { label: 'Month', cell: ({ month }) => monthName(month) },
            { label: 'Orders in all currencies', align: 'right', cell: ({ orders }) => orders },
            { label: 'Revenue', align: 'right', cell: (month) => money(amountOf(month), currency) },
          ]}
        />
      )}
    >
      {(width) => <Bars bars={bars} width={width} />}
    </Plot>
  );
}
