// The newest live seats, updated by the server's event stream.
import { Alert, Button, Center } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react';
import { api, body } from '../api/client';
import type { SessionFilter } from '../api/queries';
import { type Connection, useSessionStream } from '../api/sessionStream';
import { useAccount } from '../auth/login';
import { quantity } from '../format/refusal';
import { EmptyState, Loading, QueryResult } from '../ui/QueryResult';
import { Status } from '../ui/Status';
import { LiveRows, useRowIds } from './liveRows';
import { LiveRowTable, useSessionColumns } from './sessionTable';
import { sharedFingerprints } from './sharedSeats';

const PAGE = 100;
/** The most rows that are shown; users search for the rest. */
const ROWS_MAX = 1000;
/** The shortest time between two reloads that the stream asks for. */
const READ_AGAIN_MS = 3000;
/** How often the list is reloaded while the stream is down. */
const ASK_MS = 5000;

export const CONNECTION_STATUS: { [now in Connection]: React.ReactNode } = {
  beginning: <Status tone="quiet">Connecting</Status>,
  live: <Status tone="good">Live</Status>,
  lost: <Status tone="warn">Connection lost, reconnecting</Status>,
};

export function LiveSeatTable(props: {
  label: string;
  filter: SessionFilter;
  of: 'all' | 'customer' | 'license';
  empty: React.ReactNode;
  /** Receives the connection state and the number of sessions, such as "3 sessions". */
  onState?: (now: Connection, count: string | null) => void;
}) {
  const [most, setMost] = useState(PAGE);
  const key = JSON.stringify(props.filter);
  // biome-ignore lint/correctness/useExhaustiveDependencies: new rows for a new filter
  const rows = useMemo(() => new LiveRows(most), [key, most]);
  const { columns, dialog } = useSessionColumns(props.of, rows);
  const [isLost, setIsLost] = useState(false);
  const list = useQuery({
    queryKey: ['sessions', 'live', props.filter, most],
    queryFn: () => newestSessions(props.filter, most),
    placeholderData: keepPreviousData,
    // Poll while the stream is down.
    refetchInterval: isLost && ASK_MS,
  });
  const { data, refetch } = list;
  const [inRows, setInRows] = useState<typeof data>();
  useLayoutEffect(() => {
    if (data) rows.replace(data.items);
    setInRows(data);
  }, [data, rows]);
  // An empty list from an earlier visit does not mean that no seat is in use.
  const isKnown = inRows === data && (list.isFetchedAfterMount || !list.isFetching);
  const empty = isKnown ? props.empty : <Loading />;
  const again = useRef(0);
  const readAgain = useCallback(() => {
    const due = again.current + READ_AGAIN_MS - Date.now();
    again.current = Date.now() + Math.max(0, due);
    setTimeout(() => void refetch(), Math.max(0, due));
  }, [refetch]);
  const now = useSessionStream(props.filter, { ready: readAgain, changes: (events) => rows.change(events) });
  const names = useRowIds(rows);
  const shared = useMemo(() => sharedFingerprints(names.flatMap((name) => rows.row(name) ?? [])), [names, rows]);
  const isVendor = useAccount()?.customer === undefined;
  const more = data?.next_cursor != null && names.length >= most;
  const count =
    data === undefined
      ? null
      : more
        ? `${data.total?.toLocaleString('en') ?? `more than ${names.length}`} sessions`
        : quantity(names.length, 'session');
  const { onState } = props;
  useEffect(() => {
    setIsLost(now === 'lost');
    onState?.(now, count);
  }, [onState, now, count]);
  return (
    <>
      {isVendor &&
        shared.slice(0, 3).map((hosts) => (
          <Alert key={hosts.join()} color="gray" m="sm">
            {hosts.length} computers use one seat under the same fingerprint: {hosts.slice(0, 10).join(', ')}
            {hosts.length > 10 ? ' and others.' : '.'}
          </Alert>
        ))}
      <QueryResult query={list}>
        {() => (names.length === 0 ? empty : <LiveRowTable label={props.label} rows={rows} columns={columns} />)}
      </QueryResult>
      {more && most < ROWS_MAX && (
        <Center p="sm">
          <Button variant="default" loading={list.isFetching} onClick={() => setMost(Math.min(ROWS_MAX, most * 3))}>
            Show more
          </Button>
        </Center>
      )}
      {more && most >= ROWS_MAX && (
        <EmptyState title="The list has more">Use the search to find the others.</EmptyState>
      )}
      {dialog}
    </>
  );
}

/** Reads the newest sessions, up to `most`. */
async function newestSessions(filter: SessionFilter, most: number) {
  const read = (limit: number, cursor?: string) =>
    body(
      api.GET('/api/v1/sessions', { params: { query: { ...filter, sort: 'granted', order: 'desc', limit, cursor } } }),
    );
  const first = await read(Math.min(most, 200));
  const items = [...first.items];
  let next = first.next_cursor;
  while (next && items.length < most) {
    const page = await read(Math.min(200, most - items.length), next);
    items.push(...page.items);
    next = page.next_cursor;
  }
  return { items, next_cursor: next, total: first.total };
}
