import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import type { Plan } from '../api/queries';
import { usePermissions } from '../auth/login';
import { choosePrice, isPaid, priceText } from '../format/price';
import { seatNoun } from '../format/seats';
import { OFFER_KINDS } from './states';

/** Shows how a plan is sold. Operators can press it to change that. */
export function OfferButton({ plan, onClick }: { plan: Plan; onClick: () => void }) {
  const offers = useQuery(billing.offers).data?.items;
  const mayChange = usePermissions().sell;
  if (!offers) return null;
  const offer = offers.find(({ plan_id }) => plan_id === plan.id);
  const { name } = OFFER_KINDS[offer?.kind ?? 'not_for_sale'];
  const price = offer && isPaid(offer) && choosePrice(offer.prices, {});
  return (
    <div>
      {mayChange ? (
        <Button variant="default" size="compact-xs" aria-label={`Offer of ${plan.name}: ${name}`} onClick={onClick}>
          {name}
        </Button>
      ) : (
        name
      )}
      {price && (
        <div className="dim small">
          {priceText(price)}
          {offer.kind !== 'one_time' && !offer.whole_plan && ` for each ${seatNoun(plan)}`}
        </div>
      )}
    </div>
  );
}
