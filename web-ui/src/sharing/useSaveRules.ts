import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../api/client';
import { type Rules, sharing } from '../api/sharing';
import { useSave } from '../api/useSave';

type RulesChange = Partial<Omit<Rules, 'version' | 'warnings'>>;

/** Saves a change of `base`. It fails with a conflict if another person has changed the rules since. */
export function useSaveRules(license: string, base: Rules, onDone?: () => void) {
  const client = useQueryClient();
  return useSave({
    send: (change: RulesChange, header) => {
      const { version, warnings: _, ...rest } = base;
      return api.PUT('/api/v1/licenses/{id}/rules', {
        params: { path: { id: license }, header },
        body: { ...rest, ...change, if_version: version },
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

/** The rules as they were when the dialog was opened, so that the dialog's index keeps pointing to the same rule. */
export const useOpenedRules = (rules: Rules) => useState(rules)[0];
