import { Button, Select } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import { api, body, type Schemas } from '../api/client';
import { type License, queries } from '../api/queries';
import { usePermissions } from '../auth/login';
import type { LicenseFilters } from '../filters';
import { addressesIn } from '../format/addresses';
import { licenseName, replacedKeyIn } from '../format/license';
import { keyHint } from '../format/pasted';
import { quantity } from '../format/refusal';
import { BulkActions } from '../forms/BulkActions';
import { LicenseKeyDialog } from '../forms/LicenseKeyDialog';
import { NewLicenseForm } from '../forms/NewLicenseForm';
import { Callout } from '../ui/Callout';
import { ExportButton } from '../ui/ExportButton';
import { ImportButton } from '../ui/ImportButton';
import { licenseColumns, licenseExport } from '../ui/licenseColumns';
import { MeterPeriodsExport } from '../ui/MeterPeriodsExport';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { SearchBox } from '../ui/SearchBox';
import { PagedTable, SortSelect } from '../ui/Table';
import { useDialog } from '../ui/useDialog';
import { useSelection } from '../ui/useSelection';

const STATUSES: Schemas['Status'][] = ['active', 'suspended', 'expired', 'revoked', 'not_started'];
const ENDS = [30, 60, 90] as const;
const DAY_MS = 86_400_000;

/** Converts the filters in the URL to the API's filter. */
function useLicenseFilter({
  search,
  status,
  product,
  plan,
  ends,
  sort = ends ? 'ends' : 'customer',
  order = 'asc',
}: LicenseFilters) {
  const [email] = search && !search.includes(' ') ? addressesIn(search) : [];
  const ends_by = useMemo(() => ends && new Date(Date.now() + ends * DAY_MS).toISOString(), [ends]);
  return {
    search: email ?? (search && keyHint(search)) ?? search,
    product,
    plan,
    sort,
    order,
    ...(ends ? { status: 'active' as const, ends_by } : { status }),
  };
}

export function Page() {
  const filters = useSearch({ from: '/licenses' });
  const { search, status, product, plan, ends } = filters;
  const navigate = useNavigate();
  const go = (change: LicenseFilters) =>
    navigate({ to: '/licenses', search: { ...filters, ...change }, replace: true });
  const { dialog, open, close } = useDialog<'new'>();
  const [key, setKey] = useState<string | null>(null);
  const filter = useLicenseFilter(filters);
  const { sort, order } = filter;
  const query = useInfiniteQuery({ ...queries.licenses(filter), refetchInterval: 10_000 });
  const plans = useQuery(queries.allPlans).data?.items ?? [];
  const products = useQuery(queries.allProducts).data?.items ?? [];
  const isSite = Boolean(useQuery(queries.cluster).data?.site);
  const total = query.data?.pages[0]?.total;
  const replaced = query.data?.pages[0]?.items.map((item) => replacedKeyIn(filter.search ?? '', item)).find(Boolean);
  const mayChange = usePermissions().sell;
  const selection = useSelection<License>(({ id }) => id, licenseName);
  const create = mayChange && <Button onClick={() => open('new')}>New license</Button>;
  const sorting = {
    sort,
    order,
    onSort: (sort: Schemas['LicenseSort'], order: Schemas['Order']) => go({ sort, order }),
  };
  return (
    <PageLayout
      title="Licenses"
      about={total == null ? 'Seats of a plan, for a customer, until a date' : quantity(total, 'license')}
      actions={
        <>
          <ExportButton
            name="licenses"
            read={(cursor) =>
              body(api.GET('/api/v1/licenses', { params: { query: { ...filter, limit: 200, cursor } } }))
            }
            columns={licenseExport}
          />
          {plans.some(({ meters }) => meters) && <MeterPeriodsExport />}
          {!isSite && (
            <Button variant="default" component={Link} to="/batches">
              Batches
            </Button>
          )}
          <ImportButton />
          {create}
        </>
      }
    >
      <Panel
        flush
        actions={
          <>
            <SearchBox
              label="Customer, e-mail or key"
              keyAs="id"
              value={search}
              onChange={(search) => go({ search })}
            />
            <Select
              size="xs"
              w={130}
              clearable
              placeholder="Any status"
              aria-label="Status"
              data={STATUSES.map((status) => ({ value: status, label: status.replace('_', ' ') }))}
              value={ends ? 'active' : (status ?? null)}
              onChange={(value) => go({ status: (value as Schemas['Status'] | null) ?? undefined, ends: undefined })}
            />
            <Select
              size="xs"
              w={150}
              clearable
              placeholder="Any product"
              aria-label="Product"
              data={products.map(({ id, name }) => ({ value: id, label: name }))}
              value={products.find(({ id, code }) => id === product || code === product)?.id ?? null}
              onChange={(product) => go({ product: product ?? undefined, plan: undefined })}
            />
            <Select
              size="xs"
              w={150}
              clearable
              placeholder="Any plan"
              aria-label="Plan"
              data={products
                .filter(({ id, code }) => !product || id === product || code === product)
                .flatMap((of) =>
                  plans
                    .filter((plan) => plan.product === of.id)
                    .map(({ id, name }) => ({ value: id, label: `${of.name} ${name}` })),
                )}
              value={plan ?? null}
              onChange={(plan) => go({ plan: plan ?? undefined })}
            />
            <Select
              size="xs"
              w={150}
              clearable
              placeholder="Any end date"
              aria-label="End date"
              data={ENDS.map((days) => ({ value: `${days}`, label: `ends in ${days} days` }))}
              value={ends ? `${ends}` : null}
              onChange={(value) => go({ ends: ENDS.find((days) => `${days}` === value), status: undefined })}
            />
            <SortSelect columns={licenseColumns} sorting={sorting} />
          </>
        }
      >
        {mayChange && <BulkActions selection={selection} />}
        {replaced && <Callout>{replaced}</Callout>}
        <PagedTable
          label="Licenses"
          query={query}
          columns={licenseColumns}
          sorting={sorting}
          selection={mayChange ? selection : undefined}
          empty={
            search || status || product || plan || ends ? (
              <EmptyState
                title="No license found"
                action={
                  <Button variant="default" onClick={() => navigate({ to: '/licenses', search: {}, replace: true })}>
                    Show all
                  </Button>
                }
              />
            ) : (
              <EmptyState title="No licenses yet" action={create}>
                A license needs a customer and a plan.
              </EmptyState>
            )
          }
        />
      </Panel>
      {dialog === 'new' && <NewLicenseForm onClose={close} onDone={({ license_key }) => setKey(license_key)} />}
      <LicenseKeyDialog license={key} onClose={() => setKey(null)} />
    </PageLayout>
  );
}
