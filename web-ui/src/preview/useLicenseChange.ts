// Previews a change of a license while it is typed, and saves exactly what was previewed.
import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { Problem } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import {
  type Answers,
  type Bodies,
  essence,
  type Header,
  type Kind,
  previewQuery,
  type Reply,
  sendPreviewed,
} from './changes';

export interface LicenseChange<K extends Kind> {
  license: Pick<License, 'id'> & Partial<Pick<License, 'seat'>>;
  kind: K;
  /** The body of the call. Undefined if there is nothing to change. */
  change: Bodies[K] | undefined;
  /** What to preview instead of `change`, if an input has no effect on the result, such as a reason. */
  previewed?: Bodies[K];
  /** A further call, after the change has succeeded. */
  followUp?: (header: Header) => Reply<Answers[K]>;
  successMessage: (answer: Answers[K]) => string;
  onError?: (problem: Problem) => void;
  onClose: () => void;
}

/** Returns a change once the user has stopped typing, and whether that is the latest one. */
export function useSettled<Change>(change: Change | undefined): [Change | undefined, boolean] {
  const text = JSON.stringify(change);
  const [settled] = useDebouncedValue(text, 250);
  return [settled && JSON.parse(settled), settled === text];
}

export function useLicenseChange<K extends Kind>(options: LicenseChange<K>) {
  const { license, kind, change, previewed = change, followUp } = options;
  const [settled, isSettled] = useSettled(previewed);
  const query = useQuery({ ...previewQuery(license.id, kind, settled), placeholderData: keepPreviousData });
  const save = useSave({
    send: async (input: { change: Bodies[K]; version: number }, header) => {
      const answer = await sendPreviewed({ id: license.id, kind, ...input }, header);
      return followUp && answer.response.ok ? followUp(header) : answer;
    },
    successMessage: options.successMessage,
    onDone: options.onClose,
  });
  const onError = (problem: Problem) => {
    if (problem.code === 'CONFLICT') void query.refetch();
    options.onError?.(problem);
  };
  const refusal = previewed && isSettled ? query.error : null;
  const preview = previewed && !query.error ? query.data : undefined;
  const isCurrent = isSettled && !query.isFetching;
  const [read, setRead] = useState<{ change: string; essence: string }>();
  // With the same preview, a conflict means that the license's state does not allow the change.
  const isOutdated =
    preview !== undefined && read?.change === (JSON.stringify(change) ?? '') && read.essence !== essence(preview);
  const confirm = async () => {
    if (!change || !preview || !isCurrent) return;
    setRead({ change: JSON.stringify(change), essence: essence(preview) });
    // After a lost answer, the same request must be sent again.
    const { data = preview, error } = save.error?.isTemporary ? query : await query.refetch();
    if (!error && essence(data) === essence(preview)) save.mutate({ change, version: preview.version }, { onError });
  };
  const isAboutInput = JSON.stringify(save.variables?.change) === JSON.stringify(change);
  return {
    preview,
    /** Why there is no preview. */
    refusal,
    reload: () => query.refetch(),
    waits: previewed !== undefined && !(preview && isCurrent),
    isOutdated,
    isSaving: save.isPending || save.isSuccess,
    saveError: isAboutInput && !isOutdated && isCurrent ? save.error : null,
    save: confirm,
  };
}
