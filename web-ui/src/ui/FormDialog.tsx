// A dialog with a form.
import { Button, Group, Modal, Stack } from '@mantine/core';
import type { ReactNode } from 'react';
import { discardDraft } from '../drafts';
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
