// What staff change in a meter of a license.
import { Radio, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useState } from 'react';
import { api } from '../api/client';
import { useDraft } from '../drafts';
import { dateText, endOfDay, today } from '../format/time';
import { LastDayInput } from '../forms/LastDayInput';
import { ChangeDialog } from '../preview/ChangeDialog';
import { ANY_REASON } from '../preview/changes';
import { SaveDialog } from '../ui/SaveDialog';
import { AmountInput } from './AmountInput';
import type { Hold, Meter, TopUp } from './queries';
import { EACH, grouped } from './text';

interface Props {
  license: string;
  onClose: () => void;
}

type Optional = number | '';

const aboveZero = (amount: Optional) => (Number(amount) > 0 ? null : 'Enter a number above 0.');

export function TopUpForm({ license: id, meter, known, onClose }: Props & { meter: Meter; known: TopUp[] }) {
  // The suggestion is no initial value, because a draft gives way to an initial value that has changed.
  const [suggested] = useState(() => `manual-${today()}-${crypto.randomUUID().slice(0, 6)}`);
  const form = useForm({
    initialValues: { amount: '' as Optional, reference: null as string | null, until: '' },
    validate: { amount: aboveZero, reference: (text) => ((text ?? suggested).trim() ? null : 'Enter a reference.') },
  });
  useDraft(form);
  const [earlier] = useState(known);
  const reference = form.values.reference ?? suggested;
  const { amount, until } = form.values;
  return (
    <ChangeDialog
      title={`Add a top-up of ${meter.name}`}
      submit="Add top-up"
      license={{ id }}
      kind="top_up"
      change={{
        meter: meter.name,
        amount: Number(amount),
        reference: reference.trim(),
        until: endOfDay(until) || undefined,
      }}
      form={form}
      fields={{ amount: {}, reference: {}, until: { message: 'Choose a date in the future.' } }}
      successMessage={(added) =>
        earlier.some(({ id }) => id === added.id)
          ? 'A top-up with this reference exists already. Nothing was added.'
          : 'The top-up was added.'
      }
      onClose={onClose}
    >
      <Text size="sm">The customer can spend it at once, in addition to the allowance. No payment is taken.</Text>
      <AmountInput label="Amount" data-autofocus {...form.getInputProps('amount')} />
      <TextInput
        label="Reference"
        description="Such as an order number. The customer sees it. The same reference again adds nothing."
        {...form.getInputProps('reference')}
        value={reference}
      />
      <LastDayInput description="Optional. The rest lapses after this day." {...form.getInputProps('until')} />
    </ChangeDialog>
  );
}

export function AllowanceForm({ license: id, meter, onClose }: Props & { meter: Meter }) {
  const form = useForm({
    initialValues: {
      kind: meter.own_allowance && meter.unlimited ? 'unlimited' : 'own',
      allowance: (meter.allowance ?? '') as Optional,
    },
    validate: { allowance: (amount, { kind }) => (kind === 'own' && amount === '' ? 'Enter a number.' : null) },
  });
  useDraft(form);
  const { kind, allowance } = form.values;
  return (
    <ChangeDialog
      title={`Allowance of ${meter.name}`}
      license={{ id }}
      kind="allowance"
      change={{
        meter: meter.name,
        allowance: kind === 'own' ? Number(allowance) : undefined,
        unlimited: kind === 'unlimited',
      }}
      form={form}
      fields={{ allowance: {} }}
      successMessage={() => 'The allowance was saved.'}
      onClose={onClose}
    >
      <Text size="sm">
        It applies at once, and while the license has this plan. If the plan's allowance is for each seat, each added or
        removed seat changes it by that amount, but fewer seats keep their share.
        {meter.overage > 0 && ` The overage of ${grouped(meter.overage)} stays too; to waive it, lower the count.`}
      </Text>
      <Radio.Group aria-label="Kind of allowance" {...form.getInputProps('kind')}>
        <Stack gap="xs">
          <Radio value="plan" label="Follow the plan" />
          <Radio value="unlimited" label="Unlimited" />
          <Radio value="own" label="Its own amount" />
        </Stack>
      </Radio.Group>
      {form.values.kind === 'own' && (
        <AmountInput
          label={`Amount ${EACH[meter.period]}`}
          description="For all present seats together"
          data-autofocus
          {...form.getInputProps('allowance')}
        />
      )}
    </ChangeDialog>
  );
}

export function LowerForm({ license: id, meter, onClose }: Props & { meter: Meter }) {
  const form = useForm({
    initialValues: { by: '' as Optional, reason: '' },
    validate: { by: aboveZero, reason: (text) => (text.trim() ? null : 'Enter a reason.') },
  });
  useDraft(form);
  const lowered = { meter: meter.name, by: Number(form.values.by) };
  return (
    <ChangeDialog
      title={`Lower the count of ${meter.name}`}
      submit="Lower the count"
      license={{ id }}
      kind="lower_use"
      change={{ ...lowered, reason: form.values.reason.trim() }}
      previewed={lowered.by > 0 ? { ...lowered, ...ANY_REASON } : undefined}
      form={form}
      fields={{ by: {}, reason: {} }}
      successMessage={({ used }) => `The count is now ${grouped(used)}.`}
      onClose={onClose}
    >
      <Text size="sm">
        This period has used {grouped(meter.used)}. The amount comes off the overage first, then off charged holds, then
        off the rest, and can be spent again. Top-ups and closed periods do not change. This cannot be undone.
      </Text>
      <AmountInput label="Lower by" data-autofocus {...form.getInputProps('by')} />
      <TextInput label="Reason" description="For the audit log" maxLength={200} {...form.getInputProps('reason')} />
    </ChangeDialog>
  );
}

export function RemoveDialog({ license: id, topUp, onClose }: Props & { topUp: TopUp }) {
  return (
    <ChangeDialog
      title={`Remove the top-up ${topUp.reference}`}
      submit="Remove top-up"
      danger
      license={{ id }}
      kind="remove_top_up"
      change={{ top_up: topUp.id }}
      successMessage={() => 'The top-up was removed.'}
      onClose={onClose}
    >
      <Text size="sm">
        {topUp.held > 0 && `Applications can still spend the ${grouped(topUp.held)} that they hold. `}
        No payment is refunded. This cannot be undone, and the reference cannot be used again.
      </Text>
    </ChangeDialog>
  );
}

export function ReleaseDialog({ license: id, hold, onClose }: Props & { hold: Hold }) {
  return (
    <SaveDialog
      title={`Release the hold of ${hold.host ?? 'this computer'}`}
      submit="Release hold"
      danger
      input={hold.id}
      send={(hold, header) =>
        api.POST('/api/v1/licenses/{id}/release-hold', { params: { path: { id }, header }, body: { hold } })
      }
      successMessage={() => 'The hold was released.'}
      onClose={onClose}
    >
      <Text size="sm">
        The {grouped(hold.held)} {hold.meter} are not charged, and go back to their allowance or top-up unless that has
        ended. What the computer has spent since its last report on {dateText(hold.reported_at)} is never counted, so
        release only the hold of a computer that will not report again.
      </Text>
    </SaveDialog>
  );
}
