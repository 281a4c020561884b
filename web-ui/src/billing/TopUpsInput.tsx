// What the top-ups of a plan contain and cost.
import { Button, CloseButton, Group, Input, NativeSelect, NumberInput, Stack, TextInput } from '@mantine/core';
import type { ReactNode } from 'react';
import { decimalsOf } from '../format/price';
import { emptyDraft } from './priceDrafts';
import type { TopUpDraft } from './topUpDrafts';

/** As in the API. */
const TOP_UPS_MAX = 10;

export function TopUpsInput(props: {
  meters: string[];
  currency?: string;
  value: TopUpDraft[];
  error?: ReactNode;
  onChange: (value: TopUpDraft[]) => void;
}) {
  const { meters, value, error, onChange } = props;
  const [meter] = meters;
  const number = { hideControls: true, flex: 1 };
  // On a phone, the price goes to a second line.
  const half = { gap: 6, wrap: 'nowrap', flex: '1 1 220px' } as const;
  return (
    <Stack gap={6} role="group" aria-label="Top-ups">
      <div>
        <Input.Label labelElement="div">Top-ups</Input.Label>
        <Input.Description>
          Customers buy them in the portal, for any license of this plan. Saving creates their prices at Stripe.
        </Input.Description>
      </div>
      {value.map((row, at) => {
        const [name, { price }] = [`Top-up ${at + 1}`, row];
        const set = (change: Partial<TopUpDraft>) => onChange(value.with(at, { ...row, ...change, id: undefined }));
        return (
          <Group key={name} gap={6}>
            <Group {...half}>
              <NumberInput
                {...number}
                aria-label={`${name}: amount`}
                placeholder="Amount"
                allowDecimal={false}
                value={row.amount}
                onChange={(amount) => set({ amount })}
              />
              <NativeSelect
                aria-label={`${name}: meter`}
                maw="50%"
                data={[...new Set([...meters, row.meter])]}
                value={row.meter}
                onChange={(event) => set({ meter: event.currentTarget.value })}
              />
            </Group>
            <Group {...half}>
              for
              <NumberInput
                {...number}
                aria-label={`${name}: price`}
                placeholder="Price"
                decimalScale={decimalsOf(price.currency.toLowerCase())}
                value={price.amount}
                onChange={(amount) => set({ price: { ...price, amount } })}
              />
              <TextInput
                aria-label={`${name}: currency`}
                w={60}
                maxLength={3}
                value={price.currency}
                onChange={(event) => set({ price: { ...price, currency: event.currentTarget.value } })}
              />
              <CloseButton aria-label={`Remove top-up ${at + 1}`} onClick={() => onChange(value.toSpliced(at, 1))} />
            </Group>{' '}
          </Group>
        );
      })}
      {error && <Input.Error role="alert">{error}</Input.Error>}
      {meter && value.length < TOP_UPS_MAX && (
        <Group>
          <Button
            variant="default"
            size="compact-sm"
            onClick={() => onChange([...value, { meter, amount: '', price: emptyDraft(props.currency) }])}
          >
            Add a top-up
          </Button>
        </Group>
      )}
    </Stack>
  );
}
