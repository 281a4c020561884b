import { Button } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { api, body, type Schemas } from '../api/client';
import { type Customer, queries } from '../api/queries';
import { usePermissions } from '../auth/login';
import type { CustomerFilters } from '../filters';
import { sheetTime } from '../format/csv';
import { quantity } from '../format/refusal';
import { CustomerForm } from '../forms/CustomerForm';
import { CopyIcon } from '../ui/CopyIcon';
import { Namesake } from '../ui/CustomerName';
import { ExportButton } from '../ui/ExportButton';
import { ImportButton } from '../ui/ImportButton';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { SearchBox } from '../ui/SearchBox';
import { Totals } from '../ui/SeatUsage';
import { type Column, PagedTable, SortSelect } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';

const columns: Column<Customer, Schemas['CustomerSort']>[] = [
  {
    label: 'Name',
    sort: 'name',
    cell: ({ id, name }) => (
      <>
        <Link to="/customers/$id" params={{ id }} className="cut" title={name}>
          {name}
        </Link>
        <Namesake id={id} name={name} />
      </>
    ),
  },
  {
    label: 'Reference',
    wrap: true,
    cell: ({ reference }) =>
      reference ? (
        <span className="id">
          {reference} <CopyIcon value={reference} what="reference" />
        </span>
      ) : null,
  },
  { label: 'E-mail', wide: true, wrap: true, cell: ({ email }) => email ?? null },
  { label: 'Licenses', align: 'right', sort: 'licenses', first: 'desc', cell: ({ holding }) => holding.licenses },
  {
    label: 'In use',
    sort: 'in_use',
    first: 'desc',
    cell: ({ holding }) => <Totals totals={holding.totals} />,
  },
  { label: 'Created', sort: 'created', first: 'desc', cell: ({ created_at }) => <RelativeTime time={created_at} /> },
];

export function Page() {
  const { dialog, open, close } = useDialog<'new'>();
  const filters = useSearch({ from: '/customers' });
  const { search = '', sort = 'name', order = 'asc' } = filters;
  const navigate = useNavigate();
  const go = (change: CustomerFilters) =>
    navigate({ to: '/customers', search: { ...filters, ...change }, replace: true });
  const sorted = { sort, order };
  const sorting = {
    ...sorted,
    onSort: (sort: Schemas['CustomerSort'], order: Schemas['Order']) => go({ sort, order }),
  };
  const query = useInfiniteQuery(queries.customers(search, sorted));
  const total = query.data?.pages[0]?.total;
  const mayChange = usePermissions().sell;
  return (
    <PageLayout
      title="Customers"
      about={total == null ? 'Organisations and people with licenses' : quantity(total, 'customer')}
      actions={
        <>
          <ExportButton
            name="customers"
            read={(cursor) =>
              body(
                api.GET('/api/v1/customers', {
                  params: { query: { limit: 200, cursor, search: search || undefined, ...sorted } },
                }),
              )
            }
            columns={[
              ['Name', ({ name }) => name],
              ['Reference', ({ reference, id }) => reference ?? id],
              ['E-mail', ({ email }) => email],
              ['Licenses', ({ holding }) => holding.licenses],
              ['Seats in use', ({ holding }) => holding.in_use],
              ['Seats', ({ holding }) => holding.limit],
              ['Since', ({ created_at }) => sheetTime(created_at)],
              ['Id', ({ id }) => id],
            ]}
          />
          <ImportButton />
          {mayChange && <Button onClick={() => open('new')}>New customer</Button>}
        </>
      }
    >
      <Panel
        flush
        actions={
          <>
            <SearchBox label="Name, e-mail or reference" value={search} onChange={(search) => go({ search })} />
            <SortSelect columns={columns} sorting={sorting} />
          </>
        }
      >
        <PagedTable
          label="Customers"
          query={query}
          columns={columns}
          sorting={sorting}
          empty={
            search ? (
              <EmptyState title={`No customer matches "${search}"`} />
            ) : (
              <EmptyState
                title="No customers yet"
                action={mayChange && <Button onClick={() => open('new')}>New customer</Button>}
              >
                Each license belongs to a customer.
              </EmptyState>
            )
          }
        />
      </Panel>
      {dialog === 'new' && (
        <CustomerForm
          onClose={close}
          onDone={({ id }) => navigate({ to: '/customers/$id', params: { id }, replace: true })}
        />
      )}
    </PageLayout>
  );
}
