// Changes the seats or the plan of a subscription, after showing what Stripe will charge.
import { NativeSelect, NumberInput, Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { billing, type Subscription } from '../api/billing';
import { api, type Problem, type Schemas } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import { useDraftValue } from '../drafts';
import { money, perPeriod } from '../format/price';
import { quantity } from '../format/refusal';
import { countsComputers } from '../format/seats';
import { dateText } from '../format/time';
import { ChangePreview } from '../preview/ChangePreview';
import { Callout } from '../ui/Callout';
import { FormDialog } from '../ui/FormDialog';
import { QueryResult } from '../ui/QueryResult';
import { AmountList } from './AmountList';
import { NewAllowances } from './NewAllowances';
import { priceChoices } from './priceChoices';

type Preview = Schemas['ChangePreview'];

interface Props {
  license: License;
  subscription: Subscription;
  onClose: () => void;
}

export function ChangeForm({ license, subscription, onClose }: Props) {
  const choices = priceChoices(useQuery(billing.offers).data?.items ?? [], license, subscription);
  const [values, setValues] = useDraftValue({ seats: subscription.seats, price: subscription.price?.id });
  const [settled] = useDebouncedValue(values, 300);
  const { offer: chosen, price } = choices.find(({ value }) => value === values.price) ?? {};
  const isWhole = price?.whole_plan === true;
  // The vendor may have approved more seats than the offer has.
  const approved = chosen?.plan_id === subscription.plan_id ? subscription.seats : 0;
  const [seats_min, seats_max] = chosen ? [chosen.seats_min, Math.max(chosen.seats_max, approved)] : [1, 999_999];
  const isValid = isWhole || (values.seats >= seats_min && values.seats <= seats_max);
  const change = {
    seats: isWhole ? undefined : values.seats,
    price: values.price === subscription.price?.id ? undefined : values.price,
  };
  const isChange = isValid && ((!isWhole && change.seats !== subscription.seats) || change.price !== undefined);
  const preview = useQuery({ ...billing.preview(license.id, change), enabled: isChange && settled === values });
  const shown = isChange ? preview.data : undefined;
  const save = useSave({
    send: ({ version, ...body }: typeof change & { proration_date: number; waits: boolean; version: number }, key) =>
      api.POST('/api/v1/licenses/{id}/billing/change', {
        params: { path: { id: license.id }, header: { ...key, 'If-Match': `"${version}"` } },
        body,
      }),
    onDone: ({ applied }) => applied && onClose(),
  });
  // A rejected change can mean that the preview is out of date, so fetch it again.
  const onError = ({ isTemporary }: Problem) => isTemporary || preview.refetch();
  const confirm = ({ proration_date, waits, license: { version } }: Preview) =>
    save.mutate({ ...change, proration_date, waits: Boolean(waits), version }, { onError });
  return (
    <FormDialog
      title={subscription.price?.whole_plan ? 'Change plan' : 'Change seats or plan'}
      submit={shown?.amount_due ? `Confirm and pay ${money(shown.amount_due, shown.currency)}` : 'Confirm change'}
      busy={save.isPending}
      waits={!shown}
      error={save.error}
      note={save.data?.applied === false ? <NotPaid url={save.data.payment_url} /> : undefined}
      onSubmit={() => shown && confirm(shown)}
      onClose={onClose}
    >
      {!isWhole && (
        <NumberInput
          label="Seats"
          description={`Now ${subscription.price?.whole_plan ? 'those of the plan' : subscription.seats}, with ${license.seats.in_use} in use.`}
          allowDecimal={false}
          error={!isValid && `Enter ${seats_min} to ${quantity(seats_max, 'seat')}.`}
          value={values.seats || ''}
          onChange={(seats) => setValues({ ...values, seats: Number(seats) })}
          data-autofocus
        />
      )}
      <NativeSelect
        label="Plan"
        data={choices.map(({ value, label }) => ({ value, label }))}
        value={values.price}
        onChange={(event) => setValues({ ...values, price: event.currentTarget.value })}
      />
      <NewAllowances {...shown} />
      {isChange ? (
        <QueryResult query={preview}>
          {(preview) => <Cost preview={preview} hasComputers={countsComputers(license)} />}
        </QueryResult>
      ) : (
        <Text size="sm" c="dimmed">
          You see the exact price before you confirm. The license key stays the same.
        </Text>
      )}
    </FormDialog>
  );
}

function Cost({ preview, hasComputers }: { preview: Preview; hasComputers: boolean }) {
  const { currency, lines, total, amount_due, waits } = preview;
  const adjustment = total - lines.reduce((sum, { amount }) => sum + amount, 0);
  const line = (name: string, amount: number) => [name, money(amount, currency)] as const;
  return (
    <>
      {waits ? (
        <Callout title={`This change applies on ${dateText(waits.until)}`}>
          {`${waits.reason} Until that date, you keep what you have paid for, and can withdraw the change. Nothing is charged or credited now.`}
        </Callout>
      ) : (
        <AmountList
          lines={[
            ...lines.map(({ description, amount }) => line(description, amount)),
            ...(adjustment ? [line('Taxes and discounts', adjustment)] : []),
            ...(total > 0 && amount_due !== total ? [line('Account balance', amount_due - total)] : []),
            total < 0 && !amount_due ? line('Credit for your next invoices', -total) : line('Due now', amount_due),
          ]}
        />
      )}
      <Text size="sm" c="dimmed">
        {!waits && 'The change applies at once. '}Renewals cost {money(preview.recurring_amount, currency)}{' '}
        {perPeriod(preview.price)}, before taxes and discounts.
      </Text>
      <ChangePreview preview={preview.license} hasComputers={hasComputers} isForBuyer />
    </>
  );
}

function NotPaid({ url }: { url?: string | null }) {
  return (
    <Callout tone="bad" title="The payment did not go through" alert>
      <div>Your seats and plan stay as they are until it is paid. {url && <a href={url}>Pay at Stripe</a>}</div>
    </Callout>
  );
}
