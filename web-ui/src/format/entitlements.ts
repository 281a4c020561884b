// Entitlements as text: one per line, either `name` or `name = value`.
import type { Schemas } from '../api/client';

export type Entitlements = Schemas['Entitlements'];

export function entitlementsText(entitlements: Entitlements): string {
  return Object.entries(entitlements)
    .map(([name, value]) => (value === true ? name : `${name} = ${JSON.stringify(value)}`))
    .join('\n');
}

/** Parses entitlements; throws an error that quotes the invalid line. */
export function parseEntitlements(text: string): Entitlements {
  const entitlements: Entitlements = {};
  for (const line of text.split('\n').map((line) => line.trim())) {
    if (!line) continue;
    const [, name, value] = /^([A-Za-z0-9_.-]+)\s*(?:=\s*(.+))?$/.exec(line) ?? [];
    if (!name) throw new Error(`"${line}" is not valid. Write a name, or name = value.`);
    entitlements[name] = value === undefined ? true : parseValue(value);
  }
  return entitlements;
}

function parseValue(value: string): true | number | string {
  if (value === 'true') return true;
  if (/^-?\d+$/.test(value) && Number.isSafeInteger(Number(value))) return Number(value);
  return value.replace(/^"(.*)"$/, '$1');
}

/** The error message for invalid entitlements, or null. */
export function entitlementsProblem(text: string): string | null {
  try {
    parseEntitlements(text);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

const BORROW_DAYS = 'usher.borrow_days';

/** The longest loan in days, and the text of the other entitlements. */
export function splitBorrowing(all: Entitlements): { borrow_days: number | ''; entitlements: string } {
  const { [BORROW_DAYS]: days, ...others } = all;
  return typeof days === 'number'
    ? { borrow_days: days, entitlements: entitlementsText(others) }
    : { borrow_days: '', entitlements: entitlementsText(all) };
}

/** The reverse of `splitBorrowing`, in the server's order. */
export function joinBorrowing(text: string, days: number | ''): Entitlements {
  const all = { ...parseEntitlements(text), ...(days !== '' && { [BORROW_DAYS]: days }) };
  return Object.fromEntries(Object.entries(all).sort(([one], [other]) => (one < other ? -1 : 1)));
}
