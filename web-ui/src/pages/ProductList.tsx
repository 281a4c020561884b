import { Button } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { queries } from '../api/queries';
import { usePermissions } from '../auth/login';
import { ProductForm } from '../forms/ProductForm';
import { PageLayout, Panel } from '../ui/PageLayout';
import { productLink } from '../ui/productLink';
import { EmptyState } from '../ui/QueryResult';
import { SearchBox } from '../ui/SearchBox';
import { PagedTable } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';

export function Page() {
  const { search = '' } = useSearch({ from: '/products' });
  const { dialog, open, close } = useDialog<'new'>();
  const query = useInfiniteQuery(queries.products(search));
  const plans = useQuery(queries.allPlans);
  const mayChange = usePermissions().sell;
  const navigate = useNavigate();
  const create = mayChange && <Button onClick={() => open('new')}>New product</Button>;
  const plansOf = (product: string) =>
    plans.data?.items.filter((plan) => plan.product === product).map(({ name }) => name);
  return (
    <PageLayout title="Products and plans" about="The applications that you license, and their plans" actions={create}>
      <Panel
        flush
        actions={
          <SearchBox
            label="Name or code"
            value={search}
            onChange={(search) => navigate({ to: '/products', search: { search }, replace: true })}
          />
        }
      >
        <PagedTable
          label="Products"
          query={query}
          columns={[
            productLink,
            { label: 'Code', wrap: true, cell: ({ code }) => <span className="mono">{code}</span> },
            { label: 'Keys start with', cell: ({ key_prefix }) => <span className="mono">{key_prefix}-</span> },
            { label: 'Plans', wrap: true, cell: ({ id }) => plansOf(id)?.join(', ') || null },
            { label: 'Created', cell: ({ created_at }) => <RelativeTime time={created_at} /> },
          ]}
          empty={
            search ? (
              <EmptyState title={`No product matches "${search}"`} />
            ) : (
              <EmptyState title="No products yet" action={create}>
                A product is an application that you license. Its plans set the number of seats.
              </EmptyState>
            )
          }
        />
      </Panel>
      {dialog === 'new' && (
        <ProductForm
          onClose={close}
          onDone={({ id }) => navigate({ to: '/products/$id', params: { id }, replace: true })}
        />
      )}
    </PageLayout>
  );
}
