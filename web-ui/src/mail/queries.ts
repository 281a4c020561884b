// The calls of the mail pages.
import { queryOptions } from '@tanstack/react-query';
import { api, body, type Schemas } from '../api/client';
import { pages } from '../api/queries';

export const settings = queryOptions({
  queryKey: ['mail', 'settings'],
  queryFn: () => body(api.GET('/api/v1/mail/settings')),
  refetchInterval: ({ state }) => (state.data?.health?.state === 'testing' ? 500 : 15_000),
});

export const templates = queryOptions({
  queryKey: ['mail', 'templates'],
  queryFn: () => body(api.GET('/api/v1/mail/templates')),
});

export const mails = (state?: Schemas['MailState']) =>
  pages(['mails', state], (cursor) =>
    body(api.GET('/api/v1/mails', { params: { query: { cursor, state, limit: 20 } } })),
  );
