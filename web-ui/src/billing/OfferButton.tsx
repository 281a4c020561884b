import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import type { Plan } from '../api/queries';
import { usePermissions } from '../auth/login';
import { OFFER_KINDS } from './states';

/** Shows how a plan is sold. Operators can press it to change that. */
export function OfferButton({ plan, onClick }: { plan: Plan; onClick: () => void }) {
  const offers = useQuery(billing.offers).data?.items;
  const mayChange = usePermissions().sell;
  if (!offers) return null;
  const { name } = OFFER_KINDS[offers.find(({ plan_id }) => plan_id === plan.id)?.kind ?? 'not_for_sale'];
  if (!mayChange) return name;
  return (
    <Button variant="default" size="compact-xs" aria-label={`Offer of ${plan.name}: ${name}`} onClick={onClick}>
      {name}
    </Button>
  );
}
