// The temporary parts of a license, each valid until a date: extra seats, and the previous key.

import { Button, Group, Text } from '@mantine/core';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { usePermissions } from '../auth/login';
import { quantity } from '../format/refusal';
import { seatNoun } from '../format/seats';
import { dateText } from '../format/time';
import { ChangeDialog } from '../preview/ChangeDialog';
import { SaveDialog } from '../ui/SaveDialog';
import { useDialog } from '../ui/useDialog';

export function TemporaryTerms({ license }: { license: License }) {
  const { status, seats, previous_key } = license;
  const may = usePermissions();
  const { dialog, open, close } = useDialog<'end-extra-seats' | 'end-previous-key'>();
  if (status === 'revoked') return null;
  const noun = `extra ${seatNoun(license)}`;
  const button = (name: Parameters<typeof open>[0], text: string) => (
    <Button variant="default" size="compact-xs" onClick={() => open(name)}>
      {text} …
    </Button>
  );
  return (
    <>
      {seats.extra && (
        <Group gap="xs" mt="sm">
          <Text size="sm">{`Includes ${quantity(seats.extra.seats, noun)} until ${dateText(seats.extra.until)}.`}</Text>
          {may.sell && button('end-extra-seats', `End ${noun}s`)}
        </Group>
      )}
      {previous_key && (
        <Group gap="xs" mt="sm">
          <Text size="sm">{`The old key …${previous_key.key_hint} works until ${dateText(previous_key.until)}.`}</Text>
          {may.support && button('end-previous-key', 'Stop the old key')}
        </Group>
      )}
      {dialog === 'end-extra-seats' && (
        <ChangeDialog
          title={`End ${noun}s`}
          submit={`End ${noun}s`}
          danger
          license={license}
          kind="end_extra_seats"
          change={{}}
          successMessage={() => `The ${noun}s have ended.`}
          onClose={close}
        />
      )}
      {dialog === 'end-previous-key' && <StopOldKey id={license.id} onClose={close} />}
    </>
  );
}

function StopOldKey({ id, onClose }: { id: string; onClose: () => void }) {
  return (
    <SaveDialog
      title="Stop the old key"
      submit="Stop the old key"
      danger
      send={(_, header) => api.POST('/api/v1/licenses/{id}/end-previous-key', { params: { path: { id }, header } })}
      successMessage={() => 'The old key no longer works.'}
      onClose={onClose}
    >
      <Text size="sm">This cannot be undone. Live sessions continue, but every new start needs the new key.</Text>
    </SaveDialog>
  );
}
