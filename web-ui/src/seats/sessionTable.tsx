// The table of live sessions, and ending one.

import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { memo, useMemo, useState } from 'react';
import { api } from '../api/client';
import type { Session } from '../api/queries';
import { useAccount, usePermissions } from '../auth/login';
import { unnamedComputer } from '../format/refusal';
import { dateTimeText, durationText } from '../format/time';
import { countsText } from '../format/units';
import { CopyIcon } from '../ui/CopyIcon';
import { Namesake } from '../ui/CustomerName';
import { ReasonDialog } from '../ui/ReasonDialog';
import { Status } from '../ui/Status';
import { type Column, TableFrame, TableRow } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { type LiveRows, useRow, useRowIds } from './liveRows';

export const hostName = ({ client, holder }: Session) => client?.hostname || unnamedComputer(holder);

function Host({ session }: { session: Session }) {
  const user = session.user?.email ?? session.user?.subject ?? session.system_user;
  return (
    <div>
      <span className="id quiet-copy" title={session.session}>
        <b>{hostName(session)}</b>
        <CopyIcon value={session.session} what="session id" />
      </span>
      {user && <div className="dim small">{user}</div>}
      {(session.units || session.project) && (
        <div className="dim small">
          {[countsText(session.units), session.project && `project ${session.project}`].filter(Boolean).join(' · ')}
        </div>
      )}
    </div>
  );
}

/** Whether a heartbeat is overdue, with a margin for network delays. */
function isSilent({ beat_at, heartbeat_seconds, borrowed_until }: Session, now = Date.now()): boolean {
  const silent = beat_at && !borrowed_until ? (now - Date.parse(beat_at)) / 1000 : 0;
  return silent > heartbeat_seconds * 1.2 + 2;
}

/** A silent session keeps its seat until its time to live has passed. */
function SessionState({ session }: { session: Session }) {
  if (session.borrowed_until) return <Status tone="quiet">borrowed</Status>;
  const { expires_in_seconds } = session;
  const left = expires_in_seconds == null ? '' : `, ${durationText(expires_in_seconds)} left`;
  return isSilent(session) ? <Status tone="warn">silent{left}</Status> : <Status tone="good">running</Status>;
}

/** What happens if the client goes offline, and how long it may keep running. */
function offlineText({ offline, grace_until, borrowed_until }: Session) {
  if ((offline === 'strict' && !borrowed_until) || !grace_until) return 'stops';
  const left = Math.max(0, (Date.parse(grace_until) - Date.now()) / 1000);
  return (
    <span title={`Can run offline until ${dateTimeText(grace_until)}`}>
      works for {durationText(left >= 7200 ? Math.round(left / 3600) * 3600 : left)}
    </span>
  );
}

export const appName = ({ client }: Session) =>
  [client?.app, client?.version].filter(Boolean).join(' ') || client?.sdk || null;

/** Names the session's application. Customers know the product, but not the SDK or wrapper that takes the seat. */
function Application({ session }: { session: Session }) {
  const isVendor = useAccount()?.customer === undefined;
  const app = session.client?.app;
  return isVendor || (app && app !== 'usher run') ? appName(session) : session.product.name;
}

/** A link that is not rendered again with each heartbeat of its row. */
const RowLink = memo(({ to, id, text }: { to: '/licenses/$id' | '/customers/$id'; id: string; text: string }) => (
  <Link to={to} params={{ id }}>
    {text}
  </Link>
));

const HOST: Column<Session> = { label: 'Computer', wrap: true, cell: (session) => <Host session={session} /> };
const PRODUCT: Column<Session> = {
  label: 'Product',
  wrap: true,
  cell: ({ product, plan }) => `${product.name} ${plan.name}`,
};
const LICENSE: Column<Session> = {
  label: 'License',
  wrap: true,
  cell: ({ license, product, plan }) => (
    <RowLink to="/licenses/$id" id={license} text={`${product.name} ${plan.name}`} />
  ),
};
const CUSTOMER: Column<Session> = {
  label: 'Customer',
  wrap: true,
  cell: ({ customer }) => (
    <>
      <RowLink to="/customers/$id" id={customer.id} text={customer.name} />
      <Namesake {...customer} />
    </>
  ),
};
const REST: Column<Session>[] = [
  { label: 'Application', wrap: true, cell: (session) => appName(session) && <Application session={session} /> },
  { label: 'Since', wide: true, cell: ({ granted_at }) => <RelativeTime time={granted_at} often /> },
  { label: 'Last seen', cell: ({ beat_at }) => <RelativeTime time={beat_at} often /> },
  { label: 'State', cell: (session) => <SessionState session={session} /> },
  { label: 'If offline', wide: true, cell: offlineText },
];

/** The columns of live seats: of all customers, of one customer, or of one license. */
export function useSessionColumns(
  of: 'all' | 'customer' | 'license',
  rows: LiveRows,
): {
  columns: Column<Session>[];
  dialog: React.ReactNode;
} {
  const { dialog, open, close } = useDialog<`end:${string}`>();
  // The dialog keeps its session, whose row may leave the list at any time.
  const [ending, setEnding] = useState<Session | null>(null);
  const asked = useRow(rows, dialog?.replace(/^end:/, '') ?? '');
  if (asked && asked.session !== ending?.session) setEnding(asked);
  const mayEnd = usePermissions().support;
  const account = useAccount();
  const isVendor = account?.customer === undefined;
  const person = account?.kind === 'token' ? undefined : account?.id;
  const columns = useMemo(() => {
    const named = { all: [HOST, CUSTOMER, LICENSE], customer: [HOST, PRODUCT], license: [HOST] }[of];
    const end: Column<Session> = {
      label: '',
      align: 'right',
      cell: (session) =>
        !session.borrowed_until &&
        (mayEnd || isOwnSession(person, session)) && (
          <Button
            variant="default"
            size="compact-xs"
            onClick={() => open(`end:${session.session}`)}
            aria-label={`${isVendor ? 'End the session' : 'Free the seat'} of ${hostName(session)}`}
          >
            {isVendor ? 'End' : 'Free the seat'}
          </Button>
        ),
    };
    return [...named, ...REST, ...(mayEnd || person ? [end] : [])];
  }, [of, mayEnd, isVendor, person, open]);
  const isOpen = ending && dialog === `end:${ending.session}`;
  return { columns, dialog: isOpen && <EndSession session={ending} asOwn={!mayEnd} onClose={close} /> };
}

/** A table whose rows subscribe to their own changes. */
export function LiveRowTable({ label, rows, columns }: { label: string; rows: LiveRows; columns: Column<Session>[] }) {
  const names = useRowIds(rows);
  return (
    <TableFrame label={label} columns={columns}>
      {names.map((name) => (
        <LiveRow key={name} name={name} rows={rows} columns={columns} />
      ))}
    </TableFrame>
  );
}

const LiveRow = memo(function LiveRow(props: { name: string; rows: LiveRows; columns: Column<Session>[] }) {
  const session = useRow(props.rows, props.name);
  return session && <TableRow row={session} columns={props.columns} />;
});

/** Whether the seat was taken in this person's name. */
const isOwnSession = (person: string | undefined, { user }: Session) => person !== undefined && user?.person === person;

function EndSession({ session, asOwn, onClose }: { session: Session; asOwn: boolean; onClose: () => void }) {
  return (
    <ReasonDialog
      title={`End the session of ${hostName(session)}`}
      submit="End session"
      send={(reason, header) => {
        const request = { params: { path: { id: session.session }, header }, body: { reason } };
        return asOwn
          ? api.POST('/api/v1/me/sessions/{id}/revoke', request)
          : api.POST('/api/v1/sessions/{id}/revoke', request);
      }}
      successMessage={() => `The session of ${hostName(session)} was ended.`}
      onClose={onClose}
    >
      This frees the seat, unless another session of the same user or device shares it. The application shows the reason
      when it next contacts the server, and may request a new seat. Until then it may count as an offline app.
    </ReasonDialog>
  );
}
