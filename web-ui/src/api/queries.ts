// The queries of all pages. Lists that are needed as a whole are read page by page, up to a limit.
import { infiniteQueryOptions, keepPreviousData, queryOptions } from '@tanstack/react-query';
import { api, body, type Schemas } from './client';

export const PAGE_SIZE = 50;
const PAGE_SIZE_MAX = 200;
const ITEMS_MAX = 2000;

export type License = Schemas['License'];
export type Assignment = Schemas['Assignment'];
export type Loan = Schemas['Loan'];
export type Session = Schemas['Session'];
export type Plan = Schemas['Plan'];
export type Product = Schemas['Product'];
export type Customer = Schemas['Customer'];
export type Token = Schemas['Token'];
export type Record = Schemas['Record'];
export type UsageHour = Schemas['UsageHour'];
export type Cluster = Schemas['ClusterView'];
export type NodeFacts = Schemas['NodeFacts'];
export type Person = Schemas['Person'];
export type Branding = Schemas['Branding'];
export type Retention = Schemas['Retention'];
export type Provider = Schemas['IdentityProvider'];
export type Summary = Schemas['Summary'];
export type Order = Schemas['Order'];

/** A sort key and its order. */
interface Sorted<Key extends string> {
  sort: Key;
  order: Order;
}

export interface Page<T> {
  items: T[];
  next_cursor?: string | null;
  total?: number | null;
}

/** All items of a list, or the first ones if it exceeds the limit. */
export interface AllItems<T> {
  items: T[];
  complete: boolean;
}

export async function readAll<T>(read: (cursor?: string) => Promise<Page<T>>, most = ITEMS_MAX): Promise<AllItems<T>> {
  const items: T[] = [];
  let cursor: string | undefined;
  do {
    const page = await read(cursor);
    items.push(...page.items);
    cursor = page.next_cursor ?? undefined;
  } while (cursor && items.length < most);
  return { items, complete: !cursor };
}

export function pages<T>(key: unknown[], read: (cursor?: string) => Promise<Page<T>>) {
  return infiniteQueryOptions({
    queryKey: key,
    queryFn: ({ pageParam }) => read(pageParam),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next_cursor ?? undefined,
    placeholderData: keepPreviousData,
  });
}

const nonEmpty = (text?: string) => text || undefined;

export const queries = {
  signInLinks: queryOptions({ queryKey: ['sign-in-link'], queryFn: () => body(api.GET('/api/v1/sign-in/link')) }),
  cluster: queryOptions({
    queryKey: ['cluster'],
    queryFn: () => body(api.GET('/api/v1/cluster')),
    refetchInterval: 3000,
  }),
  backups: queryOptions({
    queryKey: ['cluster', 'backups'],
    queryFn: () => body(api.GET('/api/v1/cluster/backups')),
    refetchInterval: 3000,
  }),
  limits: queryOptions({
    queryKey: ['cluster', 'limits'],
    queryFn: () => body(api.GET('/api/v1/cluster/limits')),
    refetchInterval: 10_000,
  }),
  serviceLevels: queryOptions({
    queryKey: ['cluster', 'service-levels'],
    queryFn: () => body(api.GET('/api/v1/cluster/service-levels')),
    refetchInterval: 10_000,
  }),
  upgrade: queryOptions({
    queryKey: ['cluster', 'upgrade'],
    queryFn: () => body(api.GET('/api/v1/cluster/upgrade')),
    refetchInterval: 3000,
  }),
  node: (id: number) =>
    queryOptions({
      queryKey: ['cluster', 'node', id],
      queryFn: () => body(api.GET('/api/v1/cluster/nodes/{id}', { params: { path: { id } } })),
      refetchInterval: 5000,
    }),
  summary: queryOptions({
    queryKey: ['summary'],
    queryFn: () => body(api.GET('/api/v1/summary')),
    refetchInterval: 5000,
  }),
  branding: queryOptions({
    queryKey: ['branding'],
    queryFn: () => body(api.GET('/api/v1/branding')),
    staleTime: 60_000,
  }),
  retention: queryOptions({
    queryKey: ['retention'],
    queryFn: () => body(api.GET('/api/v1/retention')),
  }),
  persons: (
    filter: { search?: string; role?: Schemas['RoleName']; customer?: string } = {},
    sorted: Sorted<Schemas['PersonSort']> = { sort: 'name', order: 'asc' },
  ) =>
    pages(['people', { ...filter, ...sorted }], (cursor) =>
      body(
        api.GET('/api/v1/people', {
          params: { query: { limit: PAGE_SIZE, cursor, ...filter, search: nonEmpty(filter.search), ...sorted } },
        }),
      ),
    ),
  person: (id: string) =>
    queryOptions({
      queryKey: ['people', id],
      queryFn: () => body(api.GET('/api/v1/people/{id}', { params: { path: { id } } })),
      staleTime: 60_000,
      retry: false,
    }),
  /** All people, to show who is affected by a change. */
  allPersons: queryOptions({
    queryKey: ['people', 'all'],
    queryFn: () =>
      readAll((cursor) => body(api.GET('/api/v1/people', { params: { query: { limit: PAGE_SIZE_MAX, cursor } } }))),
  }),
  providers: queryOptions({
    queryKey: ['identity-providers'],
    queryFn: () =>
      readAll((cursor) =>
        body(api.GET('/api/v1/identity-providers', { params: { query: { limit: PAGE_SIZE_MAX, cursor } } })),
      ),
  }),
  logins: queryOptions({ queryKey: ['logins'], queryFn: () => body(api.GET('/api/v1/logins')) }),
  joinTokens: queryOptions({
    queryKey: ['join-tokens'],
    queryFn: () =>
      readAll((cursor) => body(api.GET('/api/v1/cluster/join-tokens', { params: { query: { limit: 200, cursor } } }))),
  }),

  products: (search = '') =>
    pages(['products', { search }], (cursor) =>
      body(api.GET('/api/v1/products', { params: { query: { limit: PAGE_SIZE, cursor, search: nonEmpty(search) } } })),
    ),
  allProducts: queryOptions({
    queryKey: ['products', 'all'],
    queryFn: () =>
      readAll((cursor) => body(api.GET('/api/v1/products', { params: { query: { limit: PAGE_SIZE_MAX, cursor } } }))),
  }),
  product: (id: string) =>
    queryOptions({
      queryKey: ['products', id],
      queryFn: () => body(api.GET('/api/v1/products/{id}', { params: { path: { id } } })),
    }),
  allPlans: queryOptions({
    queryKey: ['plans', 'all'],
    queryFn: () =>
      readAll((cursor) => body(api.GET('/api/v1/plans', { params: { query: { limit: PAGE_SIZE_MAX, cursor } } }))),
  }),

  customers: (
    search = '',
    sorted: Sorted<Schemas['CustomerSort']> = { sort: 'name', order: 'asc' },
    limit = PAGE_SIZE,
  ) =>
    pages(['customers', { search, ...sorted }], (cursor) =>
      body(api.GET('/api/v1/customers', { params: { query: { limit, cursor, search: nonEmpty(search), ...sorted } } })),
    ),
  customer: (id: string) =>
    queryOptions({
      queryKey: ['customers', id],
      queryFn: () => body(api.GET('/api/v1/customers/{id}', { params: { path: { id } } })),
    }),

  /** The customer with this contact address, if there is one. */
  customerByEmail: (email: string) =>
    queryOptions({
      queryKey: ['customers', 'by email', email],
      queryFn: async () => {
        const query = { search: email, limit: 10 };
        const { items } = await body(api.GET('/api/v1/customers', { params: { query } }));
        return items.find((customer) => customer.email?.toLowerCase() === email) ?? null;
      },
    }),

  licenses: (filter: {
    search?: string;
    status?: Schemas['Status'];
    customer?: string;
    plan?: string;
    ends_by?: string;
    product?: string;
    sort?: Schemas['LicenseSort'];
    order?: Order;
  }) =>
    pages(['licenses', filter], (cursor) =>
      body(
        api.GET('/api/v1/licenses', {
          params: { query: { limit: PAGE_SIZE, cursor, ...filter, search: nonEmpty(filter.search) } },
        }),
      ),
    ),
  allLicenses: queryOptions({
    queryKey: ['licenses', 'all'],
    queryFn: () =>
      readAll((cursor) => body(api.GET('/api/v1/licenses', { params: { query: { limit: PAGE_SIZE_MAX, cursor } } }))),
    staleTime: 10_000,
  }),
  license: (id: string) =>
    queryOptions({
      queryKey: ['licenses', id],
      queryFn: () => body(api.GET('/api/v1/licenses/{id}', { params: { path: { id } } })),
    }),
  assignments: (id: string, search = '') =>
    pages(['assignments', id, search], (cursor) =>
      body(
        api.GET('/api/v1/licenses/{id}/assignments', {
          params: { path: { id }, query: { limit: PAGE_SIZE_MAX, cursor, search: nonEmpty(search), sort: 'email' } },
        }),
      ),
    ),
  loans: (id: string) =>
    pages(['loans', id], (cursor) =>
      body(api.GET('/api/v1/licenses/{id}/loans', { params: { path: { id }, query: { limit: PAGE_SIZE, cursor } } })),
    ),
  ghosts: (id: string) =>
    pages(['ghosts', id], (cursor) =>
      body(api.GET('/api/v1/licenses/{id}/ghosts', { params: { path: { id }, query: { limit: PAGE_SIZE, cursor } } })),
    ),
  usage: (id: string, hours: number) =>
    queryOptions({
      queryKey: ['usage', id, hours],
      queryFn: () => {
        const from = new Date(Date.now() - (hours - 1) * 3_600_000).toISOString();
        return readAll((cursor) =>
          body(
            api.GET('/api/v1/licenses/{id}/usage', {
              params: { path: { id }, query: { limit: PAGE_SIZE_MAX, cursor, from } },
            }),
          ),
        );
      },
      placeholderData: keepPreviousData,
      refetchInterval: 30_000,
    }),

  sessions: (filter: SessionFilter & Partial<Sorted<Schemas['SessionSort']>>, limit = PAGE_SIZE_MAX) =>
    pages(['sessions', filter], (cursor) =>
      body(
        api.GET('/api/v1/sessions', {
          params: { query: { limit, cursor, ...filter, search: nonEmpty(filter.search) } },
        }),
      ),
    ),

  token: (id: string) =>
    queryOptions({
      queryKey: ['tokens', id],
      queryFn: () => body(api.GET('/api/v1/tokens/{id}', { params: { path: { id } } })),
      staleTime: 60_000,
      retry: false,
    }),
  stoppingTokens: (stops_with: string, new_role?: Schemas['RoleName']) =>
    queryOptions({
      queryKey: ['tokens', { stops_with, new_role }],
      queryFn: () =>
        readAll((cursor) =>
          body(api.GET('/api/v1/tokens', { params: { query: { limit: 200, cursor, stops_with, new_role } } })),
        ),
      staleTime: 0,
    }),
  tokens: pages(['tokens'], (cursor) =>
    body(api.GET('/api/v1/tokens', { params: { query: { limit: PAGE_SIZE, cursor } } })),
  ),

  audit: (filter: AuditFilter) =>
    infiniteQueryOptions({
      queryKey: ['audit', filter],
      queryFn: ({ pageParam }) => readNewestRecords(filter, PAGE_SIZE, pageParam),
      initialPageParam: undefined as number | undefined,
      getNextPageParam: (page) => page.next_before ?? undefined,
      placeholderData: keepPreviousData,
    }),
  /** The newest matching records. */
  latestRecords: (filter: AuditFilter, count: number) =>
    queryOptions({
      queryKey: ['audit', 'latest', filter, count],
      queryFn: () => readNewestRecords(filter, count),
      refetchInterval: 5000,
    }),
};

export interface SessionFilter {
  license?: string;
  customer?: string;
  product?: string;
  search?: string;
}

export interface AuditFilter {
  event?: Schemas['EventKind'];
  command?: string;
  actor?: string;
  about?: string;
  from?: string;
  to?: string;
}

/** Reads audit records, newest first. The filter `changed` leaves out sign-ins, which readers do not see as changes. */
export function readNewestRecords(filter: AuditFilter, limit: number, before?: number) {
  const sign_ins = filter.event === 'changed' && !filter.command ? false : undefined;
  const query = { ...filter, sign_ins, limit, before, order: 'desc' as const };
  return body(api.GET('/api/v1/audit', { params: { query } }));
}
