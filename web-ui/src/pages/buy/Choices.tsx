// The seats and the billing period of one plan, and the currency of all.

import { Group, NativeSelect, NumberInput, SegmentedControl, Stack, Text } from '@mantine/core';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import type { Offer, Price } from '../../api/billing';
import type { BuyChoice } from '../../filters';
import { choosePrice, isPaid, packOf, periodLabel, periodOf, periodsOf, seatsOf } from '../../format/price';
import { countsComputers, isUnlimited, seatCount, seatNoun } from '../../format/seats';
import { supportLink, useBranding } from '../../shell/branding';

/** Returns a function that writes a choice into the URL, so that a link or a detour keeps it. */
export function useChoose() {
  const choice = useSearch({ from: '/buy' });
  const navigate = useNavigate();
  return (change: BuyChoice) =>
    void navigate({ to: '/buy', search: { ...choice, ...change }, replace: true, resetScroll: false });
}

export function Choices(props: { offer: Offer; choice: BuyChoice; onChange: (change: BuyChoice) => void }) {
  const { offer, choice, onChange } = props;
  const { name, support } = useBranding();
  // A number that is being typed may be out of range.
  const [typed, setTyped] = useState<string | number>();
  const price = isPaid(offer) && choosePrice(offer.prices, choice);
  if (!price) return <div />;
  const periods = periodsOf(offer.prices.filter(({ currency }) => currency === price.currency));
  const [min, max] = [seatsOf(offer), seatsOf(offer, offer.seats_max)];
  const isCounted = !offer.whole_plan && !isUnlimited(min);
  return (
    <Stack gap="xs">
      <Group gap="xs" align="flex-end">
        {isCounted && (
          <NumberInput
            label={countsComputers(offer) ? 'Computers' : 'Seats'}
            w={90}
            min={min}
            max={max}
            step={packOf(offer)}
            clampBehavior="none"
            allowDecimal={false}
            value={typed ?? seatsOf(offer, choice.seats)}
            onChange={(seats) => {
              setTyped(seats);
              onChange({ seats: Number(seats) || undefined });
            }}
            onBlur={() => setTyped(undefined)}
          />
        )}
        {periods.length > 1 && (
          <SegmentedControl
            aria-label="Billing period"
            data={periods.map((value) => ({ value, label: periodLabel([offer], value, price.currency) }))}
            value={periodOf(price)}
            onChange={(interval) => onChange({ interval })}
          />
        )}
      </Group>
      {isCounted && (choice.seats ?? 0) > max && (
        <Text size="sm" role="status">
          You can order at most {seatCount(max, seatNoun(offer))} here. For more,{' '}
          {support ? <a href={supportLink(support)}>contact {name}</a> : 'contact us'}.
        </Text>
      )}
    </Stack>
  );
}

export function Currency({ prices }: { prices: Price[] }) {
  const [choice, choose] = [useSearch({ from: '/buy' }), useChoose()];
  const currencies = [...new Set(prices.map(({ currency }) => currency))];
  if (currencies.length < 2) return null;
  return (
    <NativeSelect
      label="Currency"
      w={90}
      ml="auto"
      data={currencies.map((value) => ({ value, label: value.toUpperCase() }))}
      value={choosePrice(prices, choice)?.currency}
      onChange={(event) => choose({ currency: event.currentTarget.value })}
    />
  );
}
