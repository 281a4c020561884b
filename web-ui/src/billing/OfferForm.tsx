// How a plan is sold, and at which prices.

import { Anchor, Checkbox, NumberInput, Radio, SimpleGrid, Text, Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { billing, type Offer } from '../api/billing';
import type { Schemas } from '../api/client';
import { queries } from '../api/queries';
import { useDraft } from '../drafts';
import { includedText } from '../format/kinds';
import { isOnce, isPaid, updatesText } from '../format/price';
import { seatCount, seatNoun } from '../format/seats';
import { Disclosure } from '../forms/Disclosure';
import { useFieldErrors } from '../forms/useFieldErrors';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { FormDialog } from '../ui/FormDialog';
import { QueryResult } from '../ui/QueryResult';
import { activePrices, allPrices } from './offerProblems';
import { PriceInput } from './PriceInput';
import { draftProblem, type PriceSet, priceSet, typedDrafts } from './priceDrafts';
import { StripeLink } from './StripeLink';
import { OFFER_KINDS } from './states';
import { TopUpsInput } from './TopUpsInput';
import { limitedMeters, topUpProblem } from './topUpDrafts';
import { useCheckedOffers } from './useCheckedOffers';
import { toValues, useSaveOffer, type Values } from './useSaveOffer';

/** The default maximum for an offer by invoice, as in the API. */
const SEATS_ON_CREDIT = 10;

const ADVANCED = ['upgrades', 'seats_min', 'seats_max', 'position', 'description', 'features'];

const VALIDATE = {
  prices: (set: PriceSet, values: Values) =>
    isPaid(values) && (set.chosen.length + typedDrafts(set).length === 0 ? 'Enter a price.' : draftProblem(set)),
  renewal_prices: (set: PriceSet, { kind, updates_days }: Values) =>
    kind === 'one_time' && updates_days !== '' && draftProblem(set),
  upgrades: (sets: Values['upgrades'], { kind }: Values) =>
    kind === 'one_time' && Object.values(sets).map(draftProblem).find(Boolean),
  top_ups: topUpProblem,
};

export function OfferForm({ plan, onClose }: { plan: string; onClose: () => void }) {
  const offer = useQuery(billing.offer(plan));
  const { offers, isLoading } = useCheckedOffers();
  const inactive = offers?.find(({ plan_id }) => plan_id === plan)?.inactive_prices;
  return (
    <QueryResult query={offer}>
      {(offer) => !isLoading && <Form offer={offer} inactive={inactive} onClose={onClose} />}
    </QueryResult>
  );
}

function Form({ offer, inactive, onClose }: { offer: Offer; inactive?: string[]; onClose: () => void }) {
  const form = useForm<Values>({ initialValues: toValues(offer, inactive), validate: VALIDATE });
  useDraft(form);
  const { kind, prices, renewal_prices, upgrades, top_ups } = form.values;
  const [isOneTime, paid] = [kind === 'one_time', isPaid(form.values)];
  const [meters, hasPrices] = [limitedMeters(offer), paid || top_ups.length > 0];
  const plans = useQuery(queries.allPlans).data?.items ?? [];
  const daysOfPlan = plans.find(({ id }) => id === offer.plan_id)?.updates_days;
  const days = daysOfPlan ?? form.values.updates_days;
  const settings = useQuery(billing.settings).data;
  const atStripe = useQuery({ ...billing.prices, enabled: hasPrices && settings?.connected === true });
  const known = knownPrices(offer, atStripe.data?.items, inactive).filter(({ price }) => isOnce(price) === isOneTime);
  const save = useSaveOffer(
    offer,
    known.map(({ price }) => price),
    Boolean(daysOfPlan),
    onClose,
  );
  const error = useFieldErrors(
    form,
    save.error,
    Object.fromEntries(Object.keys(form.values).map((name) => [name, {}])),
  );
  const [wantsAdvanced, setWantsAdvanced] = useState(Object.values(upgrades).some((set) => typedDrafts(set).length));
  const showsAdvanced = wantsAdvanced || ADVANCED.some((name) => form.errors[name]);
  const pack = seatCount(offer.seats, seatNoun(offer));
  const isWhole = !isOneTime && form.values.whole_plan;
  const earlier = plans.filter(
    ({ id, product, kind }) =>
      product === offer.product_id && kind === offer.license_kind && id !== offer.plan_id && offer.upgrades,
  );
  const chooseKind = (chosen: string) => {
    // One-time and recurring prices do not mix.
    if ([kind, chosen].includes('one_time')) {
      const isAsStored = (offer.kind === 'one_time') === (chosen === 'one_time');
      form.setFieldValue('prices', priceSet(isAsStored ? offer.prices : [], inactive));
    }
    form.getInputProps('kind').onChange(chosen);
    if (offer.kind !== 'invoice' && [kind, chosen].includes('invoice')) {
      const onCredit = Math.max(SEATS_ON_CREDIT, Number(form.values.seats_min));
      form.setFieldValue('seats_max', chosen === 'invoice' ? onCredit : offer.seats_max);
    }
  };
  // A price that is ticked for one purpose is not listed for the others.
  const ticked = [prices, renewal_prices, ...Object.values(upgrades)].flatMap(({ chosen }) => chosen);
  ticked.push(...top_ups.flatMap(({ id }) => id ?? []));
  const inputOf = (value: PriceSet) => ({
    value,
    known: known.filter(({ price: { id } }) => value.chosen.includes(id) || !ticked.includes(id)),
  });
  // A price that Stripe does not list, as after going live, is created again.
  const isActive = (id?: string) => atStripe.data?.items.some(({ price }) => price.id === id) ?? true;
  const currentTopUps = top_ups.map((row) => (isActive(row.id) ? row : { ...row, id: undefined }));
  const number = (name: keyof Values, label: string) => (
    <NumberInput label={label} allowDecimal={false} {...form.getInputProps(name)} />
  );
  return (
    <FormDialog
      title={`Sell ${offer.product_name} ${offer.plan_name}`}
      submit="Save offer"
      busy={save.isPending}
      error={error}
      onSubmit={form.onSubmit((values) => save.mutate({ ...values, updates_days: days, top_ups: currentTopUps }))}
      onClose={onClose}
    >
      <Radio.Group label="How customers get this plan" {...form.getInputProps('kind')} onChange={chooseKind}>
        <SimpleGrid cols={{ base: 2, xs: 3 }} spacing="xs" my="xs">
          {Object.entries(OFFER_KINDS).map(([value, { name }]) => (
            <Radio key={value} value={value} label={name} />
          ))}
        </SimpleGrid>
        <Text size="xs" c="dimmed" aria-live="polite">
          {OFFER_KINDS[kind].about}
        </Text>
      </Radio.Group>
      {hasPrices && settings?.connected === false && (
        <Callout tone="warn">
          <div>
            Prices are kept at Stripe. <Link to="/sales/stripe">Connect Stripe</Link> first.
          </div>
        </Callout>
      )}
      {hasPrices && atStripe.error && <ErrorMessage error={atStripe.error} again={() => atStripe.refetch()} />}
      {paid && !isOneTime && (
        <Checkbox
          label="One price for the whole plan"
          description={`It buys ${includedText(offer.seats, seatNoun(offer), offer.units)}. Otherwise, buyers choose their seats and pay for each.`}
          {...form.getInputProps('whole_plan', { type: 'checkbox' })}
        />
      )}
      {paid && (
        <PriceInput
          label="Price"
          description={`For ${isOneTime ? pack : isWhole ? 'the whole plan' : 'one seat'}. Saving creates a new amount at Stripe.`}
          per={isOneTime ? 'purchase' : isWhole ? 'plan' : 'seat'}
          {...inputOf(prices)}
          error={form.errors.prices}
          onChange={(set) => form.setFieldValue('prices', set)}
        />
      )}
      {isOneTime && !daysOfPlan && (
        <NumberInput
          label="Days of updates"
          description="For new licenses of the plan, except imported ones. Leave empty to include all updates."
          allowDecimal={false}
          {...form.getInputProps('updates_days')}
        />
      )}
      {isOneTime && days !== '' && (
        <PriceInput
          label="Renewal price"
          description={`A purchase includes ${updatesText({ updates_days: days })}. This price buys as much again.`}
          per="purchase"
          {...inputOf(renewal_prices)}
          error={form.errors.renewal_prices}
          onChange={(set) => form.setFieldValue('renewal_prices', set)}
        />
      )}
      {((meters.length > 0 && kind !== 'trial') || top_ups.length > 0) && (
        <TopUpsInput
          meters={meters}
          currency={prices.drafts[0]?.currency}
          value={top_ups}
          error={form.errors.top_ups}
          onChange={(rows) => form.setFieldValue('top_ups', rows)}
        />
      )}
      {hasPrices && settings?.managed_payments && (
        <TextInput
          label="Tax code of the product"
          description="Stripe needs one to be the seller. It is set with a new price."
          placeholder="txcd_10202003"
          {...form.getInputProps('tax_code')}
        />
      )}
      {kind === 'trial' && number('trial_days', 'Days of the trial')}
      {kind === 'invoice' && number('days_until_due', 'Days to pay')}
      {kind === 'not_for_sale' && offer.kind === 'one_time' && (
        <Text size="sm">
          Its owners can still add to their licenses and renew their updates, at the present prices.
        </Text>
      )}
      {kind !== 'not_for_sale' && (
        <Disclosure isOpen={showsAdvanced} onChange={setWantsAdvanced}>
          Advanced
        </Disclosure>
      )}
      {kind !== 'not_for_sale' && showsAdvanced && (
        <>
          <TextInput label="Description" description="Who the plan is for." {...form.getInputProps('description')} />
          <Textarea label="Highlights" description="One on each line." rows={3} {...form.getInputProps('features')} />
          <SimpleGrid cols={{ base: 2, xs: 3 }}>
            {paid && !isWhole && number('seats_min', 'Minimum seats')}
            {paid && !isWhole && number('seats_max', 'Maximum seats')}
            {number('position', 'Position on the page')}
          </SimpleGrid>
          {isOneTime &&
            earlier.map((plan, at) => (
              <PriceInput
                key={plan.id}
                label={`Upgrade price from ${plan.name}`}
                description={`For each ${seatCount(plan.seats, seatNoun(plan))} that the customer has bought.`}
                per="purchase"
                {...inputOf(upgrades[plan.id] ?? priceSet([], [], prices.drafts[0]?.currency))}
                error={at === earlier.length - 1 && form.errors.upgrades}
                onChange={(set) => form.setFieldValue('upgrades', { ...upgrades, [plan.id]: set })}
              />
            ))}
          {paid && settings?.connected && (
            <Text size="xs" c="dimmed">
              Prices of other plans are not listed. After <StripeLink to="products">adding one at Stripe</StripeLink>,{' '}
              <Anchor component="button" type="button" inherit td="underline" onClick={() => atStripe.refetch()}>
                read the prices again
              </Anchor>
              .
            </Text>
          )}
        </>
      )}
    </FormDialog>
  );
}

/** The prices that can be ticked: the offer's own, and Stripe's that no other plan uses. */
function knownPrices(offer: Offer, atStripe?: Schemas['StripePrice'][], inactive?: string[]) {
  const own = allPrices(offer);
  const listed = (atStripe ?? []).filter(
    ({ plan_id, price }) => !plan_id || plan_id === offer.plan_id || own.some(({ id }) => id === price.id),
  );
  const missing = activePrices(own, inactive).filter(({ id }) => !listed.some(({ price }) => price.id === id));
  return [
    ...listed.map(({ price, product_name, nickname }) => ({
      price,
      about: [product_name, nickname, price.tiers && 'depends on the seats'].filter(Boolean).join(', '),
    })),
    ...missing.map((price) => ({ price, about: atStripe ? 'not active at Stripe' : '' })),
  ];
}
