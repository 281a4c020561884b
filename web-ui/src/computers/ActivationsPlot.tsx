// Plots the activated computers of each day. It replaces the session statistics for licenses with activations.
import { useQuery } from '@tanstack/react-query';
import { type ActivationDays, statisticQuery } from '../api/analytics';
import { quantity } from '../format/refusal';
import { DAY, dateInputValue, dateText, startOfDay } from '../format/time';
import { UTC } from '../format/timeZone';
import { BarPlot, shortDay } from '../plots/Bars';
import { QueryResult } from '../ui/QueryResult';
import type { Column } from '../ui/Table';

export function ActivationsPlot({ license, days }: { license: string; days: number }) {
  const from = startOfDay(dateInputValue(new Date(Date.now() - (days - 1) * DAY * 1000).toISOString(), UTC), UTC);
  const query = useQuery(statisticQuery<ActivationDays>(license, 'activations', { from }));
  return <QueryResult query={query}>{(data) => <Days {...data} />}</QueryResult>;
}

function Days({ days, converted }: ActivationDays) {
  const sum = (name: 'activated' | 'deactivated') => days.reduce((sum, day) => sum + day[name], 0);
  const isTrial = converted != null;
  const changes = isTrial
    ? `${quantity(sum('activated'), 'trial')} started, ${converted.toLocaleString('en')} converted`
    : `${quantity(sum('activated'), 'computer')} activated, ${sum('deactivated').toLocaleString('en')} deactivated`;
  const bars = days.map(({ day, activated, in_use }) => ({
    label: shortDay(day),
    value: isTrial ? activated : in_use,
  }));
  const columns: Column<ActivationDays['days'][number]>[] = [
    { label: 'Day', cell: ({ day }) => dateText(day, UTC) },
    { label: isTrial ? 'Started' : 'Activated', align: 'right', cell: ({ activated }) => activated },
    { label: 'Deactivated', align: 'right', cell: ({ deactivated }) => deactivated },
    { label: 'In use', align: 'right', cell: ({ in_use }) => in_use },
  ];
  return (
    <BarPlot
      label={`${isTrial ? 'New trials' : 'Activated computers'} per day. ${changes}.`}
      legend={[{ of: 'peak', text: `${isTrial ? 'New trials' : 'Computers in use'}. In this period: ${changes}` }]}
      name="Computers per day"
      rows={days}
      columns={columns.slice(0, isTrial ? 2 : undefined)}
      bars={bars}
    />
  );
}
