// A site's own grant, and a vendor's sites.
import { queryOptions, useQuery } from '@tanstack/react-query';
import { api, body, type Schemas } from './client';
import { queries, readAll } from './queries';

export type InstalledGrant = Schemas['InstalledGrant'];
export type Site = Schemas['Site'];

export const grantQuery = queryOptions({
  queryKey: ['grant'],
  queryFn: () => body(api.GET('/api/v1/grant')),
  refetchInterval: 30_000,
});

export const sitesQuery = queryOptions({
  queryKey: ['sites'],
  queryFn: () => readAll((cursor) => body(api.GET('/api/v1/sites', { params: { query: { limit: 200, cursor } } }))),
});

/** Whether this cluster is a site. Only staff may ask. */
export const useIsSite = (enabled = true) =>
  useQuery({ ...queries.cluster, enabled, select: ({ site }) => site }).data === true;
