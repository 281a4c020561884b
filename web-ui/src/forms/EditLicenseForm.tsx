import { Select, Textarea } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { type License, queries } from '../api/queries';
import { useIsSite } from '../api/sites';
import { useDraft } from '../drafts';
import { followsStripe } from '../format/billing';
import { entitlementsProblem, entitlementsText, parseEntitlements } from '../format/entitlements';
import { boughtSeats, countsComputers, seatCount, seatNoun, seatNumber } from '../format/seats';
import { ChangeDialog } from '../preview/ChangeDialog';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { asksForLargeEntitlements, LargeEntitlements } from './LargeEntitlements';
import { SeatsInput } from './SeatsInput';

export function EditLicenseForm({ license, onClose }: { license: License; onClose: () => void }) {
  const plans = useQuery(queries.allPlans);
  const isSite = useIsSite();
  const [isLarge, setLarge] = useState(false);
  const form = useForm({
    initialValues: {
      plan: license.plan.id as string,
      seats: (license.seats.own ?? '') as number | '',
      entitlements: entitlementsText(license.entitlements),
    },
    validate: { entitlements: entitlementsProblem },
    onValuesChange: () => setLarge(false),
  });
  useDraft(form);
  const [{ values }, initial] = [form, form.getInitialValues()];
  // Only edited values are sent, so that another person's change of the others stays.
  const edits = form.isValid() && {
    ...(values.plan !== initial.plan && { plan: values.plan }),
    ...(values.seats !== initial.seats && { seats: values.seats === '' ? null : values.seats }),
    ...(values.entitlements !== initial.entitlements && { entitlements: parseEntitlements(values.entitlements) }),
  };
  const change = (confirm_large_entitlements: boolean) =>
    edits && Object.keys(edits).length > 0 ? { ...edits, confirm_large_entitlements } : undefined;
  const own =
    plans.data?.items.filter(
      ({ id, product, archived, kind }) =>
        product === license.product.id && (id === initial.plan || !(archived || kind === 'trial')),
    ) ?? [];
  const plan = own.find(({ id }) => id === values.plan);
  return (
    <ChangeDialog
      title={`Edit plan and ${countsComputers(license) ? 'computers' : 'seats'}`}
      submit={isLarge ? 'Save anyway' : 'Save'}
      license={license}
      kind="update"
      change={change(isLarge)}
      previewed={change(true)}
      form={form}
      fields={{ plan: {}, seats: {}, entitlements: {} }}
      note={isLarge ? <LargeEntitlements /> : undefined}
      successMessage={(after) =>
        `The license has ${after.plan.name} with ${seatCount(boughtSeats(after.seats), seatNoun(after))}.`
      }
      onError={(problem) => asksForLargeEntitlements(problem) && setLarge(true)}
      onClose={onClose}
    >
      {followsStripe(license) && (
        <Callout tone="warn" title="This license follows a subscription">
          A change here charges nothing, and lasts until the plan or seats change at Stripe. To charge for it, use the
          license's Billing panel.
        </Callout>
      )}
      {plans.error && <ErrorMessage error={plans.error} />}
      <Select
        label="Plan"
        allowDeselect={false}
        disabled={isSite}
        data={own.map(({ id, name }) => ({ value: id, label: name }))}
        {...form.getInputProps('plan')}
      />
      <SeatsInput
        label={countsComputers(plan ?? license) ? 'Computers' : 'Seats'}
        description={
          isSite
            ? 'Only a pool that has all granted seats can leave this empty. It then follows renewals.'
            : `Leave empty to use the plan's number${plan ? ` (${seatNumber(plan.seats)})` : ''}.`
        }
        fallback={plan?.seats}
        {...form.getInputProps('seats')}
      />
      {!isSite && (
        <Textarea
          label="Entitlements"
          description="One per line: a name, or name = value. They override those of the plan."
          autosize
          minRows={2}
          {...form.getInputProps('entitlements')}
        />
      )}
    </ChangeDialog>
  );
}
