// A site's own grant, and a vendor's sites.
import { queryOptions } from '@tanstack/react-query';
import { api, body, type Schemas } from './client';
import { readAll } from './queries';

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
