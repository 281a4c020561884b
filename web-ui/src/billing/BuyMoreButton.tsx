// The button that takes a team admin to more seats or a renewal. Its target depends on how the license is sold.

import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { activationOf } from '../api/activation';
import { billing } from '../api/billing';
import type { License } from '../api/queries';
import { isPaid } from '../format/price';
import { seatNoun } from '../format/seats';
import { supportLink, useBranding } from '../shell/branding';

export function BuyMoreButton({ license }: { license: License }) {
  const { id, product, status, fell_back } = license;
  const { name, support } = useBranding();
  const sold = useQuery(billing.ofLicense(id)).data;
  const offers = useQuery(billing.offers).data?.items;
  const activation = useQuery(activationOf(id)).data;
  if (!sold || !offers || !activation || (status !== 'active' && status !== 'expired')) return null;
  const hasEnded = status === 'expired' || license.overdue;
  const label = fell_back ? 'Upgrade' : hasEnded ? 'Renew' : `Add ${seatNoun(license)}s`;
  const to = (to: string, search: object, text = label) => (
    <Button variant="filled" size="sm" renderRoot={(props) => <Link to={to} search={search} {...props} />}>
      {text}
    </Button>
  );
  const change = sold.subscription?.price?.whole_plan ? 'Change plan' : label;
  if (sold.can_change && status === 'active' && !fell_back)
    return to('/portal/billing', { dialog: `seats:${id}` }, change);
  if (sold.can_add_seats && !fell_back) return to(`/portal/licenses/${id}`, { dialog: `more:${id}` });
  if (sold.subscription && !sold.can_buy) return to('/portal/billing', {}, 'Open Billing');
  const isForSale =
    sold.can_buy &&
    [...offers, ...(sold.offer ? [sold.offer] : [])].some((offer) => offer.product_id === product.id && isPaid(offer));
  const prefersOwnPage = sold.source === 'manual' && activation.renewal_url;
  // For a license that is paid once, only updates are renewed.
  const buy = sold.source === 'one_time' ? 'Buy again' : label;
  if (isForSale && !prefersOwnPage) return to('/buy', { product: product.code, license: id }, buy);
  const href = activation.renewal_url ?? (support && supportLink(support));
  if (!href) return null;
  return (
    <Button component="a" href={href} rel="noreferrer" variant="filled" size="sm">
      {activation.renewal_url ? label : `Ask ${name} to ${label.toLowerCase()}`}
    </Button>
  );
}
