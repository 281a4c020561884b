// The use of a meter on each of the last days.
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { BarPlot, shortDay } from '../plots/Bars';
import type { Meter } from './queries';
import { grouped } from './text';

const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

export function MeterPlot({ meter: { name, days } }: { meter: Meter }) {
  const total = days.reduce((sum, { used }) => sum + used, 0);
  if (total === 0) return <div className="meter-unused dim">No use in the last {days.length} days</div>;
  const summary = `${grouped(total)} in the last ${days.length} days`;
  const bars = days.map(({ at, used }) => ({
    label: shortDay(at),
    value: used,
    title: `${dateText(at, UTC)}: ${grouped(used)}`,
  }));
  return (
    <BarPlot
      label={`Use of ${name} per day, ${summary}.`}
      legend={[{ of: 'peak', text: `Use per day in UTC, ${summary}` }]}
      name={`Use of ${name} per day`}
      rows={days.toReversed()}
      columns={[
        { label: 'Day', cell: ({ at }) => dateText(at, UTC) },
        { label: 'Used', align: 'right', cell: ({ used }) => grouped(used) },
      ]}
      bars={bars}
      tickText={compact.format}
    />
  );
}
