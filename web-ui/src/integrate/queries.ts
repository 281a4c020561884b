import { queryOptions } from '@tanstack/react-query';
import { api, body } from '../api/client';

export const productFile = (id: string) =>
  queryOptions({
    queryKey: ['products', id, 'file'],
    queryFn: () => body(api.GET('/api/v1/products/{id}/file', { params: { path: { id } } })),
    refetchInterval: false,
  });

/** The product of a key, and whether it is a trial. */
export const checkKey = (license_key: string) => body(api.POST('/api/v1/licenses/check', { body: { license_key } }));
