// Changes to many objects at once.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from '../fixtures.mjs';
import { clean, signIn, signInByPassword } from '../page.mjs';

const inDays = (days) => new Date(Date.now() + days * 86_400_000).toISOString();

test('licenses_that_end_soon_are_extended_together_in_six_clicks', async ({ page, server }) => {
  const first = await server.sell({ product: 'Herd', customer: 'Herd & Co', seats: 2 });
  const customer = first.customer.id;
  const more = { plan: 'herd:team', customer };
  const soon = [first];
  for (let count = 0; count < 2; count++) soon.push(await server.call('POST', '/licenses', more));
  const ends = [5, 6, 7].map(inDays);
  for (const [place, { id }] of soon.entries())
    await server.call('POST', `/licenses/${id}/extend`, { expires_at: ends[place] });
  const late = await server.call('POST', '/licenses', { ...more, expires_at: inDays(45) });
  await server.acquire(first.license_key, 'herd-desk');
  await signIn(page, server.url, server.token, '/');
  let clicks = 0;
  const click = async (target) => {
    await target.click();
    clicks += 1;
  };

  // The numbers on the overview lead to their lists.
  await page.getByRole('row', { name: /^Herd/ }).getByRole('link', { name: '4', exact: true }).click();
  await page.getByText('4 licenses', { exact: true }).waitFor();
  await page.goBack();
  await click(page.getByRole('link', { name: /in 30 days/ }));
  const table = page.getByRole('table', { name: 'Licenses', exact: true });
  await table.getByText('Herd & Co').first().waitFor();
  assert.equal(await table.getByText(late.key_hint).count(), 0);
  assert.match(page.url(), /ends=30/);
  await page.getByLabel('Customer, e-mail or key').fill('herd & co');
  await page.waitForURL(/search=/);
  await table.getByRole('row').nth(3).waitFor();
  await table.getByRole('row').nth(4).waitFor({ state: 'detached' });
  await click(page.getByLabel('Select all'));
  await page.getByText('3 selected').waitFor();
  await clean(page);
  await click(page.getByRole('region', { name: 'Selected rows' }).getByRole('button', { name: 'Extend' }));
  const dialog = page.getByRole('dialog');
  await clean(page);
  await click(dialog.getByRole('button', { name: 'Extend 3 licenses' }));
  await dialog.waitFor({ state: 'detached' });
  assert.ok(clicks <= 6, `${clicks} clicks`);
  for (const [place, { id }] of soon.entries()) {
    const { expires_at } = await server.call('GET', `/licenses/${id}`);
    const before = new Date(ends[place]);
    assert.equal(expires_at.slice(0, 4), `${before.getUTCFullYear() + 1}`);
    assert.match(expires_at, /T23:59:59\.999/);
  }

  await page.goto(`${server.url}/licenses?search=herd`);
  await page.getByLabel('Select all').check();
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('region', { name: 'Selected rows' }).getByRole('button', { name: 'CSV' }).click(),
  ]);
  const lines = readFileSync(await file.path(), 'utf8')
    .trim()
    .split('\r\n');
  assert.equal(lines.length, 5);
  await page.getByRole('button', { name: 'End sessions' }).click();
  await dialog.getByLabel('Reason').fill('Maintenance');
  await dialog.getByRole('button', { name: 'End 1 session' }).click();
  await dialog.waitFor({ state: 'detached' });
  assert.equal((await server.call('GET', `/licenses/${first.id}`)).seats.in_use, 0);
  await page.getByLabel('Select all').check();
  await page.getByRole('button', { name: 'Suspend' }).click();
  await dialog.getByRole('button', { name: 'Suspend' }).click();
  await dialog.getByText('Enter a reason').waitFor();
  await dialog.getByLabel('Reason').fill('Not paid');
  await clean(page);
  await dialog.getByRole('button', { name: 'Suspend' }).click();
  await dialog.waitFor({ state: 'detached' });
  await table.getByText('suspended').nth(3).waitFor();
});

test('pasted_addresses_get_named_seats_in_three_clicks', async ({ page, server }) => {
  const own = await server.sell({ product: 'Choir', customer: 'Choir & Co', seats: 5, holder: 'named_user' });
  const boss = await server.person('boss@choir.example', 'Boss', 'member-admin', own.customer.id);
  await signInByPassword(page, server.url, boss, `/portal/licenses/${own.id}`);
  await page.getByRole('button', { name: 'Assign a seat' }).click();
  const dialog = page.getByRole('dialog');
  // A column of a spreadsheet.
  const names = ['alto', 'bass', 'cello', 'drum', 'echo', 'flute'];
  const column = names.map((name) => `${name}@choir.example`).join('\r\n');
  await page.evaluate((text) => navigator.clipboard.writeText(text), column);
  await dialog.getByLabel('E-mail').press('ControlOrMeta+v');
  await dialog.getByRole('button', { name: 'Assign 6 seats' }).click();
  await dialog.getByText('5 of 6 went through').waitFor();
  await dialog.getByRole('listitem').getByText('flute@choir.example').waitFor();
  await clean(page);
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('heading', { name: 'Named seats · 5 of 5 assigned' }).waitFor();
});

test('several_people_are_invited_together', async ({ page, server }) => {
  const { id } = await server.call('POST', '/customers', { name: 'Crowd & Co' });
  await signIn(page, server.url, server.token, `/customers/${id}`);
  await page.getByRole('button', { name: 'Invite people' }).click();
  const dialog = page.getByRole('dialog');
  await server.call('POST', '/people', { email: 'known@crowd.example', name: 'Known', role: 'member', customer: id });
  await dialog.getByLabel('E-mail').fill('kim.lee@crowd.example, known@crowd.example');
  await dialog.getByRole('button', { name: 'Create 2 invitation links' }).click();
  await dialog.getByText('1 of 2 were invited').waitFor();
  await dialog.getByLabel('E-mail').fill('Kim Lee <kim.lee@crowd.example>; lou@crowd.example');
  await clean(page);
  await dialog.getByRole('button', { name: 'Create 2 invitation links' }).click();
  const links = await page.getByTestId('secret').textContent();
  assert.match(links, /^kim\.lee@crowd\.example https?:\S+\nlou@crowd\.example https?:\S+$/);
  await clean(page);
  // Escape does not lose links that were not copied.
  await page.keyboard.press('Escape');
  await page.getByText('You have not copied the links').waitFor();
  await page.getByRole('button', { name: 'Copy links' }).click();
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await page
    .getByRole('table', { name: 'Team of Crowd & Co' })
    .getByRole('row', { name: /Kim Lee/ })
    .waitFor();
});
