// Sends the same change for many objects, one after the other.
import { useQueryClient } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { Problem, sendChange } from './client';

export interface Outcome<Item> {
  item: Item;
  key: string;
  /** The body of the answer. */
  data?: unknown;
  /** Missing if the change went through. */
  error?: Error;
}

type Answer = Promise<{ data?: unknown; error?: unknown; response: Response }>;

interface Bulk<Item> {
  /** The items that were tried so far, with their results. */
  outcomes: Outcome<Item>[];
  isRunning: boolean;
  /** Tries all items that did not go through yet, and returns the results of all. */
  run: (items: Item[], send: (item: Item, header: { 'Idempotency-Key': string }) => Answer) => Promise<Outcome<Item>[]>;
}

/** `id` identifies an item across attempts. */
export function useBulk<Item>(id: (item: Item) => string = String): Bulk<Item> {
  const client = useQueryClient();
  const [outcomes, setOutcomes] = useState<Outcome<Item>[]>([]);
  const [isRunning, setRunning] = useState(false);
  const done = useRef(new Map<string, Outcome<Item>>());
  const run: Bulk<Item>['run'] = async (items, send) => {
    setRunning(true);
    for (const item of items) {
      const before = done.current.get(id(item));
      if (before && !before.error) continue;
      // After a temporary error the first call may still have been applied, so the retry reuses its idempotency key.
      const key = before?.error instanceof Problem && before.error.isTemporary ? before.key : crypto.randomUUID();
      const result = await sendChange(() => send(item, { 'Idempotency-Key': key })).then(
        (data) => ({ data }),
        (error: Error) => ({ error }),
      );
      done.current.set(id(item), { item, key, ...result });
      setOutcomes([...done.current.values()]);
      // After a 401, the remaining calls would fail too.
      if ('error' in result && result.error instanceof Problem && result.error.status === 401) break;
    }
    setRunning(false);
    void client.invalidateQueries();
    return [...done.current.values()];
  };
  return { outcomes, isRunning, run };
}
