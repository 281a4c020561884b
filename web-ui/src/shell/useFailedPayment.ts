import { useQuery } from '@tanstack/react-query';
import { api, body } from '../api/client';
import type { Account } from '../auth/login';

/** Whether a team admin has a license whose payment failed. */
export function useFailedPayment({ role }: Account): boolean {
  const failed = useQuery({
    queryKey: ['licenses', 'payment failed'],
    queryFn: () => body(api.GET('/api/v1/licenses', { params: { query: { billing: 'payment_failed', limit: 1 } } })),
    enabled: role === 'member-admin',
    refetchInterval: 30_000,
  });
  return Boolean(failed.data?.items.length);
}
