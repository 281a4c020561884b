// The overview's tables. One without rows is left out.

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { type License, queries, type Summary } from '../../api/queries';
import { refusals } from '../../api/refusals';
import { LicenseEnd } from '../../billing/LicenseEnd';
import { dateText } from '../../format/time';
import { UTC } from '../../format/timeZone';
import { CustomerLink } from '../../ui/CustomerName';
import { licenseLink } from '../../ui/licenseColumns';
import { Panel } from '../../ui/PageLayout';
import { productLink } from '../../ui/productLink';
import { EmptyState } from '../../ui/QueryResult';
import { refusalColumns } from '../../ui/refusalColumns';
import { LicenseCount, Totals } from '../../ui/SeatUsage';
import { Status } from '../../ui/Status';
import { PagedTable, Table } from '../../ui/Table';

const LATEST = 5;

export function ByProduct({ summary: { products } }: { summary: Summary }) {
  return (
    <Panel title="By product" flush>
      <Table
        label="By product"
        rows={products}
        columns={[
          productLink,
          {
            label: 'Licenses',
            align: 'right',
            cell: ({ id, usable, full }) => (
              <span className="counts">
                {full > 0 && <Status tone="warn">{full.toLocaleString('en')} full</Status>}
                <Link to="/licenses" search={{ product: id, status: 'active' }}>
                  {usable.toLocaleString('en')}
                </Link>
              </span>
            ),
          },
          { label: 'In use', wrap: true, cell: ({ totals }) => <Totals totals={totals} /> },
        ]}
      />
    </Panel>
  );
}

/** A site's licenses are its pools. */
export function Pools() {
  const query = useInfiniteQuery({ ...queries.licenses({ status: 'active' }), refetchInterval: 10_000 });
  return (
    <Panel
      title="Pools"
      flush
      actions={
        <Link to="/sites" className="more">
          Manage pools
        </Link>
      }
    >
      <PagedTable
        label="Pools"
        query={query}
        empty={<EmptyState title="No pool is active" />}
        columns={[
          {
            label: 'Pool',
            wrap: true,
            cell: ({ id, customer }) => (
              <Link to="/licenses/$id" params={{ id }}>
                {customer.name}
              </Link>
            ),
          },
          { label: 'Plan', wrap: true, cell: ({ product, plan }) => `${product.name} ${plan.name}` },
          { label: 'In use', cell: (license) => <LicenseCount license={license} /> },
        ]}
      />
    </Panel>
  );
}

export function Ends({ summary: { ending, updates_ending } }: { summary: Summary }) {
  const within = ({ days_90 }: Summary['ending']) => `${days_90.toLocaleString('en')} within 90 days`;
  return (
    <>
      <Ending title="Next to end" next={ending.next} end={(license) => <LicenseEnd license={license} />}>
        <Link to="/licenses" search={{ ends: 90 }} className="more">
          {within(ending)}
        </Link>
      </Ending>
      {updates_ending && (
        <Ending
          title="Updates that end next"
          next={updates_ending.next}
          end={({ updates_until }) => updates_until && dateText(updates_until, UTC)}
        >
          <span className="dim">{within(updates_ending)}</span>
        </Ending>
      )}
    </>
  );
}

function Ending(props: { title: string; next: License[]; end: (license: License) => ReactNode; children: ReactNode }) {
  if (props.next.length === 0) return null;
  return (
    <Panel title={props.title} actions={props.children} flush>
      <Table
        label={props.title}
        rows={props.next}
        columns={[
          licenseLink,
          { label: 'Customer', wrap: true, cell: ({ customer }) => <CustomerLink {...customer} /> },
          { label: 'Ends', cell: props.end },
        ]}
      />
    </Panel>
  );
}

export function LatestRefusals() {
  const refused = useQuery(refusals.latest(LATEST)).data?.items ?? [];
  if (refused.length === 0) return null;
  return (
    <Panel
      title="Latest refusals"
      flush
      actions={
        <Link to="/refusals" className="more">
          All refusals
        </Link>
      }
    >
      <Table label="Latest refusals" rows={refused} columns={refusalColumns} />
    </Panel>
  );
}
