import { Button, Select } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { queries } from '../api/queries';
import { refusals } from '../api/refusals';
import type { RefusalFilters } from '../filters';
import { gapsText } from '../format/gaps';
import { isReason, REASONS, refusalCount } from '../format/refusal';
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { CustomerName } from '../ui/CustomerName';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { refusalColumns } from '../ui/refusalColumns';
import { PagedTable } from '../ui/Table';

const DAY_MS = 86_400_000;
const DAYS = [1, 7, 30] as const;
const RANGES = [
  { value: '', label: 'Any time' },
  { value: '1', label: 'Last 24 hours' },
  { value: '7', label: 'Last 7 days' },
  { value: '30', label: 'Last 30 days' },
];

/** The start of the last `days` days. Rounded to the hour, so that the query stays the same for a while. */
const before = (days: number) => new Date(Math.floor(Date.now() / 3_600_000) * 3_600_000 - days * DAY_MS).toISOString();

export function Page() {
  const { license, customer, reason, days } = useSearch({ from: '/refusals' });
  const navigate = useNavigate();
  const query = useInfiniteQuery(refusals.list({ license, customer, reason, from: days ? before(days) : undefined }));
  const go = (change: RefusalFilters) =>
    navigate({ to: '/refusals', search: { license, customer, reason, days, ...change }, replace: true });
  const filtered = license || customer || reason || days;
  const keptFrom = query.data?.pages[0]?.kept_from;
  const gaps = query.data?.pages[0]?.gaps;
  const listed = query.data?.pages.flatMap(({ items }) => items) ?? [];
  const tries = listed.reduce((sum, { tries }) => sum + tries, 0);
  return (
    <PageLayout
      title="Refusals"
      about={
        <>
          Users and computers that could not start. Attempts within ten minutes count as one refusal.
          {listed.length > 0 &&
            ` ${query.hasNextPage ? 'Loaded so far' : 'Total'}: ${refusalCount(listed.length, tries)}.`}
        </>
      }
    >
      <Panel
        flush
        title={
          license ? (
            <OfLicense id={license} onAll={() => go({ license: undefined })} />
          ) : customer ? (
            <OfCustomer id={customer} onAll={() => go({ customer: undefined })} />
          ) : undefined
        }
        actions={
          <>
            <Select
              size="xs"
              w={250}
              className="filter"
              clearable
              placeholder="Any reason"
              aria-label="Reason"
              data={Object.entries(REASONS).map(([value, label]) => ({ value, label }))}
              value={reason ?? null}
              onChange={(value) => go({ reason: isReason(value) ? value : undefined })}
            />
            <Select
              size="xs"
              w={140}
              allowDeselect={false}
              aria-label="Time"
              data={RANGES}
              value={days ? String(days) : ''}
              onChange={(value) => go({ days: DAYS.find((days) => `${days}` === value) })}
            />
          </>
        }
      >
        <PagedTable
          label="Refusals"
          query={query}
          columns={refusalColumns}
          empty={
            <EmptyState
              title={filtered ? 'No refusals found' : 'No refusals'}
              action={
                filtered && (
                  <Button variant="default" onClick={() => navigate({ to: '/refusals', search: {}, replace: true })}>
                    Show all
                  </Button>
                )
              }
            >
              {filtered
                ? query.hasNextPage
                  ? 'There is none among the newest records. Show all, or choose another period.'
                  : 'Nobody was refused for this reason in this period.'
                : 'Refusals appear here within a second.'}
            </EmptyState>
          }
        />
        {gaps && <p className="table-foot dim small">{gapsText(gaps)}</p>}
        {keptFrom && <p className="table-foot dim small">Refusals before {dateText(keptFrom, UTC)} were deleted.</p>}
      </Panel>
    </PageLayout>
  );
}

function OfLicense({ id, onAll }: { id: string; onAll: () => void }) {
  const license = useQuery(queries.license(id)).data;
  return (
    <span className="chosen">
      {license ? `${license.customer.name}: ${license.product.name} ${license.plan.name}` : 'One license'}
      <Button variant="subtle" color="gray" size="compact-xs" onClick={onAll}>
        All licenses
      </Button>
    </span>
  );
}

function OfCustomer({ id, onAll }: { id: string; onAll: () => void }) {
  return (
    <span className="chosen">
      <CustomerName id={id} />
      <Button variant="subtle" color="gray" size="compact-xs" onClick={onAll}>
        All customers
      </Button>
    </span>
  );
}
