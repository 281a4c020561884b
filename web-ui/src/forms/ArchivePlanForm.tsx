// Archives a plan, or brings it back.
import { Text } from '@mantine/core';
import { api } from '../api/client';
import type { Plan } from '../api/queries';
import { SaveDialog } from '../ui/SaveDialog';

function effectOf({ archived, kind }: Plan): string {
  if (kind === 'trial') {
    return archived
      ? 'New product files have its key again.'
      : 'Its key leaves the product file and the shop does not mention it. Applications that have the key still start trials; to end that, suspend its license.';
  }
  return archived
    ? 'It can get new licenses again. If it has an offer, it is for sale again.'
    : 'It leaves the shop and gets no new licenses. Its licenses work as before, and their customers can renew them.';
}

export function ArchivePlanForm({ plan, onClose }: { plan: Plan; onClose: () => void }) {
  const verb = plan.archived ? 'Bring back' : 'Archive';
  return (
    <SaveDialog
      title={`${verb} ${plan.name}?`}
      submit={verb}
      input={!plan.archived}
      send={(archived, header) =>
        api.PATCH('/api/v1/plans/{id}', { params: { path: { id: plan.id }, header }, body: { archived } })
      }
      successMessage={({ name, archived }) => `${name} is ${archived ? 'archived' : 'back'}.`}
      onClose={onClose}
    >
      <Text size="sm">{effectOf(plan)}</Text>
    </SaveDialog>
  );
}
