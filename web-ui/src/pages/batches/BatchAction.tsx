// Downloads, suspends or reinstates the keys of a batch, with progress. After an error, the button continues the work.

import { Progress, Text } from '@mantine/core';
import { notifications } from '@mantine/notifications';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { type Batch, batches, eachPage } from '../../api/batches';
import { SERVER_URL } from '../../basePath';
import { quantity } from '../../format/refusal';
import { dateText } from '../../format/time';
import { Callout } from '../../ui/Callout';
import { downloadCsv } from '../../ui/download';
import { FormDialog } from '../../ui/FormDialog';

export type Action = Parameters<typeof eachPage>[1];

const SUBMIT = { keys: 'Download keys', suspend: 'Suspend unused keys', reinstate: 'Reinstate keys' };

const WORKING = ['missing', 'unused', 'used', 'redeemed'];
const STOPPED = ['suspended', 'revoked', 'expired', 'replaced'];

/** Such as "1 working key (1 used). Not working: 49 suspended." */
function statusText(count: (status: string) => number | undefined) {
  const sum = (statuses: string[]) => statuses.reduce((sum, status) => sum + (count(status) ?? 0), 0);
  const each = (statuses: string[]) =>
    statuses
      .filter(count)
      .map((status) => `${count(status)?.toLocaleString('en')} ${status.replace('missing', 'new')}`);
  const working = `${quantity(sum(WORKING), 'working key')}${sum(WORKING) ? ` (${each(WORKING).join(', ')})` : ''}.`;
  return sum(STOPPED) ? `${working} Not working: ${each(STOPPED).join(', ')}.` : working;
}

export function BatchAction({ batch, action, onClose }: { batch: Batch; action: Action; onClose: () => void }) {
  const client = useQueryClient();
  const fresh = useQuery({ ...batches.one(batch.name), refetchOnMount: 'always' });
  const preview = fresh.isFetchedAfterMount ? fresh.data?.preview : undefined;
  const [percent, setPercent] = useState(0);
  const work = useMutation({
    mutationFn: () => eachPage(batch, action, setPercent),
    onSettled: () => void client.invalidateQueries(),
    onSuccess: (pages) => {
      const keys = pages.flatMap(({ keys = [] }) => keys);
      const changed = quantity(
        pages.reduce((sum, { changed }) => sum + changed, 0),
        'key',
      );
      let message = `${action === 'suspend' ? 'Suspended' : 'Reinstated'}: ${changed}.`;
      if (action === 'keys') {
        downloadCsv(batch.name, keys, [
          ['Key', ({ license_key }) => license_key],
          ['Id', ({ license_id }) => license_id],
          ['Status', ({ status }) => status],
        ]);
        message = `Saved: ${statusText((status) => keys.filter((key) => key.status === status).length)}`;
      }
      notifications.show({ message });
      onClose();
    },
  });
  const redeeming = batch.redeemable ? `Buyers redeem them at ${SERVER_URL}/redeem.` : 'Buyers cannot redeem them.';
  const texts = preview && {
    keys: `The file has ${statusText((status) => preview.keys[status])} ${redeeming} You can download it again.`,
    suspend:
      preview.suspend === 0
        ? 'This batch has no unused key that works.'
        : `Unused keys that stop working: ${preview.suspend}. A key that was sold but not yet used is among them. You can reinstate them.`,
    reinstate: `Keys that are reinstated: ${preview.reinstate}. Licenses that you have suspended one by one stay suspended.`,
  };
  return (
    <FormDialog
      title={`Batch ${batch.name}`}
      submit={SUBMIT[action]}
      danger={action === 'suspend'}
      busy={work.isPending}
      waits={!preview}
      error={work.error ?? fresh.error}
      onSubmit={() => work.mutate()}
      onClose={onClose}
    >
      {batch.existed && (
        <Callout tone="warn" title="This batch exists already">
          {`It was created on ${dateText(batch.created_at)}, and these are its keys. For new keys, choose another name.`}
        </Callout>
      )}
      <Text size="sm">{texts?.[action] ?? 'Counting the keys …'}</Text>
      {work.isPending && <Progress value={percent} aria-label="Progress" />}
    </FormDialog>
  );
}
