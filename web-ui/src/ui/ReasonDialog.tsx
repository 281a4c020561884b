import { Text } from '@mantine/core';
import type { ReactNode } from 'react';
import { useReason } from '../forms/useReason';
import { FormDialog } from './FormDialog';

/** Asks for a reason that the affected users see. */
export function ReasonDialog(props: {
  title: string;
  submit: string;
  /** Who reads the reason, if not the affected users. */
  readers?: string;
  save: { mutate: (reason: string) => void; isPending: boolean; error: Error | null };
  onClose: () => void;
  children: ReactNode;
}) {
  const { form, reason, input } = useReason('Moved to another machine', props.readers);
  return (
    <FormDialog
      title={props.title}
      submit={props.submit}
      danger
      busy={props.save.isPending}
      error={props.save.error}
      onClose={props.onClose}
      onSubmit={form.onSubmit(() => props.save.mutate(reason))}
    >
      <Text size="sm">{props.children}</Text>
      {input}
    </FormDialog>
  );
}
