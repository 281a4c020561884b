// The actions on an endpoint that need a confirmation.
import { Checkbox, Select, Text } from '@mantine/core';
import { useState } from 'react';
import { api, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { FormDialog } from '../ui/FormDialog';
import { SaveDialog } from '../ui/SaveDialog';

interface Props {
  webhook: Schemas['Webhook'];
  onClose: () => void;
}

const HOURS = { 1: '1 hour', 24: '24 hours', 168: '7 days' };

function HoursSelect(props: {
  label: string;
  more: { [hours: number]: string };
  value: number;
  onChange: (hours: number) => void;
}) {
  const data = Object.entries({ ...HOURS, ...props.more }).map(([value, label]) => ({ value, label }));
  return (
    <Select
      label={props.label}
      allowDeselect={false}
      data={data}
      value={`${props.value}`}
      onChange={(value) => props.onChange(Number(value))}
    />
  );
}

export function Rotate({
  webhook: { id },
  onClose,
  onDone,
}: Props & { onDone: (webhook: Schemas['Webhook']) => void }) {
  const [hours, setHours] = useState(24);
  return (
    <SaveDialog
      title="Rotate the secret"
      submit="Rotate"
      input={{ overlap_seconds: hours * 3600 }}
      send={(body, header) =>
        api.POST('/api/v1/webhooks/{id}/rotate-secret', { params: { path: { id }, header }, body })
      }
      onDone={onDone}
      onClose={onClose}
    >
      <Text size="sm">During the overlap, the receiver can verify requests with the old or the new secret.</Text>
      <HoursSelect label="Overlap" more={{ 0: 'None' }} value={hours} onChange={setHours} />
    </SaveDialog>
  );
}

export function Replay({ webhook: { id }, onClose }: Props) {
  const [hours, setHours] = useState(24);
  const [all, setAll] = useState(false);
  const save = useSave({
    send: (body: Schemas['WebhookReplay'], header) =>
      api.POST('/api/v1/webhooks/{id}/replay', { params: { path: { id }, header }, body }),
    successMessage: ({ queued }) => `Deliveries queued: ${queued}`,
    onDone: onClose,
  });
  const submit = () =>
    save.mutate({ since: new Date(Date.now() - hours * 3_600_000).toISOString(), include_delivered: all });
  return (
    <FormDialog
      title="Replay events"
      submit="Replay"
      busy={save.isPending}
      error={save.error}
      onSubmit={submit}
      onClose={onClose}
    >
      <HoursSelect label="Events of the last" more={{ 336: '14 days' }} value={hours} onChange={setHours} />
      <Checkbox
        label="Also those that were delivered"
        checked={all}
        onChange={(event) => setAll(event.currentTarget.checked)}
      />
    </FormDialog>
  );
}

export function Remove({ webhook: { id, url }, onClose }: Props) {
  return (
    <SaveDialog
      title="Remove the endpoint"
      submit="Remove"
      danger
      send={(_, header) => api.DELETE('/api/v1/webhooks/{id}', { params: { path: { id }, header } })}
      onClose={onClose}
    >
      <Text size="sm">{url} receives no more events. This cannot be undone.</Text>
    </SaveDialog>
  );
}
