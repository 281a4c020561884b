import { expect, test } from 'vitest';
import type { License } from '../api/queries';
import { standingText } from './license';

const expires_at = '2027-01-31T23:59:59.999Z';

test.each([
  [{ status: 'expired', expires_at }, 'The license does not work, because it expired on 31 Jan 2027.'],
  [{ status: 'suspended', expires_at }, 'The license is suspended, and its end is 31 Jan 2027.'],
  [{ status: 'active', term: { seconds: 30 * 86_400 } }, 'The license is active, and ends 30 days after first use.'],
])('the message after a change says whether the license works', (license, text) => {
  expect(standingText(license as License)).toBe(text);
});
