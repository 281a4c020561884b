// Every route of the console.
import { createRootRoute, createRoute, createRouter, Link, lazyRouteComponent } from '@tanstack/react-router';
import { checkServed, reloadIfServed } from './api/client';
import { BASE_PATH } from './basePath';
import type {
  ActivityFilters,
  Bought,
  BuyChoice,
  CustomerFilters,
  LicenseFilters,
  PersonFilters,
  RefusalFilters,
  SearchFilter,
  UsageFilters,
} from './filters';
import { isReason } from './format/refusal';
import { RequireLogin } from './shell/RequireLogin';
import { ErrorMessage } from './ui/ErrorMessage';
import { rememberList } from './ui/listAddress';
import { PageLayout, Panel } from './ui/PageLayout';
import { EmptyState, Loading } from './ui/QueryResult';

// The router reads a text of digits as a number.
const text = (value: unknown) => (value == null || typeof value === 'object' ? '' : `${value}`) || undefined;

const root = createRootRoute({
  component: RequireLogin,
  validateSearch: (search: { dialog?: unknown }): { dialog?: string } => ({ dialog: text(search.dialog) }),
});

type Load = () => Promise<{ Page: React.ComponentType }>;

/** The router reloads if a page's script is missing, as after an upgrade. A node that is down must give another error. */
const page = (load: Load) =>
  lazyRouteComponent(() => load().catch((error) => checkServed().then(() => Promise.reject(error))), 'Page');

const at = <const Path extends string>(path: Path, load: Load) =>
  createRoute({ getParentRoute: () => root, path, component: page(load) });

/** A page whose filters are in its URL. Invalid filters are ignored. */
const listAt = <const Path extends string, Filters extends object>(
  path: Path,
  load: Load,
  readers: { [name in keyof Filters]-?: (value: unknown) => Filters[name] },
) =>
  createRoute({
    getParentRoute: () => root,
    path,
    component: page(load),
    validateSearch: (search: { [name in keyof Filters]?: unknown }): Filters => {
      const names = Object.keys(readers) as (keyof Filters)[];
      return Object.fromEntries(names.map((name) => [name, readers[name](search[name])])) as Filters;
    },
  });

const oneOf =
  <const Value,>(...values: Value[]) =>
  (value: unknown) =>
    values.find((known) => known === value);
const code = (value: unknown) => text(value)?.toLowerCase();
const order = oneOf('asc', 'desc');
const persons = {
  search: text,
  role: oneOf('owner', 'operator', 'support', 'auditor', 'member-admin', 'member'),
  sort: oneOf('name', 'email', 'created', 'signed_in'),
  order,
};

const routes = root.addChildren([
  at('/', () => import('./pages/Overview')),
  listAt<'/customers', CustomerFilters>('/customers', () => import('./pages/CustomerList'), {
    search: text,
    sort: oneOf('name', 'created', 'licenses', 'in_use'),
    order,
  }),
  at('/customers/$id', () => import('./pages/CustomerDetail')),
  listAt<'/licenses', LicenseFilters>('/licenses', () => import('./pages/LicenseList'), {
    search: text,
    status: oneOf('active', 'suspended', 'expired', 'revoked', 'not_started'),
    product: text,
    plan: text,
    ends: oneOf(30, 60, 90),
    sort: oneOf('customer', 'product', 'in_use', 'free', 'ends', 'created'),
    order,
  }),
  at('/sites', () => import('./pages/Sites')),
  at('/import', () => import('./pages/import/Import')),
  at('/batches', () => import('./pages/batches/Batches')),
  at('/licenses/$id', () => import('./pages/LicenseDetail')),
  listAt<'/seats', SearchFilter>('/seats', () => import('./pages/LiveSeats'), { search: text }),
  listAt<'/products', SearchFilter>('/products', () => import('./pages/ProductList'), { search: text }),
  at('/products/$id', () => import('./pages/ProductDetail')),
  at('/products/$id/integrate', () => import('./pages/Integrate')),
  listAt<'/sales', { state?: string }>('/sales', () => import('./pages/sales/Sales'), { state: text }),
  at('/sales/stripe', () => import('./pages/sales/Stripe')),
  listAt<'/buy', BuyChoice>('/buy', () => import('./pages/buy/Buy'), {
    product: code,
    plan: code,
    seats: (value) => (Number.isSafeInteger(value) && Number(value) > 0 ? Number(value) : undefined),
    interval: code,
    currency: code,
    code: text,
    order_number: text,
    license: text,
  }),
  listAt<'/buy/done', Bought>('/buy/done', () => import('./pages/buy/Done'), {
    session: text,
    license: text,
    mailed: oneOf(true),
    guest: oneOf(true),
  }),
  at('/sign-up', () => import('./pages/buy/SignUp')),
  listAt<'/usage', UsageFilters>('/usage', () => import('./pages/Usage'), { license: text, days: oneOf(1, 7, 30, 90) }),
  listAt<'/refusals', RefusalFilters>('/refusals', () => import('./pages/RefusalList'), {
    license: text,
    customer: text,
    reason: (value) => (isReason(value) ? value : undefined),
    days: oneOf(1, 7, 30),
  }),
  at('/refusals/$id', () => import('./pages/RefusalDetail')),
  at('/refused', () => import('./pages/RefusalExplained')),
  listAt<'/activity', ActivityFilters>('/activity', () => import('./pages/Activity'), {
    event: oneOf('granted', 'ended', 'changed', 'refused'),
    actor: text,
    about: text,
    from: text,
    to: text,
  }),
  listAt<'/people', PersonFilters>('/people', () => import('./pages/PersonList'), persons),
  at('/tokens', () => import('./pages/ApiTokenList')),
  at('/mail', () => import('./pages/Mail')),
  at('/webhooks', () => import('./pages/Webhooks')),
  at('/cluster', () => import('./pages/Cluster')),
  at('/settings', () => import('./pages/Settings')),
  at('/account', () => import('./pages/Account')),
  listAt<'/confirm-email', { return_to?: string }>('/confirm-email', () => import('./pages/ConfirmEmail'), {
    return_to: text,
  }),
  at('/portal', () => import('./pages/portal/LicenseList')),
  at('/portal/messages', () => import('./pages/portal/Messages')),
  at('/portal/billing', () => import('./pages/portal/Billing')),
  listAt<'/portal/licenses/$id', { meter?: string }>(
    '/portal/licenses/$id',
    () => import('./pages/portal/LicenseDetail'),
    { meter: text },
  ),
  listAt<'/portal/seats', SearchFilter>('/portal/seats', () => import('./pages/portal/LiveSeats'), { search: text }),
  listAt<'/portal/team', PersonFilters>('/portal/team', () => import('./pages/PersonList'), persons),
  at('/portal/help', () => import('./pages/portal/Help')),
  at('/allow', () => import('./pages/AuthorizeCli')),
  at('/reset-password', () => import('./pages/ResetPassword')),
  listAt<'/sign-in-link', { redeemed?: string }>('/sign-in-link', () => import('./pages/SignInLink'), {
    redeemed: text,
  }),
  at('/redeem', () => import('./pages/Redeem')),
  at('/setup', () => import('./pages/SetUp')),
]);

export const router = createRouter({
  routeTree: routes,
  basepath: BASE_PATH || '/',
  defaultPreload: 'intent',
  scrollRestoration: true,
  defaultPendingComponent: Loading,
  defaultErrorComponent: ({ error }) => (
    <PageLayout title="This page could not be loaded">
      <ErrorMessage error={error instanceof Error ? error : new Error(String(error))} again={reloadIfServed} />
    </PageLayout>
  ),
  defaultNotFoundComponent: () => (
    <PageLayout title="Page not found">
      <Panel>
        <EmptyState title="There is no page at this address" action={<Link to="/">Go to the start page</Link>}>
          The address may be mistyped, or from another version of usher.
        </EmptyState>
      </Panel>
    </PageLayout>
  ),
});

router.subscribe('onResolved', ({ toLocation }) =>
  rememberList(toLocation.pathname, { ...toLocation.search, dialog: undefined }),
);

declare module '@tanstack/react-router' {
  interface Register {
    router: typeof router;
  }
}
