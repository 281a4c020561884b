// Shows a customer that a license has fallen back to the free plan, and the way back.
import type { License } from '../api/queries';
import { usePermissions } from '../auth/login';
import { followsStripe } from '../format/billing';
import { dateText } from '../format/time';
import { Callout } from '../ui/Callout';
import { BuyMoreButton } from './BuyMoreButton';

export function FreePlanNotice({ license }: { license: License }) {
  const mayPay = usePermissions().pay;
  const { fell_back, status, product, plan } = license;
  if (!fell_back || status !== 'active') return null;
  const way = followsStripe(license) ? `pay the open invoice to get ${fell_back.from.name} back` : 'upgrade';
  return (
    <Callout title={`You are now on ${plan.name}`}>
      <div>
        {product.name} {fell_back.from.name} ended on {dateText(fell_back.at)}. {mayPay ? 'You' : 'A team admin'} can{' '}
        {way}. Your key stays the same.
      </div>
      {mayPay && (
        <div>
          <BuyMoreButton license={license} />
        </div>
      )}
    </Callout>
  );
}
