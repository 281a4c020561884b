// The audit log, newest first.

import { Button, SegmentedControl, Select } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { AboutSelect } from '../activity/AboutSelect';
import { RecordChanges } from '../activity/RecordChanges';
import { UndoButton } from '../activity/UndoButton';
import { type AuditFilter, queries, type Record, readNewestRecords } from '../api/queries';
import { tokenName } from '../format/apiToken';
import { recordCause, recordReason, recordText, recordTone } from '../format/audit';
import { changesLine } from '../format/changes';
import { sheetTime } from '../format/csv';
import { quantity } from '../format/refusal';
import { dateInputValue, endOfDay, startOfDay } from '../format/time';
import { readerZone } from '../format/timeZone';
import { DayInput } from '../forms/LastDayInput';
import { ShortId } from '../ui/CopyIcon';
import { ExportButton } from '../ui/ExportButton';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { Status } from '../ui/Status';
import { PagedTable } from '../ui/Table';
import { RelativeTime } from '../ui/Time';

const KINDS = [
  { value: 'all', label: 'All' },
  { value: 'changed', label: 'Changes' },
  { value: 'refused', label: 'Refused' },
  { value: 'granted', label: 'Seats taken' },
  { value: 'ended', label: 'Ended' },
] as const;

const PERIOD = [
  ['from', 'From', startOfDay],
  ['to', 'Until', endOfDay],
] as const;

export function Page() {
  // The URL also names the open dialog, which is not a filter.
  const { event, actor, about: subject, from, to } = useSearch({ from: '/activity' });
  const search = { actor, about: subject, from, to };
  const navigate = useNavigate();
  const go = (change: AuditFilter) =>
    navigate({ to: '/activity', search: { event, ...search, ...change }, replace: true });
  const filter: AuditFilter = { event, ...search };
  const query = useInfiniteQuery({ ...queries.audit(filter), refetchInterval: 5000 });
  const cluster = useQuery(queries.cluster);
  const zone = readerZone();
  const narrowed = Object.values(search).some(Boolean);
  return (
    <PageLayout
      title="Activity"
      about={
        cluster.data && (
          <>
            Every change, and every seat that was taken, freed or refused
            <details>
              <summary>Verify this log</summary>
              <span className="row">
                <span>{quantity(cluster.data.audit.size, 'record')} in a hash tree, whose root is</span>
                <ShortId value={cluster.data.audit.root} what="root of the hash tree" />
              </span>
            </details>
          </>
        )
      }
      actions={
        <ExportButton
          name="activity"
          read={async (cursor) => {
            const page = await readNewestRecords(filter, 200, cursor === undefined ? undefined : Number(cursor));
            return { items: page.items, next_cursor: page.next_before == null ? null : String(page.next_before) };
          }}
          columns={[
            ['Record', ({ index }) => index],
            ['When', ({ at }) => sheetTime(at)],
            ['Who', ({ actor, actor_name }) => (actor_name ? tokenName(actor_name) : actor)],
            ['Computer', ({ host }) => host],
            ['What', recordText],
            ['Changes', changesLine],
            ['About', ({ about_name }) => about_name],
            ['Code', ({ code }) => code],
            ['Reason', ({ reason }) => reason],
            ['Id', ({ subject }) => subject],
            ['License id', ({ license }) => license],
          ]}
        />
      }
    >
      <Panel
        flush
        title={
          <SegmentedControl
            size="xs"
            aria-label="Kind"
            data={[...KINDS]}
            value={event ?? 'all'}
            onChange={(value) => go({ event: value === 'all' ? undefined : (value as AuditFilter['event']) })}
          />
        }
        actions={
          <>
            <Who value={search.actor} onChange={(actor) => go({ actor })} />
            <AboutSelect value={search.about} onChange={(about) => go({ about })} />
            {PERIOD.map(([edge, label, timeOf]) => (
              <DayInput
                key={edge}
                size="xs"
                aria-label={`${label} (${zone})`}
                leftSection={label}
                leftSectionWidth={46}
                value={dateInputValue(search[edge], zone)}
                onChange={({ currentTarget: { value } }) => go({ [edge]: timeOf(value, zone) || undefined })}
              />
            ))}
            <span className="dim small">{zone}</span>
            {narrowed && (
              <Button
                variant="subtle"
                color="gray"
                onClick={() => go({ actor: undefined, about: undefined, from: undefined, to: undefined })}
              >
                Clear
              </Button>
            )}
          </>
        }
      >
        <PagedTable
          label="Activity"
          query={query}
          id={({ index }) => index}
          columns={[
            {
              label: 'What',
              wrap: true,
              cell: (record) => (
                <Status tone={recordTone(record)}>
                  <div>
                    {recordText(record)}
                    {record.code && <span className="dim">: {recordCause(record)}</span>}
                    <RecordChanges record={record} />
                    <UndoButton record={record} />
                  </div>
                </Status>
              ),
            },
            { label: 'When', cell: ({ at }) => <RelativeTime time={at} /> },
            {
              label: 'Who',
              wrap: true,
              cell: ({ actor, actor_name }) => <Actor id={actor} name={actor_name && tokenName(actor_name)} />,
            },
            {
              label: 'About',
              wrap: true,
              cell: (record) =>
                record.host ? (
                  <div>
                    {about(record)}
                    <div className="dim small">{record.host}</div>
                  </div>
                ) : (
                  about(record)
                ),
            },
            { label: 'Reason', wrap: true, cell: (record) => recordReason(record) ?? null },
            { label: 'Record', wide: true, align: 'right', cell: ({ index }) => index },
          ]}
          empty={
            <EmptyState title={from && to && from > to ? 'The period ends before it begins' : 'No matching activity'} />
          }
        />
      </Panel>
    </PageLayout>
  );
}

/** People and API tokens, to show their names. */
function useActors() {
  const persons = useInfiniteQuery(queries.persons());
  const tokens = useInfiniteQuery(queries.tokens);
  return {
    persons: persons.data?.pages.flatMap(({ items }) => items) ?? [],
    tokens: tokens.data?.pages.flatMap(({ items }) => items) ?? [],
  };
}

function Who({ value, onChange }: { value?: string; onChange: (actor?: string) => void }) {
  const { persons, tokens } = useActors();
  const known = [
    { group: 'People', items: persons.map(({ id, name }) => ({ value: id, label: name })) },
    { group: 'API tokens', items: tokens.map(({ id, name }) => ({ value: id, label: tokenName(name) })) },
    {
      group: 'Other',
      items: [
        { value: 'client', label: 'Applications' },
        { value: 'system', label: 'The cluster and Stripe' },
      ],
    },
  ];
  const named = known.some(({ items }) => items.some((item) => item.value === value));
  // The log still names people who were removed.
  const data = value && !named ? [...known, { group: 'Removed', items: [{ value, label: value }] }] : known;
  return (
    <Select
      size="xs"
      w={150}
      clearable
      searchable
      placeholder="Anyone"
      aria-label="Who"
      data={data}
      value={value ?? null}
      onChange={(actor) => onChange(actor ?? undefined)}
    />
  );
}

const OTHERS: { [actor: string]: string } = { client: 'an application', system: 'usher' };

function Actor({ id, name }: { id: string; name?: string | null }) {
  if (!name) return /^(tok|per)_/.test(id) ? <ShortId value={id} /> : <span className="dim">{OTHERS[id] ?? id}</span>;
  if (id === 'system') return <span>{name}</span>;
  return <Link to={id.startsWith('per_') ? '/people' : '/tokens'}>{name}</Link>;
}

/** The page of each kind of id. */
const PAGES = {
  lic: '/licenses/$id',
  cus: '/customers/$id',
  prd: '/products/$id',
  per: '/people',
  tok: '/tokens',
} as const;

/** The object of a record, by name if it still exists. */
function about({ license, subject, about_name, command }: Record) {
  const id = license ?? subject;
  // The id of a login is of no use to readers; its person is already shown as the actor.
  if (!id || id.startsWith('lgn_')) return null;
  if (command?.endsWith('_node')) return id;
  if (!about_name) return <ShortId value={id} />;
  if (id.startsWith('pln_')) return <PlanLink id={id} name={about_name} />;
  return (
    <Link to={PAGES[id.slice(0, 3) as keyof typeof PAGES] ?? '/settings'} params={{ id }}>
      {about_name}
    </Link>
  );
}

/** Links a plan to the page of its product, because plans have no page. */
function PlanLink({ id, name }: { id: string; name: string }) {
  const plan = useQuery(queries.allPlans).data?.items.find((plan) => plan.id === id);
  if (!plan) return <span>{name}</span>;
  return (
    <Link to="/products/$id" params={{ id: plan.product }}>
      {name}
    </Link>
  );
}
