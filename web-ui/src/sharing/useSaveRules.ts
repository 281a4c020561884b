import { useState } from 'react';
import { api } from '../api/client';
import type { Rules } from '../api/sharing';
import { useSave } from '../api/useSave';

export type RulesChange = Partial<Omit<Rules, 'version'>>;

/** Saves a change of `base`. It fails with a conflict if another person has changed the rules since. */
export function useSaveRules(license: string, base: Rules, onDone?: () => void) {
  return useSave({
    send: (change: RulesChange, header) => {
      const { version, ...rest } = base;
      const body = { ...rest, ...change, if_version: version };
      return api.PUT('/api/v1/licenses/{id}/rules', { params: { path: { id: license }, header }, body });
    },
    successMessage: () => 'The rules were saved. They apply to new requests.',
    onDone,
  });
}

/** The rules as they were when a dialog was opened: its position must not come to mean another rule. */
export const useOpenedRules = (rules: Rules) => useState(rules)[0];
