// Decides which pages are relevant to the signed-in account.
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';
import { billing } from '../api/billing';
import { queries } from '../api/queries';
import { useAccount } from '../auth/login';
import { hasSessions } from '../format/kinds';
import { CONSOLE_PAGES, type NavigationItem, PORTAL_PAGES } from './navigation';

/** For staff: false if there are plans, and all of them count computers. */
export function useSellsSessions(): boolean {
  const enabled = useAccount()?.customer === undefined;
  const plans = useQuery({ ...queries.allPlans, enabled, staleTime: 10_000 }).data?.items ?? [];
  return plans.length === 0 || plans.some(hasSessions);
}

/** Summarises the signed-in customer's licenses. A private buyer has no team, and has only licenses for computers. */
export function useHoldings() {
  const { customer, role } = useAccount() ?? {};
  const licenses = useQuery({ ...queries.allLicenses, enabled: customer !== undefined });
  const all = (customer && licenses.data?.items) || [];
  const mayBePrivate = role === 'member-admin' && all.length > 0 && !all.some(hasSessions);
  const team = useInfiniteQuery({ ...queries.persons(), enabled: mayBePrivate });
  return {
    licenses: all,
    // A failed query is loading again whenever a component mounts, which would unmount that component.
    isKnown: [licenses, team].every(({ isFetched, isLoading }) => isFetched || !isLoading),
    isPrivate: mayBePrivate && team.data?.pages[0]?.items.length === 1,
  };
}

export function usePages(): readonly NavigationItem[] {
  const { customer, role } = useAccount() ?? {};
  const isAdmin = role === 'member-admin';
  const offers = useQuery({ ...billing.offers, enabled: isAdmin }).data?.items.length;
  const bought = useQuery({ ...billing.allSubscriptions, enabled: isAdmin && offers === 0 }).data?.items.length;
  const orders = useInfiniteQuery({ ...billing.payments(), enabled: isAdmin }).data?.pages[0]?.items ?? [];
  const { licenses, isKnown, isPrivate } = useHoldings();
  // A private buyer finds the other orders on the page of their license.
  const hasOtherOrders = isKnown && orders.some(({ license_id }) => !licenses.some(({ id }) => id === license_id));
  const isTeam = isKnown && !isPrivate;
  const isShown: { [to in NavigationItem['to']]?: boolean } = {
    '/seats': useSellsSessions(),
    '/portal/seats': licenses.some(hasSessions),
    '/portal/billing':
      isAdmin &&
      (hasOtherOrders ||
        (Boolean(offers || bought || orders.length) && (isTeam || licenses.some(({ billing }) => billing)))),
    '/portal/messages': isTeam && isAdmin,
  };
  const all: readonly NavigationItem[] = customer === undefined ? CONSOLE_PAGES : PORTAL_PAGES;
  const hidden = all.flatMap(({ to }) => (isShown[to] === false ? to : [])).join();
  return useMemo(() => all.filter(({ to }) => !hidden.split(',').includes(to)), [all, hidden]);
}
