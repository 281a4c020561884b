import { Group, SegmentedControl } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { type Chargeback, type StatisticParameters, statisticQuery } from '../api/analytics';
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { dateInputValue, endOfDay, startOfDay } from '../format/time';
import { UTC } from '../format/timeZone';
import { PeriodInputs, periodError } from '../forms/PeriodInputs';
import { Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { Status } from '../ui/Status';
import { type Column, Table } from '../ui/Table';
import { StatisticHead } from './StatisticHead';

type Row = Schemas['ChargebackRow'] & Partial<Schemas['ChargedPool']>;

type By = Chargeback['by'];

const NAMES: { [by in By]: string } = { project: 'Project', group: 'Group', user: 'User' };

/** How many of the largest rows are listed. The file has all. */
const LISTED = 10;

const hours = (hours = 0) => hours.toLocaleString('en', { maximumFractionDigits: 1 });

/**
 * Usage by project, group or user. For a license that is no pool and has neither units nor rules, it is shown only if
 * a session named a project.
 */
export function ChargebackPanel({ license, asked: period }: { license: License; asked: StatisticParameters }) {
  const [by, setBy] = useState<By>(license.pool ? 'user' : 'project');
  const [days, setDays] = useState({ first: '', last: '' });
  const asked = {
    by,
    from: days.first ? startOfDay(days.first, UTC) : period.from,
    to: days.last ? endOfDay(days.last, UTC) : undefined,
  };
  const chargeback = useQuery(statisticQuery<Chargeback>(license.id, 'chargeback', asked));
  const isTouched = by !== 'project' || days.first !== '' || days.last !== '';
  const recordsNames = license.pool || license.units || license.rules;
  if (!recordsNames && !isTouched && !chargeback.data?.items.some(({ name }) => name)) return null;
  return (
    <Panel>
      <StatisticHead
        title="Chargeback"
        about="Hours of seats and units, for internal billing"
        license={license.id}
        statistic="chargeback"
        asked={asked}
      />
      <Group align="start" gap="sm" mb="sm">
        <GroupBy value={by} onChange={setBy} />
        <PeriodInputs
          size="xs"
          days={{ ...days, first: days.first || dateInputValue(period.from, UTC) }}
          onChange={setDays}
          error={chargeback.error}
        />
      </Group>
      {!periodError(chargeback.error) && (
        <QueryResult query={chargeback}>{(data) => <ChargebackRows chargeback={data} />}</QueryResult>
      )}
    </Panel>
  );
}

export function GroupBy({ value, onChange }: { value: By; onChange: (by: By) => void }) {
  return (
    <SegmentedControl
      mt={21}
      size="xs"
      aria-label="Group by"
      data={Object.entries(NAMES).map(([value, label]) => ({ value, label }))}
      value={value}
      onChange={(value) => onChange(value as By)}
    />
  );
}

const UNITS_LISTED = 6;

const POOL_COLUMNS: Column<Row>[] = [
  { label: 'Pool', wrap: true, cell: ({ pool }) => pool },
  { label: 'Plan', wide: true, cell: ({ plan }) => plan },
];

/** The largest rows of a license's chargeback, or of a whole site's. */
export function ChargebackRows(props: {
  chargeback: Pick<Chargeback, 'by' | 'complete' | 'at_site'> & { items: Row[] };
}) {
  const { chargeback } = props;
  const { by, items, complete } = chargeback;
  const names = (of: 'unit_hours' | 'feature_hours') => new Set(items.flatMap((row) => Object.keys(row[of])).sort());
  const units = [...names('unit_hours'), ...names('feature_hours')];
  const hoursOf = (row: Row, unit: string) => row.unit_hours[unit] ?? row.feature_hours[unit] ?? 0;
  const expired = items.reduce((all, { expired_sessions }) => all + expired_sessions, 0);
  if (chargeback.at_site) return <EmptyState title="Only the site has names" />;
  if (items.length === 0) return <EmptyState title="No sessions in this period" />;
  const sum = (unit: string) => items.reduce((all, row) => all + hoursOf(row, unit), 0);
  const shown =
    units.length > UNITS_LISTED ? units.toSorted((one, other) => sum(other) - sum(one)).slice(0, UNITS_LISTED) : units;
  const ofUnit = (unit: string): Column<Row> => ({
    label: `Hours of ${unit}`,
    align: 'right',
    cell: (row) => hours(hoursOf(row, unit)),
  });
  return (
    <>
      {!complete && <Status tone="warn">A part of this period is missing from the history.</Status>}
      <Table
        label="Chargeback"
        rows={[...items].sort((one, other) => other.seat_hours - one.seat_hours).slice(0, LISTED)}
        id={({ license, name }) => `${license} ${name ?? ''}`}
        columns={[
          ...(items[0]?.pool ? POOL_COLUMNS : []),
          { label: NAMES[by], wrap: true, cell: ({ name }) => name ?? <span className="dim">unknown</span> },
          { label: 'Sessions', align: 'right', cell: ({ sessions }) => sessions.toLocaleString('en') },
          { label: 'Hours of seats', align: 'right', cell: ({ seat_hours }) => hours(seat_hours) },
          ...shown.map(ofUnit),
        ]}
      />
      {units.length > shown.length && (
        <p className="dim small">These are the most used units. The file has all {units.length}.</p>
      )}
      {expired > 0 && (
        <p className="dim small">
          Sessions that expired: {expired.toLocaleString('en')}. The file shows their time after the last heartbeat
          separately.
        </p>
      )}
      {items.length > LISTED && <p className="dim small">The file has all {items.length.toLocaleString('en')} rows.</p>}
    </>
  );
}
