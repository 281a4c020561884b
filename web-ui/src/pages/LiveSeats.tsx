import { useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useCallback, useState } from 'react';
import { api, body } from '../api/client';
import { queries } from '../api/queries';
import type { Connection } from '../api/sessionStream';
import { clusterHealth } from '../format/cluster';
import { sessionColumns } from '../seats/exportColumns';
import { CONNECTION_STATUS, LiveSeatTable } from '../seats/LiveSeatTable';
import { ExportButton } from '../ui/ExportButton';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { SearchBox } from '../ui/SearchBox';

export function Page() {
  const { search = '' } = useSearch({ from: '/seats' });
  const navigate = useNavigate();
  const [{ now, count }, setState] = useState<{ now: Connection; count: string | null }>({
    now: 'beginning',
    count: null,
  });
  const onState = useCallback((now: Connection, count: string | null) => setState({ now, count }), []);
  const cluster = useQuery(queries.cluster).data;
  // Without a leader the stream stays open, but reports nothing.
  const isLed = !cluster || clusterHealth(cluster).tone !== 'bad';
  return (
    <PageLayout
      title="Live seats"
      about={
        <span className="row">
          {CONNECTION_STATUS[isLed ? now : 'lost']} <span>{count}</span>
        </span>
      }
      actions={
        <ExportButton
          name="live-seats"
          read={(cursor) =>
            body(
              api.GET('/api/v1/sessions', {
                params: { query: { limit: 200, cursor, order: 'desc', search: search || undefined } },
              }),
            )
          }
          columns={sessionColumns}
        />
      }
    >
      <Panel
        flush
        actions={
          <SearchBox
            label="Computer, customer, product or key"
            value={search}
            onChange={(search) => navigate({ to: '/seats', search: { search }, replace: true })}
          />
        }
      >
        <LiveSeatTable
          label="Live seats"
          of="all"
          filter={{ search: search || undefined }}
          onState={onState}
          empty={
            search ? (
              <EmptyState title={`No live seat matches "${search}"`} />
            ) : (
              <EmptyState title="No seats in use">Applications appear here as soon as they take a seat.</EmptyState>
            )
          }
        />
      </Panel>
    </PageLayout>
  );
}
