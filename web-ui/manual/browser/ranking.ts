// Finds the sections that answer a question.
import MiniSearch from 'minisearch';
import { stemmer } from 'stemmer';
import { termsFor } from './synonyms';

/** A section of a page. `id` is the section's URL. */
export interface Entry {
  id: string;
  group: string;
  page: string;
  heading: string;
  text: string;
  code: string;
}

export type Result = Entry & { isMatch: (word: string) => boolean };

const RESULTS_MAX = 12;
const FILLERS = new Set(
  'a an and are be can do does for how i if in is it me my of on or our s the to we what when where which why with'.split(
    ' ',
  ),
);
/** Lowers the rank of reference and design pages, because a guide answers most questions better. */
const WEIGHTS: Record<string, number> = { Reference: 0.6, Internals: 0.35 };

/** A name such as SEAT_LIMIT_REACHED or --mail-key counts as a whole and by its parts. */
function words(text: string): string[] {
  const names: string[] = text.toLowerCase().match(/c#|c\+\+|[\p{L}\p{N}]+(?:[_-]+[\p{L}\p{N}]+)*/gu) ?? [];
  return names.flatMap((name) => (/[_-]/.test(name) ? [name, ...name.split(/[_-]+/)] : name));
}

export function searchIn(entries: Entry[]): (question: string) => Result[] {
  const byId = new Map(entries.map((entry) => [entry.id, entry]));
  const index = new MiniSearch<Entry>({
    fields: ['page', 'heading', 'text', 'code'],
    tokenize: words,
    // Indexes the whole word and its singular as well as its stem, so that a mistyped or unfinished word still matches.
    processTerm: (word) => !FILLERS.has(word) && [...new Set([word, word.replace(/(?<=...)s$/, ''), stemmer(word)])],
    searchOptions: {
      processTerm: (word) => !FILLERS.has(word) && stemmer(word),
      boost: { heading: 2, page: 1, code: 0.4 },
      boostTerm: (term) => (/[_-]/.test(term) ? 8 : 1),
      boostDocument: (id) => WEIGHTS[byId.get(id)?.group ?? ''] ?? 1,
      prefix: (_, place, terms) => place === terms.length - 1,
      fuzzy: (term) => (term.length > 5 ? 1 : false),
      weights: { fuzzy: 0.15, prefix: 0.25 },
    },
  });
  index.addAll(entries);
  return (question) =>
    index
      .search([...termsFor(question), question].join(' '))
      .slice(0, RESULTS_MAX)
      .flatMap(({ id, terms }) => {
        const entry = byId.get(id);
        const isMatch = (text: string) =>
          words(text).some((word) => terms.includes(word) || terms.includes(stemmer(word)));
        return entry ? { ...entry, isMatch } : [];
      });
}
