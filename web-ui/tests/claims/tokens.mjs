// API tokens: signing in, creating and revoking.

import assert from 'node:assert/strict';
import { test } from '../fixtures.mjs';
import { clean, knock, pick, signIn } from '../page.mjs';

test('a_wrong_token_shows_an_error_with_its_code', async ({ page, server }) => {
  await knock(page, server.url);
  await page.getByLabel('API token', { exact: true }).fill('usher_00000000000000000000000000000000');
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page.getByRole('alert').getByText('UNAUTHENTICATED', { exact: true }).waitFor();
  await clean(page);
});

test('a_token_is_stored_only_with_consent', async ({ page, server }) => {
  await knock(page, server.url);
  await page.getByLabel('API token', { exact: true }).fill(server.token);
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
  assert.equal(
    await page
      .evaluate(() => JSON.stringify({ ...localStorage, ...sessionStorage }))
      .then((kept) => kept.includes('usher_')),
    false,
  );
  await page.reload();
  await page.getByRole('button', { name: 'Sign in with an API token' }).click();
  await page.getByLabel('API token', { exact: true }).fill(server.token);
  await page.getByLabel('Stay signed in in this tab').check();
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
  await page.reload();
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
});

test('a_token_is_created_shown_once_and_revoked', async ({ page, server }) => {
  await signIn(page, server.url, server.token, '/tokens');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'New token' }).click();
  await dialog.getByLabel('Name').fill('Nightly report');
  // There is no default scope.
  await dialog.getByRole('button', { name: 'Create token' }).click();
  await dialog.getByText('Choose a scope.').waitFor();
  await clean(page);
  await pick(page, 'Scope', /^auditor/);
  assert.equal(await dialog.getByRole('combobox', { name: 'Expires' }).inputValue(), 'in 365 days');
  await dialog.getByRole('button', { name: 'Create token' }).click();
  assert.match(await page.getByTestId('secret').textContent(), /^usher_/);
  await page.getByRole('button', { name: 'I have saved it' }).click();
  const { items } = await server.call('GET', '/tokens?limit=200');
  const { scope, expires_at } = items.find(({ name }) => name === 'Nightly report');
  assert.equal(scope, 'auditor');
  assert.equal(Math.floor((Date.parse(expires_at) - Date.now()) / 86_400_000), 365);
  await page.getByRole('button', { name: 'Revoke Nightly report' }).click();
  await dialog.getByRole('button', { name: 'Revoke' }).click();
  await page
    .getByRole('row', { name: /Nightly report/ })
    .getByText('revoked')
    .waitFor();
  await clean(page);
});

test('a_member_token_belongs_to_the_selected_customer', async ({ page, server }) => {
  const { id } = await server.call('POST', '/customers', { name: 'Tokening & Co' });
  await signIn(page, server.url, server.token, '/tokens');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'New token' }).click();
  await dialog.getByLabel('Name').fill('Their portal');
  await pick(page, 'Scope', /^member(?!-)/);
  await pick(page, 'Expires', /^never/);
  await dialog.getByRole('button', { name: 'Create token' }).click();
  await dialog.getByText('Choose a customer.').waitFor();
  await pick(page, 'Customer', 'Tokening & Co');
  await dialog.getByRole('button', { name: 'Create token' }).click();
  await page.getByRole('button', { name: 'I have saved it' }).click();
  const row = page.getByRole('row', { name: /Their portal/ });
  await row.getByRole('link', { name: 'Tokening & Co' }).waitFor();
  const { items } = await server.call('GET', '/tokens?limit=200');
  const made = items.find(({ name }) => name === 'Their portal');
  assert.deepEqual([made.scope, made.customer, made.expires_at], ['member', id, null]);
});
