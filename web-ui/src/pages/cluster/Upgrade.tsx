import { Button, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { queries } from '../../api/queries';
import { dateTimeText } from '../../format/time';
import { Warnings } from '../../ui/Callout';
import { Panel } from '../../ui/PageLayout';
import { SaveDialog } from '../../ui/SaveDialog';
import { useDialog } from '../../ui/useDialog';

/** Shown while an upgrade is not finished. */
export function Upgrade({ mayChange }: { mayChange: boolean }) {
  const { data } = useQuery(queries.upgrade);
  const { dialog, open, close } = useDialog<'finish'>();
  if (!data || data.finished) return null;
  const { waiting_for, finishes_at, waits_for_backup, held_by } = data;
  return (
    <Panel title="Upgrade in progress">
      <Stack gap="sm">
        <Text size="sm">
          Until the upgrade is finished, you can return any node to usher 0.5.0, and some new features are not
          available.
          {finishes_at && ` It is finished automatically on ${dateTimeText(finishes_at)}.`}
          {waits_for_backup && ' It is not finished automatically while there is no current backup.'}
          {held_by.length > 0 &&
            ` It is not finished automatically: upgrade.finish is manual on ${held_by.join(', ')}.`}
        </Text>
        <Warnings warnings={waiting_for} />
        {mayChange && waiting_for.length === 0 && (
          <Button variant="default" w="fit-content" onClick={() => open('finish')}>
            Finish now …
          </Button>
        )}
      </Stack>
      {dialog === 'finish' && <Finish onClose={close} />}
    </Panel>
  );
}

function Finish({ onClose }: { onClose: () => void }) {
  return (
    <SaveDialog
      title="Finish the upgrade"
      submit="Finish upgrade"
      danger
      send={(_, header) => api.POST('/api/v1/cluster/upgrade/finish', { params: { header } })}
      successMessage={() => 'The upgrade is finished.'}
      onClose={onClose}
    >
      <Text size="sm">This cannot be undone. The previous release then refuses the data of the nodes.</Text>
    </SaveDialog>
  );
}
