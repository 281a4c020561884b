// For a customer's admin: more of a meter.
import { Button, NativeSelect, NumberInput, Text } from '@mantine/core';
import { useState } from 'react';
import type { LicenseBilling } from '../api/billing';
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { money } from '../format/price';
import { countsText } from '../format/units';
import { useDialog } from '../ui/useDialog';
import { OneTimePayment } from './OneTimePayment';

type Choice = Schemas['TopUpPrice'];

/** The most top-ups in one order, as in the API. */
const QUANTITY_MAX = 100;

/** The top-ups of a meter. One that is sold in the buyer's currency is not offered in others. */
export function topUpsOf(sold: LicenseBilling, meter: string): Choice[] {
  const all = (sold.top_ups ?? []).filter(({ top_up }) => top_up.meter === meter);
  const currency = sold.subscription?.price?.currency ?? sold.payments[0]?.currency;
  const own = all.filter(({ price }) => price.currency === currency);
  return own.length > 0 ? own : all;
}

export function BuyTopUp({ license, sold, meter }: { license: License; sold: LicenseBilling; meter: string }) {
  const { dialog, open, close } = useDialog<`top-up:${string}`>();
  const [name, title, choices] = [`top-up:${meter}` as const, `Buy more ${meter}`, topUpsOf(sold, meter)];
  const [first] = choices;
  if (!first) return null;
  const renews = Boolean(sold.subscription) && sold.can_cancel;
  return (
    <>
      <Button variant="default" size="compact-sm" onClick={() => open(name)}>
        {title}
      </Button>
      {dialog === name && <Order {...{ title, license, renews, choices, first }} onClose={close} />}
    </>
  );
}

function Order(props: {
  title: string;
  license: License;
  renews: boolean;
  choices: Choice[];
  first: Choice;
  onClose: () => void;
}) {
  const { choices, first, ...dialog } = props;
  const [chosen, setChosen] = useState(first.price.id);
  const [typed, setTyped] = useState<number | string>(1);
  const { price, top_up } = choices.find(({ price }) => price.id === chosen) ?? first;
  const quantity = Number(typed) || 1;
  return (
    <OneTimePayment
      {...dialog}
      order={{ buys: 'top_up', quantity }}
      line={countsText({ [top_up.meter]: top_up.amount * quantity })}
      price={price}
      quantity={quantity}
    >
      {choices.length > 1 && (
        <NativeSelect
          label="Top-up"
          data={choices.map(({ price, top_up: { meter, amount } }) => ({
            value: price.id,
            label: `${countsText({ [meter]: amount })} for ${money(price.unit_amount, price.currency)}`,
          }))}
          value={price.id}
          onChange={(event) => setChosen(event.currentTarget.value)}
        />
      )}
      <NumberInput
        label="How many top-ups"
        min={1}
        max={QUANTITY_MAX}
        clampBehavior="strict"
        allowDecimal={false}
        value={typed}
        onChange={setTyped}
        data-autofocus
      />
      <Text size="sm">A top-up is used after your allowance. Its rest carries over to later periods.</Text>
    </OneTimePayment>
  );
}
