// Header, navigation and search around every page.

import {
  ActionIcon,
  AppShell,
  Box,
  Burger,
  Group,
  Text,
  useComputedColorScheme,
  useMantineColorScheme,
} from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { IconBook, IconMoon, IconSearch, IconSun } from '@tabler/icons-react';
import { useQuery } from '@tanstack/react-query';
import { CatchBoundary, Link, Outlet, useLocation, useNavigate } from '@tanstack/react-router';
import { lazy, Suspense, useCallback, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { reloadIfServed } from '../api/client';
import { queries } from '../api/queries';
import { useCluster } from '../api/useCluster';
import { type Account, useZoneAtSignIn } from '../auth/login';
import { BASE_PATH } from '../basePath';
import { clusterHealth, hasNoLeader, isImpaired } from '../format/cluster';
import { GrantWarning } from '../sites/GrantWarning';
import { Callout } from '../ui/Callout';
import { Status } from '../ui/Status';
import { supportLink, useBranding } from './branding';
import { Logo } from './Logo';
import { CONSOLE_PAGES, type NavigationItem, PORTAL_PAGES } from './navigation';
import { useFailedPayment } from './useFailedPayment';
import { usePages } from './usePages';
import { VendorLinks, VendorLogo } from './VendorBrand';

const AccountMenu = lazy(() => import('./AccountMenu').then((module) => ({ default: module.AccountMenu })));
const Toasts = lazy(() => import('../ui/Toasts').then((module) => ({ default: module.Toasts })));
const Search = lazy(() => import('./Search').then((module) => ({ default: module.Search })));

export function Shell({ account }: { account: Account }) {
  const portal = account.customer !== undefined;
  const places = usePages();
  const hasFailedPayment = useFailedPayment(account);
  const [open, { toggle, close }] = useDisclosure(false);
  const { pathname } = useLocation();
  const vendor = useQuery({ ...queries.branding, enabled: portal }).data?.name;
  const site = (portal && vendor) || 'usher';
  useEffect(() => {
    close();
    const all: readonly NavigationItem[] = portal ? PORTAL_PAGES : CONSOLE_PAGES;
    const place = all.findLast(({ to }) => (to === '/' ? pathname === '/' : pathname.startsWith(to)));
    document.title = place ? `${place.name} · ${site}` : site;
  }, [pathname, close, portal, site]);
  // The search is loaded when it is first opened.
  const [searching, setSearching] = useState<'never' | 'open' | 'closed'>('never');
  const search = useCallback(() => setSearching('open'), []);
  useKeys(places, portal ? null : search);
  const zone = useZoneAtSignIn();
  return (
    <AppShell
      header={{ height: 50 }}
      navbar={{ width: 208, breakpoint: 'sm', collapsed: { mobile: !open } }}
      padding={{ base: 'md', md: 'lg' }}
    >
      <a href="#main" className="skip">
        Skip to content
      </a>
      <AppShell.Header px="md" withBorder>
        <Group h="100%" gap="sm" wrap="nowrap">
          <Burger opened={open} onClick={toggle} hiddenFrom="sm" size="sm" aria-label="Navigation" />
          {portal ? (
            <Brand />
          ) : (
            <>
              <Link to="/" className="brand" aria-label="usher, overview">
                <Logo />
                <span>usher</span>
              </Link>
              <button type="button" className="search-hint" onClick={search}>
                <IconSearch size={14} aria-hidden />
                <span>Search</span>
                <kbd>Ctrl K</kbd>
              </button>
            </>
          )}
          <Group gap={4} ml="auto" wrap="nowrap">
            <SchemeToggle />
            <Suspense fallback={<span className="account-place" />}>
              <AccountMenu account={account} />
            </Suspense>
          </Group>
        </Group>
      </AppShell.Header>
      <AppShell.Navbar p="xs" withBorder>
        <AppShell.Section grow className="nav-scroll">
          <nav aria-label="Main">
            {places.map(({ to, name, icon: Icon, group }, place) => (
              <div key={to}>
                {group && group !== places[place - 1]?.group && <div className="nav-group">{group}</div>}
                <Link
                  to={to}
                  className="nav"
                  activeOptions={{
                    exact: to === '/' || (to === '/portal' && !pathname.startsWith('/portal/licenses')),
                  }}
                >
                  <Icon size={17} stroke={1.7} aria-hidden />
                  {name}
                  {to === '/portal/billing' && hasFailedPayment && <Status tone="bad">unpaid</Status>}
                </Link>
              </div>
            ))}
          </nav>
        </AppShell.Section>
        {!portal && (
          <a className="nav" href={`${BASE_PATH}/docs/`} target="_blank" rel="noreferrer">
            <IconBook size={17} stroke={1.7} aria-hidden />
            Documentation
          </a>
        )}
        <AppShell.Section px="xs" py={6}>
          {portal ? <Support /> : <Health />}
        </AppShell.Section>
      </AppShell.Navbar>
      <AppShell.Main id="main" tabIndex={-1}>
        {!portal && !['/', '/cluster'].includes(pathname) && <ClusterWarning />}
        {!portal && !['/', '/cluster', '/sites'].includes(pathname) && <GrantWarning />}
        {!portal && <OtherNodes path={pathname} />}
        <Outlet key={zone} />
      </AppShell.Main>
      <Suspense>
        <Toasts />
      </Suspense>
      {searching !== 'never' && (
        <CatchBoundary getResetKey={() => searching} errorComponent={() => null} onCatch={reloadIfServed}>
          <Suspense>
            <Search open={searching === 'open'} onClose={() => setSearching('closed')} />
          </Suspense>
        </CatchBoundary>
      )}
    </AppShell>
  );
}

/** The vendor's name and logo, shown to customers. */
function Brand() {
  const { name } = useBranding();
  return (
    <Link to="/portal" className="brand" aria-label={`${name}, my licenses`}>
      <VendorLogo />
    </Link>
  );
}

function Support() {
  const { support } = useBranding();
  return (
    <Text size="xs" c="dimmed" component="div">
      {support && (
        <>
          Help:{' '}
          <Text component="a" href={supportLink(support)} inherit c="dimmed" td="underline">
            {support}
          </Text>
        </>
      )}
      <VendorLinks />
    </Text>
  );
}

function Health() {
  const { data, isSilent } = useCluster();
  const health = isSilent ? { tone: 'bad' as const, sentence: 'No response' } : data && clusterHealth(data);
  return (
    <Text size="xs" c="dimmed" component="div">
      {health && <Status tone={health.tone}>{health.sentence}</Status>}
      {data && <div className="version">usher {data.version}</div>}
    </Text>
  );
}

/** Offers the same page on the other nodes when this one stops responding. */
function OtherNodes({ path }: { path: string }) {
  const { last: data, isSilent } = useCluster();
  const own = data?.nodes.find(({ id }) => id === data.node);
  const others = data?.nodes.filter(({ api_url, role }) => role !== 'admitted' && api_url !== own?.api_url) ?? [];
  if (!isSilent || others.length === 0) return null;
  return (
    <Box mb="md">
      <Callout tone="warn" title={`${own?.name ?? 'This node'} does not respond`}>
        <div className="row">
          Open this page on another node:
          {others.map(({ id, name, api_url }) => (
            <a key={id} href={api_url.replace(/\/$/, '') + path}>
              {name}
            </a>
          ))}
        </div>
      </Callout>
    </Box>
  );
}

/** Pages start with an outage. On phones, where the navigation is hidden, they start with any fault of the cluster. */
function ClusterWarning() {
  const { data } = useCluster();
  if (!data || !isImpaired(data)) return null;
  const { tone, sentence, more } = clusterHealth(data);
  return (
    <Box hiddenFrom={hasNoLeader(data) ? undefined : 'sm'} mb="md">
      <Callout tone={tone === 'bad' ? 'bad' : 'warn'} title={sentence} alert>
        <div>
          {more} <Link to="/cluster">Show nodes</Link>
        </div>
      </Callout>
    </Box>
  );
}

function SchemeToggle() {
  const { setColorScheme } = useMantineColorScheme();
  const now = useComputedColorScheme('light');
  const next = now === 'dark' ? 'light' : 'dark';
  return (
    <ActionIcon
      variant="subtle"
      color="gray"
      size="lg"
      onClick={() => setColorScheme(next)}
      aria-label={`Use the ${next} colours`}
    >
      {now === 'dark' ? <IconSun size={17} stroke={1.7} /> : <IconMoon size={17} stroke={1.7} />}
    </ActionIcon>
  );
}

/** Keyboard shortcuts: `/` and Ctrl K open the search, `g` and a letter opens a page. */
function useKeys(places: readonly NavigationItem[], search: (() => void) | null) {
  const navigate = useNavigate();
  // The deadline for the letter after `g`. It uses event timestamps, because a busy page handles events late.
  const letterUntil = useRef(0);
  // The keys must work as soon as the page is visible.
  useLayoutEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      if (search && (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'k') {
        event.preventDefault();
        return search();
      }
      const target = event.target as HTMLElement;
      const writing = target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName);
      if (writing || event.ctrlKey || event.metaKey || event.altKey) return;
      if (search && event.key === '/') {
        event.preventDefault();
        search();
      } else if (event.key === 'g') {
        letterUntil.current = event.timeStamp + 1200;
      } else if (event.timeStamp < letterUntil.current) {
        letterUntil.current = 0;
        const place = places.find(({ key }) => key === event.key);
        if (place) void navigate({ to: place.to });
      }
    };
    document.addEventListener('keydown', pressed);
    return () => document.removeEventListener('keydown', pressed);
  }, [navigate, places, search]);
}
