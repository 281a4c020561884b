// Dialogs with a form, and dialogs that ask for a reason.
import { Button, Group, Modal, Stack, Text, TextInput } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { discardDraft, useDraftValue } from '../drafts';
import { ErrorMessage } from './ErrorMessage';
import { useReturnFocus } from './returnFocus';

export function FormDialog(props: {
  title: string;
  submit: string;
  /** Replaces "Cancel" where that would be ambiguous. */
  dismiss?: string;
  danger?: boolean;
  busy: boolean;
  /** Disables the submit button until the data for the decision has loaded. */
  waits?: boolean;
  error?: Error | null;
  /** Shown instead of the error. */
  note?: ReactNode;
  onSubmit: () => void;
  onClose: () => void;
  children: ReactNode;
  extra?: ReactNode;
}) {
  useReturnFocus();
  const cancel = () => {
    discardDraft();
    props.onClose();
  };
  return (
    <Modal opened onClose={props.onClose} title={props.title} size="lg" closeButtonProps={{ 'aria-label': 'Close' }}>
      <form
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          const days = event.currentTarget.querySelectorAll<HTMLInputElement>('[type=date]');
          if ([...days].every((day) => day.reportValidity())) props.onSubmit();
        }}
      >
        <Stack gap="sm">
          {props.children}
          {props.note ?? (props.error && <ErrorMessage error={props.error} />)}
          <Group justify="flex-end" mt="xs">
            {props.extra}
            <Button variant="default" onClick={cancel}>
              {props.dismiss ?? 'Cancel'}
            </Button>
            <Button
              type="submit"
              color={props.danger ? 'red.9' : undefined}
              data-danger={props.danger || undefined}
              loading={props.busy}
              disabled={props.waits}
              // An input that loses the focus can move this button away from the pointer, so it keeps it until the click.
              onMouseDown={(event) => event.preventDefault()}
              onClick={(event) => event.detail > 0 && event.currentTarget.focus()}
            >
              {props.submit}
            </Button>
          </Group>
        </Stack>
      </form>
    </Modal>
  );
}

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
  const [reason, setReason] = useDraftValue('');
  const readers = props.readers ?? 'The affected users see it.';
  const [missing, setMissing] = useState(false);
  return (
    <FormDialog
      title={props.title}
      submit={props.submit}
      danger
      busy={props.save.isPending}
      error={props.save.error}
      onClose={props.onClose}
      onSubmit={() => (reason.trim() ? props.save.mutate(reason.trim()) : setMissing(true))}
    >
      <Text size="sm">{props.children}</Text>
      <TextInput
        label="Reason"
        description={readers}
        placeholder="Moved to another machine"
        maxLength={200}
        value={reason}
        error={missing && !reason.trim() ? `Enter a reason. ${readers}` : null}
        onChange={(event) => setReason(event.currentTarget.value)}
        data-autofocus
      />
    </FormDialog>
  );
}
