// The use of all pools of a site in one month.
import { Group, NativeSelect } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { type Chargeback, downloadSiteChargeback } from '../api/analytics';
import { api, body, type Schemas } from '../api/client';
import { addMonths, today } from '../format/time';
import { vendorZone } from '../format/timeZone';
import { grouped } from '../meters/text';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { type Column, Table } from '../ui/Table';
import { ChargebackRows, GroupBy } from '../usage/ChargebackPanel';
import { DownloadHead } from '../usage/StatisticHead';

/** How many months can be chosen: this one, and a whole year before it. */
const MONTHS = 13;

const monthName = new Intl.DateTimeFormat('en-GB', { month: 'long', year: 'numeric', timeZone: 'UTC' });

function recentMonths() {
  const days = Array.from({ length: MONTHS }, (_, ago) => addMonths(today(), -ago));
  return days.map((day) => ({ value: day.slice(0, 7), label: monthName.format(new Date(day)) }));
}

function MeterRows({ pools }: { pools: Schemas['PoolMeters'][] }) {
  const names = new Set(pools.flatMap(({ used }) => Object.keys(used)).sort());
  const ofMeter = (name: string): Column<Schemas['PoolMeters']> => ({
    label: `Use of ${name}`,
    align: 'right',
    cell: ({ used }) => grouped(used[name] ?? 0),
  });
  return (
    <Table
      label="Meters by pool"
      rows={pools}
      id={({ license }) => license}
      columns={[{ label: 'Pool', wrap: true, cell: ({ pool }) => pool }, ...[...names].map(ofMeter)]}
    />
  );
}

export function SiteChargeback() {
  const [by, setBy] = useState<Chargeback['by']>('user');
  const [month, setMonth] = useState(() => today().slice(0, 7));
  const query = { by, month };
  const chargeback = useQuery({
    queryKey: ['analytics', 'site', query],
    queryFn: () => body(api.GET('/api/v1/grant/chargeback', { params: { query } })),
    placeholderData: keepPreviousData,
  });
  return (
    <Panel>
      <DownloadHead
        title="Chargeback"
        about="The use of all pools, for internal billing"
        save={(format) => downloadSiteChargeback(query, format)}
      />
      <Group align="start" gap="sm" mb="sm">
        <GroupBy value={by} onChange={setBy} />
        <NativeSelect
          size="xs"
          label={`Month (${vendorZone()})`}
          data={recentMonths()}
          value={month}
          onChange={(event) => setMonth(event.currentTarget.value)}
        />
      </Group>
      <QueryResult query={chargeback}>
        {(data) =>
          typeof data === 'object' && (
            <>
              <ChargebackRows chargeback={data} />
              {data.meters && <MeterRows pools={data.meters} />}
            </>
          )
        }
      </QueryResult>
    </Panel>
  );
}
