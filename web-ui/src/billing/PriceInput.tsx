// One set of prices in the dialog of an offer: Stripe's to tick, and new ones to type.
import { Anchor, Checkbox, Group, Input, NativeSelect, NumberInput, Stack, TextInput } from '@mantine/core';
import type { ReactNode } from 'react';
import type { Price } from '../api/billing';
import { decimalsOf, periodName, periodOf, priceText } from '../format/price';
import { emptyDraft, type PriceDraft, type PriceSet, typedDrafts } from './priceDrafts';

const PERIODS = ['month', 'year', 'week', 'day'].map((value) => ({ value, label: periodName(value) }));

export function PriceInput(props: {
  label: string;
  description: string;
  /** The prices at Stripe that can be ticked. */
  known: { price: Price; about: string }[];
  per: 'purchase' | 'plan' | 'seat';
  value: PriceSet;
  error?: ReactNode;
  onChange: (value: PriceSet) => void;
}) {
  const { label, known, per, value, error, onChange } = props;
  const { chosen, drafts } = value;
  const setDraft = (at: number, change: Partial<PriceDraft>) =>
    onChange({ chosen, drafts: drafts.map((draft, place) => (place === at ? { ...draft, ...change } : draft)) });
  const replaces = (price: Price) => (draft: PriceDraft) =>
    draft.currency.toLowerCase() === price.currency && (per === 'purchase' || draft.interval === periodOf(price));
  const replaced = known.filter(({ price }) => chosen.includes(price.id) && typedDrafts(value).some(replaces(price)));
  const last = drafts.at(-1) ?? emptyDraft();
  const name = known.length > 0 ? `New ${label[0]?.toLowerCase()}${label.slice(1)}` : label;
  return (
    <Stack gap={6} role="group" aria-label={`${label}s`}>
      <div>
        <Input.Label labelElement="div">{label}</Input.Label>
        <Input.Description>{props.description}</Input.Description>
      </div>
      {known.length > 0 && (
        <div className="known-prices">
          {known.map(({ price, about }) => (
            <Checkbox
              key={price.id}
              label={
                <>
                  {priceText(price)} <span className="dim">{about}</span>
                </>
              }
              checked={chosen.includes(price.id)}
              onChange={({ currentTarget: { checked } }) =>
                onChange({ drafts, chosen: checked ? [...chosen, price.id] : chosen.filter((id) => id !== price.id) })
              }
            />
          ))}
        </div>
      )}
      {drafts.map((draft, at) => (
        <Draft
          // biome-ignore lint/suspicious/noArrayIndexKey: the rows have no other identity
          key={at}
          name={at > 0 ? `${name} ${at + 1}` : name}
          placeholder={known.length > 0 ? name : 'Amount'}
          per={per}
          draft={draft}
          onChange={(change) => setDraft(at, change)}
        />
      ))}
      {replaced.map(({ price }) => (
        <Input.Description key={price.id} role="status">
          Saving replaces {priceText(price)}
          {price.tiers && ', with its volume discounts'}.
        </Input.Description>
      ))}
      {error && <Input.Error role="alert">{error}</Input.Error>}
      {last.amount !== '' && (
        <Group>
          <Add onClick={() => onChange({ chosen, drafts: [...drafts, emptyDraft(last.currency)] })}>
            {per === 'purchase' ? 'Add a currency' : 'Add a period or currency'}
          </Add>
          {per === 'seat' && (
            <Add
              onClick={() => setDraft(drafts.length - 1, { volume: [...last.volume, { from_seats: '', amount: '' }] })}
            >
              Add a volume discount
            </Add>
          )}
        </Group>
      )}
    </Stack>
  );
}

function Add(props: { onClick: () => void; children: string }) {
  return <Anchor component="button" type="button" size="xs" c="inherit" td="underline" {...props} />;
}

function Draft(props: {
  name: string;
  placeholder: string;
  per: 'purchase' | 'plan' | 'seat';
  draft: PriceDraft;
  onChange: (change: Partial<PriceDraft>) => void;
}) {
  const { name, per, draft, onChange } = props;
  const money = { hideControls: true, decimalScale: decimalsOf(draft.currency.toLowerCase()) };
  return (
    <>
      <Group gap="xs" wrap="nowrap">
        <NumberInput
          {...money}
          aria-label={name}
          placeholder={props.placeholder}
          flex={1}
          value={draft.amount}
          onChange={(amount) => onChange({ amount })}
        />
        <TextInput
          aria-label={`${name}: currency`}
          w={64}
          maxLength={3}
          value={draft.currency}
          onChange={(event) => onChange({ currency: event.currentTarget.value })}
        />
        {per !== 'purchase' && (
          <NativeSelect
            aria-label={`${name}: billing period`}
            data={PERIODS}
            value={draft.interval}
            onChange={(event) => onChange({ interval: event.currentTarget.value as PriceDraft['interval'] })}
          />
        )}
      </Group>
      {per === 'seat' &&
        draft.volume.map((step, at, all) => {
          const set = (change: object) => onChange({ volume: all.with(at, { ...step, ...change }) });
          return (
            // biome-ignore lint/suspicious/noArrayIndexKey: the rows have no other identity
            <Group key={at} gap="xs" align="flex-end" wrap="nowrap">
              <NumberInput
                label="From seats"
                allowDecimal={false}
                value={step.from_seats}
                onChange={(from_seats) => set({ from_seats })}
              />
              <NumberInput
                {...money}
                label="Each seat costs"
                value={step.amount}
                onChange={(amount) => set({ amount })}
              />
              <Add onClick={() => onChange({ volume: all.toSpliced(at, 1) })}>Remove</Add>
            </Group>
          );
        })}
    </>
  );
}
