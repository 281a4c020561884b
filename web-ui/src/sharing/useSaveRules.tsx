import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../api/client';
import { type Rules, sharing } from '../api/sharing';
import { useSave } from '../api/useSave';
import { Callout } from '../ui/Callout';

type RulesChange = Partial<Omit<Rules, 'version' | 'warnings'>>;

/** Saves a change of `base`. It fails with a conflict if another person has changed the rules since. */
export function useSaveRules(license: string, base: Rules, onDone?: () => void) {
  const client = useQueryClient();
  return useSave({
    send: (change: RulesChange, header) => {
      const { version, warnings: _, ...rest } = base;
      const { idle_seconds, self_borrow, ...others } = { ...rest, ...change };
      return api.PUT('/api/v1/licenses/{id}/rules', {
        params: { path: { id: license }, header },
        body: { ...others, idle_seconds: idle_seconds ?? 0, self_borrow: self_borrow ?? 0, if_version: version },
      });
    },
    successMessage: () => 'The rules were saved. They apply to new requests.',
    onDone: (saved) => {
      // The next dialog may open before the page has read the rules again.
      client.setQueryData(sharing.rules(license).queryKey, saved);
      onDone?.();
    },
  });
}

/**
 * For a dialog. `base` is the rules as they were when it was opened, so that its index keeps pointing to the same rule.
 * After a conflict it becomes the latest version, unless the `edited` part has changed too. `dialog` has the
 * props for its `FormDialog`.
 */
export function useRulesDialog(license: string, latest: Rules, onDone: () => void, edited?: (rules: Rules) => unknown) {
  const [base, setBase] = useState(latest);
  const save = useSaveRules(license, base, onDone);
  const [conflicted, setConflicted] = useState<unknown>();
  const isNewer = save.error?.code === 'CONFLICT' && latest.version > base.version;
  const isSame = JSON.stringify(edited?.(base)) === JSON.stringify(edited?.(latest));
  if (isNewer && isSame && conflicted !== save.error) {
    setConflicted(save.error);
    setBase(latest);
  }
  const note = (isNewer || conflicted === save.error) && (
    <Callout tone="warn" title="Another person has changed the rules" alert>
      {isSame
        ? 'Nothing was saved. Save again to apply your change to their version.'
        : 'What you are editing was changed or moved. Close this dialog to see it.'}
    </Callout>
  );
  return { base, save, dialog: { busy: save.isPending, error: save.error, note: note || undefined, onClose: onDone } };
}
