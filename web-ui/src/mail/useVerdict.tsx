// Waits for the result of a test, which the leader runs in the background.
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';
import { sentence } from '../forms/useFieldErrors';
import { Callout } from '../ui/Callout';

const PAUSE_MS = 400;
const POLLS_MAX = 150;

/** `errorOf` returns `undefined` while the test runs, and `null` if it has passed. The mutation's data is that error. */
export function useVerdict<Input, Answer>(
  read: (input: Input) => Promise<Answer>,
  errorOf: (answer: Answer) => string | null | undefined,
  onPassed: (answer: Answer) => void,
) {
  const client = useQueryClient();
  const isShown = useRef(false);
  useEffect(() => {
    isShown.current = true;
    return () => {
      isShown.current = false;
    };
  }, []);
  return useMutation({
    mutationFn: async (input: Input) => {
      for (let poll = 0; poll < POLLS_MAX && isShown.current; poll++) {
        const answer = await read(input);
        const error = errorOf(answer);
        if (error === null && isShown.current) onPassed(answer);
        if (error !== undefined) return error;
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
      throw new Error('The test has no result yet. The page Mail will show it.');
    },
    onSettled: () => void client.invalidateQueries(),
  });
}

export function FailureNote({ title, error }: { title: string; error: string }) {
  return (
    <Callout tone="bad" title={title} alert>
      <div style={{ overflowWrap: 'anywhere' }}>{sentence(error)}</div>
    </Callout>
  );
}
