import { Text, TextInput } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { useDraftValue } from '../drafts';
import { BulkDialog } from '../ui/BulkDialog';

type Answer = Promise<{ data?: unknown; error?: unknown; response: Response }>;

/** Applies a change with a reason, which the affected users see, to many objects. */
export function BulkReasonForm<Item>(props: {
  title: string;
  submit: string;
  items: Item[];
  name: (item: Item) => string;
  send: (item: Item, reason: string, header: { 'Idempotency-Key': string }) => Answer;
  successMessage: string;
  onClose: () => void;
  onDone: () => void;
  children: ReactNode;
}) {
  const { send, children, ...dialog } = props;
  const [reason, setReason] = useDraftValue('');
  const [isMissing, setMissing] = useState(false);
  return (
    <BulkDialog
      {...dialog}
      danger
      send={(item, header) => send(item, reason.trim(), header)}
      validate={() => {
        setMissing(!reason.trim());
        return reason.trim() !== '';
      }}
    >
      <Text size="sm">{children}</Text>
      <TextInput
        label="Reason"
        description="The affected users see it."
        maxLength={200}
        value={reason}
        error={isMissing && !reason.trim() && 'Enter a reason. The affected users see it.'}
        onChange={(event) => setReason(event.currentTarget.value)}
        data-autofocus
      />
    </BulkDialog>
  );
}
