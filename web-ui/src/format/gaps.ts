// The times whose history a restore has lost.
import type { Schemas } from '../api/client';

const minute = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short', timeZone: 'UTC' });

export function gapsText(gaps: Schemas['Gap'][]): string {
  const times = gaps.map(({ from, to }) => `from ${minute.format(new Date(from))} to ${minute.format(new Date(to))}`);
  return `A restore has lost the history ${times.join(', and ')} (UTC).`;
}
