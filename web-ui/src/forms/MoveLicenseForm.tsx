import { Checkbox, Text } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useState } from 'react';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { useDraft } from '../drafts';
import { ChangeDialog } from '../preview/ChangeDialog';
import type { Header } from '../preview/changes';
import { Callout } from '../ui/Callout';
import { CustomerSelect } from './CustomerSelect';

export function MoveLicenseForm({ license, onClose }: { license: License; onClose: () => void }) {
  const [from] = useState(license.customer);
  const form = useForm({
    initialValues: { customer: '', redeemable: false },
    validate: { customer: (id) => (id && id !== from.id ? null : 'Choose another customer.') },
  });
  useDraft(form);
  const { customer, redeemable } = form.values;
  const makeRedeemable = (header: Header) =>
    api.PATCH('/api/v1/licenses/{id}', { params: { path: { id: license.id }, header }, body: { redeemable } });
  return (
    <ChangeDialog
      title="Move to another customer"
      submit="Move license"
      license={license}
      kind="move"
      change={{ customer }}
      followUp={redeemable ? makeRedeemable : undefined}
      form={form}
      fields={{ customer: {} }}
      successMessage={({ customer }) => `The license now belongs to ${customer.name}.`}
      onClose={onClose}
    >
      <CustomerSelect {...form.getInputProps('customer')} />
      <Text size="sm">
        The key, the seats in use, the named seats and the computers go to the new customer, who does not see earlier
        users or refusals. Payments and invoices do not move.
      </Text>
      <Checkbox
        label="Let the holder of the key redeem it"
        description="For moving it back to its reseller. Anyone with the key can then take it, and the customer's people do not see it."
        {...form.getInputProps('redeemable', { type: 'checkbox' })}
      />
      {license.rules ? (
        <Callout tone="warn" title="The rules move too">
          The rules of {from.name} still apply afterwards, and may refuse the new customer. Check them on this page.
        </Callout>
      ) : null}
      <Text size="sm">
        Applications keep running. To lock <b>{from.name}</b> out, make a new key afterwards and end the sessions.
      </Text>
    </ChangeDialog>
  );
}
