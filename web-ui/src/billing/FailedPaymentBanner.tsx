// Warns a customer's users that a license will end unless it is paid.
import { Link } from '@tanstack/react-router';
import type { License } from '../api/queries';
import { usePermissions } from '../auth/login';
import { worksText } from '../format/license';
import { Callout } from '../ui/Callout';

export function FailedPaymentBanner({ license }: { license: License }) {
  const mayPay = usePermissions().pay;
  const { billing, product, plan, fell_back } = license;
  if (billing?.state !== 'payment_failed') return null;
  return (
    <Callout tone="bad" title={`The payment for ${product.name} ${(fell_back?.from ?? plan).name} failed`}>
      <div>
        {worksText(license)}{' '}
        {mayPay ? <Link to="/portal/billing">Update your card or pay the invoice</Link> : 'A team admin can pay.'}
      </div>
    </Callout>
  );
}
