// How a customer's people start using a license.
import { queryOptions } from '@tanstack/react-query';
import { api, body, type Schemas } from './client';

export type Activation = Schemas['LicenseActivation'];

export const activationOf = (id: string) =>
  queryOptions({
    queryKey: ['activation', id],
    queryFn: () => body(api.GET('/api/v1/licenses/{id}/activation', { params: { path: { id } } })),
  });
