import { Text } from '@mantine/core';
import type { ReactNode } from 'react';
import type { Change } from '../api/useSave';
import { useReason } from '../forms/useReason';
import { SaveDialog } from './SaveDialog';

interface Props<Output> extends Change<string, Output> {
  title: string;
  submit: string;
  /** Who reads the reason, if not the affected users. */
  readers?: string;
  onClose: () => void;
  children: ReactNode;
}

/** Asks for a reason that the affected users see. */
export function ReasonDialog<Output>({ readers, children, ...dialog }: Props<Output>) {
  const { form, reason, input } = useReason('Moved to another machine', readers);
  return (
    <SaveDialog {...dialog} danger form={form} send={(_, header) => dialog.send(reason, header)}>
      <Text size="sm">{children}</Text>
      {input}
    </SaveDialog>
  );
}
