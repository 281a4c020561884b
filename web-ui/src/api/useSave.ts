// Sends a change from a form or a button.
import { notifications } from '@mantine/notifications';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef } from 'react';
import { discardDraft, draftKey } from '../drafts';
import { Problem, sendChange } from './client';

export interface Change<Input, Output> {
  /** The call, with its idempotency key. */
  send: (
    input: Input,
    header: { 'Idempotency-Key': string },
  ) => Promise<{ data?: Output; error?: unknown; response: Response }>;
  /** The confirmation to show afterwards. */
  successMessage?: (output: Output) => string;
  onDone?: (output: Output) => void;
}

/** A mutation with an idempotency key: pressing the button again after an error does not repeat a change that was applied. */
export function useSave<Input, Output>({ send, successMessage, onDone }: Change<Input, Output>) {
  const client = useQueryClient();
  const unanswered = useRef<{ input: string; key: string } | null>(null);
  const answered = useRef('');
  return useMutation<Output, Problem, Input, string | null>({
    onMutate: draftKey,
    mutationFn: async (input) => {
      const text = JSON.stringify(input) ?? '';
      const key = unanswered.current?.input === text ? unanswered.current.key : crypto.randomUUID();
      unanswered.current = { input: text, key };
      try {
        const output = await sendChange(() => send(input, { 'Idempotency-Key': key }));
        [unanswered.current, answered.current] = [null, key];
        return output;
      } catch (error) {
        if (error instanceof Problem && !error.isTemporary) unanswered.current = null;
        throw error;
      }
    },
    onError: (error) => {
      // A conflict means that the page shows outdated data, so reload it.
      if (error.code === 'CONFLICT') void client.invalidateQueries();
    },
    onSuccess: (output, _, draft) => {
      discardDraft(draft);
      void client.invalidateQueries();
      const message = successMessage?.(output);
      // A double tap gets two answers. With the id, the message is shown once.
      if (message) notifications.show({ id: answered.current, message });
      onDone?.(output);
    },
  });
}
