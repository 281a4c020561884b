// The customer portal.

import assert from 'node:assert/strict';
import { test } from '../fixtures.mjs';
import { choosePassword, clean, signInByPassword } from '../page.mjs';

test('members_see_only_their_own_customer', async ({ page, server, another }) => {
  const own = await server.sell({ product: 'Drawing', customer: 'Own Ltd', seats: 2 });
  const foreign = await server.sell({ product: 'Foreign Drawing', customer: 'Foreign Ltd', seats: 2 });
  await server.acquire(own.license_key, 'own-laptop');
  await server.acquire(foreign.license_key, 'foreign-laptop');
  const boss = await server.person('boss@own.example', 'Boss', 'member-admin', own.customer.id);
  await signInByPassword(page, server.url, boss);
  await page.getByRole('heading', { name: 'My licenses' }).waitFor();
  await page.getByRole('link', { name: 'Drawing Team' }).waitFor();
  const navigation = page.getByRole('navigation', { name: 'Main' });
  assert.deepEqual(await navigation.getByRole('link').allTextContents(), [
    'My licenses',
    'Live seats',
    'Team',
    'Messages',
    'Help with errors',
  ]);
  await clean(page);
  for (const path of ['/', '/customers', '/cluster', `/licenses/${foreign.id}`]) {
    await page.goto(server.url + path);
    await page.getByRole('heading', { name: 'My licenses' }).waitFor();
  }
  await page.goto(`${server.url}/portal/licenses/${foreign.id}`);
  await page.getByText('This license is not in your account').waitFor();
  await clean(page);
  assert.equal(await page.getByText(/foreign/i).count(), 0);

  await navigation.getByRole('link', { name: 'Live seats' }).click();
  const seat = page.getByRole('row', { name: /own-laptop/ });
  await seat.getByText('running').waitFor();
  assert.equal(await page.getByText('foreign-laptop').count(), 0);
  await clean(page);
  await seat.getByRole('button', { name: 'Free the seat of own-laptop' }).click();
  await page.getByRole('dialog').getByLabel('Reason').fill('Left running');
  await page.getByRole('dialog').getByRole('button', { name: 'End session' }).click();
  await seat.waitFor({ state: 'detached' });

  await navigation.getByRole('link', { name: 'My licenses' }).click();
  await page.getByRole('link', { name: 'Drawing Team' }).click();
  await page.getByRole('button', { name: 'New key' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Create new key' }).click();
  const key = await page.getByTestId('secret').textContent();
  assert.notEqual(key, own.license_key);
  await page.getByRole('button', { name: 'I have saved it' }).click();
  await server.acquire(own.license_key, 'late', {}, 'LICENSE_NOT_FOUND');
  await server.acquire(key, 'own-desk');
  await page.getByRole('row', { name: /own-desk/ }).waitFor();
  await clean(page);

  await navigation.getByRole('link', { name: 'Help with errors' }).click();
  await page.getByText('Every seat was in use').first().waitFor();
  await clean(page);

  await navigation.getByRole('link', { name: 'Team' }).click();
  await page.getByRole('button', { name: 'Invite people' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('E-mail').fill('new@own.example');
  await dialog.getByLabel('Name').fill('Newcomer');
  await dialog.getByRole('button', { name: 'Create invitation link' }).click();
  const link = await page.getByTestId('secret').textContent();
  await page.getByRole('button', { name: 'I have saved it' }).click();
  await clean(page);
  const theirs = await another();
  await theirs.goto(link);
  await choosePassword(theirs);
  await theirs.getByRole('heading', { name: 'My licenses' }).waitFor();
  await theirs.goto(`${server.url}/portal/licenses/${own.id}`);
  await theirs.getByRole('row', { name: /own-desk/ }).waitFor();
  assert.equal(await theirs.getByRole('button', { name: 'New key' }).count(), 0, 'a member only looks');
  assert.equal(await theirs.getByRole('button', { name: /^Free the seat/ }).count(), 0);
});
