import { Modal, Stack } from '@mantine/core';
import type { ReactNode } from 'react';
import { useReturnFocus } from './returnFocus';

/** A dialog without a form. */
export function DetailDialog(props: { title: string; onClose: () => void; children: ReactNode }) {
  useReturnFocus();
  return (
    <Modal opened onClose={props.onClose} title={props.title} size="lg" closeButtonProps={{ 'aria-label': 'Close' }}>
      <Stack gap="sm">{props.children}</Stack>
    </Modal>
  );
}
