import { useEffect } from 'react';
import type { Problem } from '../api/client';
import { fieldErrors } from './fieldErrors';

interface Form {
  setErrors: (errors: { [name: string]: string }) => void;
  getInputNode: (name: string) => { focus: () => void } | null;
}

/** Turns an API message such as "expected 1 to 63 of a-z" into a sentence. */
export const sentence = (text: string) =>
  `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?]$/.test(text) ? '' : '.'}`;

/**
 * Shows the API's validation errors at the inputs and focuses the first one. `fields` maps the API's names to the inputs'
 * names, with the message to show if the API's own is not for users. Returns the error unless the inputs show all of it.
 */
export function useFieldErrors(
  form: Form | undefined,
  problem: Problem | null,
  fields: { [field: string]: { input?: string; message?: string | ((problem: string) => string) } },
  movesFocus = true,
): Problem | null {
  const names = Object.keys(fields);
  const { at, all } = fieldErrors(problem, names);
  // biome-ignore lint/correctness/useExhaustiveDependencies: run once per response
  useEffect(() => {
    if (!problem || !form) return;
    const shown = names.filter((name) => at[name]);
    const inputOf = (name: string) => fields[name]?.input ?? name;
    const textOf = (name: string) => {
      const message = fields[name]?.message ?? sentence;
      return typeof message === 'string' ? message : message(at[name] ?? '');
    };
    form.setErrors(Object.fromEntries(shown.map((name) => [inputOf(name), textOf(name)])));
    if (shown[0] && movesFocus) form.getInputNode(inputOf(shown[0]))?.focus();
  }, [problem]);
  return all ? null : problem;
}
