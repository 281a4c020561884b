// The queries about the units, the queue and the rules of a license.
import { queryOptions } from '@tanstack/react-query';
import { api, body, type Schemas } from './client';

export type UnitLevel = Schemas['UnitLevel'];
export type Ticket = Schemas['QueuedTicket'];
export type Holder = Schemas['QueueHolder'];
export type Rules = Schemas['LicenseRules'];
export type Rule = Schemas['Rule'];
export type RuleGroup = Schemas['RuleGroup'];
export type RuleMatch = Schemas['RuleMatch'];

/** How many tickets and holders a page shows. */
const SHOWN = 50;

export const sharing = {
  units: (id: string) =>
    queryOptions({
      queryKey: ['units', id],
      queryFn: () => body(api.GET('/api/v1/licenses/{id}/units', { params: { path: { id } } })),
      refetchInterval: 3000,
    }),
  queue: (id: string) =>
    queryOptions({
      queryKey: ['queue', id],
      queryFn: () =>
        body(api.GET('/api/v1/licenses/{id}/queue', { params: { path: { id }, query: { limit: SHOWN } } })),
      refetchInterval: 3000,
    }),
  rules: (id: string) =>
    queryOptions({
      queryKey: ['rules', id],
      queryFn: () => body(api.GET('/api/v1/licenses/{id}/rules', { params: { path: { id } } })),
    }),
  test: (id: string, request: Schemas['RuleTestRequest'], version?: number) =>
    queryOptions({
      queryKey: ['rule-test', id, version, request],
      queryFn: () => body(api.POST('/api/v1/licenses/{id}/rules/test', { params: { path: { id } }, body: request })),
    }),
};
