import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import type { Schemas } from '../api/client';
import { queries, type Session } from '../api/queries';
import { type RefusalView, refusals } from '../api/refusals';
import { usePermissions } from '../auth/login';
import { Computers } from '../computers/Computers';
import { countsComputers } from '../format/seats';
import { dateTimeText, durationText } from '../format/time';
import { AssignSeatToRefused } from '../seats/AssignSeat';
import { EndSeatButton } from '../seats/EndSeatButton';
import { readSessionsOf } from '../seats/endSessions';
import { ShortId } from '../ui/CopyIcon';
import { CustomerLink } from '../ui/CustomerName';
import { FactList } from '../ui/FactList';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, ResourcePage } from '../ui/QueryResult';
import { DeviceName } from '../ui/Requester';
import { LicenseCount, SeatUsage } from '../ui/SeatUsage';
import { Table } from '../ui/Table';
import { RelativeTime } from '../ui/Time';

type SeatHolder = Schemas['SeatHolder'];

const BACK = { to: '/refusals', name: 'Refusals' } as const;

export function Page() {
  const { id } = useParams({ from: '/refusals/$id' });
  const refusal = useQuery(refusals.one(id));
  return (
    <ResourcePage kind="Refusal" back={BACK} query={refusal}>
      {(refusal) => <Shown refusal={refusal} />}
    </ResourcePage>
  );
}

function Shown({ refusal }: { refusal: RefusalView }) {
  const { reason, license, customer, customer_name, product, plan, at, first_at, tries } = refusal;
  const terms = useQuery(queries.license(license));
  const activated = terms.data && countsComputers(terms.data) ? terms.data : undefined;
  const now = refusal.unit ? refusal.unit_now : refusal.now;
  const isOwn = reason === 'holder_limit_reached';
  const isNamed = reason === 'seat_not_assigned';
  const taken = isNamed ? 'Assigned' : activated ? 'Activated' : 'In use';
  const freed = isOwn ? 'One of their sessions ends by' : 'A seat is free by';
  return (
    <PageLayout
      title={refusal.title}
      about={
        <>
          for <CustomerLink id={customer} name={customer_name} /> and{' '}
          <Link to="/licenses/$id" params={{ id: license }}>
            {product} {plan}
          </Link>
          , <RelativeTime time={at} />
        </>
      }
      back={BACK}
    >
      <Panel>
        <FactList
          wide={['When', 'First attempt', freed]}
          facts={{
            When: dateTimeText(at),
            ...(tries > 1 && { 'First attempt': dateTimeText(first_at), Attempts: tries }),
            ...(refusal.limit != null && {
              [isOwn ? 'Their sessions' : `${taken} at that time`]: (
                <SeatUsage inUse={refusal.in_use ?? 0} limit={refusal.limit} />
              ),
            }),
            ...(refusal.wanted &&
              refusal.unit !== 'seats' && { Needed: `${refusal.wanted.toLocaleString('en')} ${refusal.unit}` }),
            ...(refusal.kept && { 'Kept for others': refusal.kept }),
            ...(isNamed || activated
              ? terms.data && { [`${taken} now`]: <LicenseCount license={terms.data} /> }
              : now && { 'In use now': <SeatUsage inUse={now.in_use} limit={now.limit} /> }),
            ...(refusal.rule && { Rule: refusal.rule }),
            ...(refusal.free_by &&
              !activated &&
              refusal.limit !== 0 && { [freed]: `${dateTimeText(refusal.free_by)}, if no device reports before` }),
            ...(refusal.email && { Who: refusal.email }),
            ...(refusal.host && { Computer: refusal.host }),
            'User or device': <ShortId value={refusal.holder} what="id" />,
            'Refusal number': <ShortId value={refusal.id} what="refusal number" />,
            Code: <span className="mono">{refusal.code}</span>,
          }}
        />
      </Panel>
      <div className="split">
        <Panel title="Message that the user saw">
          <p className="say">{refusal.detail}</p>
        </Panel>
        <Panel title="What to do next">
          <ul className="steps">
            {refusal.next.map((step) => (
              <li key={step}>{step}</li>
            ))}
          </ul>
          <AssignSeatToRefused refusal={refusal} />
          <p className="say">
            <Link to="/licenses/$id" params={{ id: license }}>
              License
            </Link>
            {' · '}
            <Link to="/usage" search={{ license }}>
              Usage
            </Link>
            {' · '}
            <Link to="/refusals" search={{ license }}>
              All refusals of this license
            </Link>
          </p>
        </Panel>
      </div>
      {activated ? <Computers license={activated} /> : !terms.isPending && <Holders refusal={refusal} />}
    </PageLayout>
  );
}

function Holders({ refusal: { holders, reason, at, license, unit } }: { refusal: RefusalView }) {
  const title = `Who held the ${unit ?? 'seats'}`;
  const mayEnd = usePermissions().support;
  const isHeld = holders?.some(({ ended_at }) => !ended_at) ?? false;
  const live = useQuery({
    queryKey: ['sessions', 'of', license],
    queryFn: () => readSessionsOf(license),
    enabled: isHeld,
    refetchInterval: 30_000,
  });
  const sessionsOf = (holder: string) => live.data?.items.filter((session) => session.holder === holder) ?? [];
  if (!holders) {
    return ['seat_limit_reached', 'ghost_limit_reached', 'unit_limit_reached'].includes(reason) ? (
      <Panel title={title}>
        <EmptyState title="Not available">There has been too much activity since then to find this out.</EmptyState>
      </Panel>
    ) : null;
  }
  return (
    <Panel title={`${title} at that moment`} flush>
      {holders.length === 0 ? (
        <EmptyState title="No sessions">
          {reason === 'ghost_limit_reached'
            ? 'All seats were held by devices that had gone offline.'
            : unit
              ? `The ${unit} were kept for others, or held by devices that had gone offline.`
              : 'The license has no seats.'}
        </EmptyState>
      ) : (
        <Table
          label={title}
          rows={holders}
          id={({ holder }) => holder}
          columns={[
            {
              label: 'User or device',
              wrap: true,
              cell: (holder) => <Holder holder={holder} sessions={sessionsOf(holder.holder)} />,
            },
            ...(reason === 'unit_limit_reached'
              ? [{ label: 'Held', align: 'right' as const, cell: ({ count }: SeatHolder) => `${count} ${unit}` }]
              : []),
            { label: 'Since', cell: ({ since }) => (since ? <RelativeTime time={since} /> : null) },
            { label: 'Held for', align: 'right', cell: ({ since }) => (since ? heldFor(since, at) : null) },
            { label: 'Sessions', align: 'right', cell: ({ sessions }) => sessions },
            { label: 'Until', cell: ({ ended_at }) => (ended_at ? <RelativeTime time={ended_at} /> : 'still in use') },
            ...(mayEnd && isHeld
              ? [
                  {
                    label: '',
                    align: 'right' as const,
                    cell: ({ holder }: SeatHolder) => <EndSeatButton sessions={sessionsOf(holder)} />,
                  },
                ]
              : []),
          ]}
        />
      )}
    </Panel>
  );
}

function Holder({ holder, sessions: [session] }: { holder: SeatHolder; sessions: Session[] }) {
  const user = session?.user?.email;
  return (
    <span>
      <DeviceName refusal={holder} />
      {user && <span className="dim"> {user}</span>}
    </span>
  );
}

const heldFor = (since: string, at: string) => durationText((Date.parse(at) - Date.parse(since)) / 1000);
