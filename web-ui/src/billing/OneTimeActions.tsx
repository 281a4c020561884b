// For a customer's admin: more seats, further updates and upgrades for a license without a subscription.
import { Button, NativeSelect, Text } from '@mantine/core';
import { useState } from 'react';
import type { LicenseBilling, Offer, Price } from '../api/billing';
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { amountOf, choosePrice, money } from '../format/price';
import { boughtSeats, isUnlimited, seatCount, seatNoun } from '../format/seats';
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { useDialog } from '../ui/useDialog';
import { NewAllowances } from './NewAllowances';
import { OneTimePayment } from './OneTimePayment';

/** The longest list of choices. More can be bought with another order. */
const PACKS_MAX = 50;

export function OneTimeActions({ license, sold }: { license: License; sold: LicenseBilling }) {
  const { id } = license;
  const { dialog, open, close } = useDialog<`${'more' | 'updates'}:${string}`>();
  const { offer } = sold;
  const wish = { currency: sold.payments[0]?.currency };
  const [price, renewalPrice] = [offer?.prices, offer?.renewal_prices].map((prices) => choosePrice(prices ?? [], wish));
  const { renewal } = sold;
  return (
    <>
      {renewal && renewalPrice && (
        <Button variant="default" onClick={() => open(`updates:${id}`)}>
          Renew updates
        </Button>
      )}
      {sold.can_add_seats && price && (
        <Button variant="default" onClick={() => open(`more:${id}`)}>
          Add {seatNoun(license)}s
        </Button>
      )}
      {sold.upgrades.map((upgrade) => (
        <Upgrade key={upgrade.plan_id} license={license} upgrade={upgrade} price={choosePrice(upgrade.prices, wish)} />
      ))}
      {dialog === `more:${id}` && offer && price && (
        <MoreSeats license={license} offer={offer} price={price} onClose={close} />
      )}
      {dialog === `updates:${id}` && renewal && renewalPrice && (
        <OneTimePayment
          title="Renew updates"
          license={license}
          order={{ buys: 'updates' }}
          line={`Updates until ${dateText(renewal.updates_until, UTC)}`}
          price={renewalPrice}
          quantity={renewal.quantity}
          onClose={close}
        >
          {!license.expires_at && (
            <Text size="sm">The versions that you already have keep working, also if you do not renew.</Text>
          )}
        </OneTimePayment>
      )}
    </>
  );
}

function Upgrade({ license, upgrade, price }: { license: License; upgrade: Schemas['PlanUpgrade']; price?: Price }) {
  const { plan_id, plan_name, quantity, seats, all_updates } = upgrade;
  const gained = seatCount(seats, `${isUnlimited(seats) ? '' : 'more '}${seatNoun(license)}`);
  const { dialog, open, close } = useDialog<`upgrade:${string}`>();
  const name = `upgrade:${license.id}:${plan_id}` as const;
  if (!price) return null;
  return (
    <>
      <Button variant="default" onClick={() => open(name)}>
        Upgrade to {plan_name} for {money(amountOf(price, quantity), price.currency)}
      </Button>
      {dialog === name && (
        <OneTimePayment
          title={`Upgrade to ${plan_name}`}
          license={license}
          order={{ buys: 'upgrade', plan_id }}
          line={`From ${license.plan.name} to ${plan_name}${seats > 0 && !isUnlimited(license.seats.limit) ? `, with ${gained}` : ''}`}
          price={price}
          quantity={quantity}
          onClose={close}
        >
          <Text size="sm">
            {all_updates
              ? 'Your installations stay as they are, and you get all updates.'
              : 'Your installations and the end of your updates stay as they are.'}
          </Text>
          <NewAllowances meters={upgrade.meters} />
        </OneTimePayment>
      )}
    </>
  );
}

function MoreSeats({ offer, ...props }: { license: License; offer: Offer; price: Price; onClose: () => void }) {
  const [packs, setPacks] = useState(1);
  const noun = seatNoun(props.license);
  const until = props.license.updates_until;
  const bought = boughtSeats(props.license.seats);
  const most = Math.min(PACKS_MAX, Math.max(1, Math.floor((offer.seats_max - bought) / offer.seats)));
  const more = (packs: number) => seatCount(packs * offer.seats, `more ${noun}`);
  return (
    <OneTimePayment
      {...props}
      title={`Add ${noun}s`}
      order={{ buys: 'seats', seats: packs * offer.seats }}
      line={`${more(packs)}, ${(bought + packs * offer.seats).toLocaleString('en')} in all`}
      quantity={packs}
    >
      <NativeSelect
        label="How many"
        data={Array.from({ length: most }, (_, place) => ({ value: `${place + 1}`, label: more(place + 1) }))}
        value={packs}
        onChange={(event) => setPacks(Number(event.currentTarget.value))}
        data-autofocus
      />
      {until && (
        <Text size="sm">
          They get the same versions as your other {noun}s: those released until {dateText(until, UTC)}.
        </Text>
      )}
    </OneTimePayment>
  );
}
