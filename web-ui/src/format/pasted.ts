// Recognises what people paste into a search: license keys, refusal links and ids.
import { addressesIn } from './addresses';

/** Removes what mail programs and documents add: line breaks, invisible characters, quotes, and other kinds of dashes. */
const cleaned = (text: string) =>
  text
    .replace(/[\u200B-\u200D\u2060\uFEFF\u00AD]/g, '')
    .replace(/[\u2010-\u2015\u2212]/g, '-')
    .trim()
    .replace(/^["'“”‘’<]+|["'“”‘’>]+$/g, '');

/**
 * The last five characters of a license key, by which licenses are found. Takes a whole key or its last groups, and forgives
 * the same mistakes as the server. Returns null for any other text.
 */
export function keyHint(text: string): string | null {
  const compact = cleaned(text).replace(/\s+/g, '');
  const isWhole = /^[a-z0-9]{1,16}-([a-z0-9]-?){30}$/i.test(compact);
  // A name such as "curie-labor" has no digits; the last groups of a key nearly always do.
  const isEnd = /^-?([a-z0-9]{5}-)+[a-z0-9]{5}$/i.test(compact) && /\d/.test(compact);
  if (!isWhole && !isEnd) return null;
  return compact.slice(-5).toUpperCase().replaceAll('O', '0').replace(/[IL]/g, '1');
}

/** Texts that may be a whole key: all of the text, and a few of its words. Keys from other systems have any form. */
export function keyCandidates(text: string): string[] {
  const line = cleaned(text).replace(/[\r\n\t]/g, '');
  const words = cleaned(text)
    .split(/\s+/)
    .map((word) => word.replace(/^[^a-z0-9]+|[^a-z0-9]+$/gi, ''))
    .filter((word) => /[\d-]/.test(word) && !word.includes('@'));
  const candidates = new Set([keyIn(line) ?? line, ...words]);
  return [...candidates].filter((key) => /^[ -~]{8,2048}$/.test(key)).slice(0, 4);
}

/** The first of usher's keys in a text. A line break in it may have become a space. */
const keyIn = (line: string) =>
  /(?<![a-z0-9])[a-z0-9]{1,16}((\s?-\s?[a-z0-9]{5}){6}|-[a-z0-9]{30})(?![a-z0-9])/i.exec(line)?.[0].replace(/\s/g, '');

/** What to search for in a line from a mail: its license key, else its first address, else all of it. */
export function searchTerm(text: string): string {
  const line = cleaned(text);
  // Lists show the end of a key after an ellipsis.
  return keyIn(line) ?? addressesIn(line)[0] ?? line.replace(/^(…|\.{3})(?=.)/, '');
}

/** The secret of a refusal link, or null. */
export const refusalLink = (text: string) => /why_[\w-]+/.exec(cleaned(text).replace(/[\r\n]+/g, ''))?.[0] ?? null;

/** The first id in a text, such as `ref_…` or `lic_…`, or null. */
export const pastedId = (text: string) => /\b(lic|cus|prd|pln|per|ref|ses|act)_[0-9a-z]+/.exec(text)?.[0] ?? null;

/** The id of the request in an application's error, or null. */
export const requestId = (text: string) => /\breq_[0-9a-z]+/.exec(text)?.[0] ?? null;

/** The first of Stripe's ids of a sale in a text, or the number of an invoice if that is all of the text. Otherwise null. */
export const saleName = (text: string) =>
  (/\b(in|pi|ch|py|re|dp|du|cs|sub)_[a-z_]*[\dA-Z]\w+/.exec(text) ??
    /^#?([A-Z0-9]{2,12}-\d{4,8})$/i.exec(cleaned(text)))?.[0]
    .replace(/^#/, '')
    .replace(/^[^_]+$/, (number) => number.toUpperCase()) ?? null;
