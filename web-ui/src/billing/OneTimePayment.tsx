// The dialog that orders something for a license, and opens Stripe's payment page.
import { Text } from '@mantine/core';
import type { ReactNode } from 'react';
import type { Price } from '../api/billing';
import { api, type Schemas } from '../api/client';
import type { License } from '../api/queries';
import { keptTopUpsText } from '../format/billing';
import { amountOf, money } from '../format/price';
import { dateText } from '../format/time';
import { Callout } from '../ui/Callout';
import { SaveDialog } from '../ui/SaveDialog';
import { AmountList } from './AmountList';

export function OneTimePayment(props: {
  title: string;
  license: License;
  /** Whether a subscription moves the license's end. */
  renews?: boolean;
  order: Partial<Pick<Schemas['NewPurchase'], 'buys' | 'seats' | 'quantity' | 'plan_id'>>;
  line: string;
  price: Price;
  quantity: number;
  onClose: () => void;
  children: ReactNode;
}) {
  const { license, price } = props;
  const free = license.falls_back_to;
  const times = props.quantity > 1 ? ` (${props.quantity} × ${money(amountOf(price, 1), price.currency)})` : '';
  return (
    <SaveDialog
      title={props.title}
      submit="Continue to payment"
      input={{ plan_id: license.plan.id, license_id: license.id, price: price.id, ...props.order }}
      send={(body, header) => api.POST('/api/v1/billing/purchases', { params: { header }, body })}
      onDone={({ checkout_url }) => checkout_url && location.assign(checkout_url)}
      onClose={props.onClose}
    >
      {license.expires_at && !props.renews && (
        <Callout
          tone="warn"
          title={`Your ${free ? `${license.plan.name} plan` : 'license'} ends on ${dateText(license.expires_at)}`}
        >
          {free && props.order.buys === 'top_up'
            ? `This purchase does not extend it. ${keptTopUpsText(free)}`
            : 'This purchase does not extend it, and works only until then.'}
        </Callout>
      )}
      {props.children}
      <AmountList lines={[[`${props.line}${times}`, money(amountOf(price, props.quantity), price.currency)]]} />
      <Text size="sm" c="dimmed">
        You pay once, at Stripe, which shows any taxes before you confirm. Your key stays the same.
      </Text>
    </SaveDialog>
  );
}
