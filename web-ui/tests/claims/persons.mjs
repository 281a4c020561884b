// People: the first owner, invitations, and changes.

import assert from 'node:assert/strict';
import { test } from '../fixtures.mjs';
import { choosePassword, clean, pick, signIn } from '../page.mjs';

test('the_first_owner_sets_up_the_server_and_signs_in_again', async ({ page, server }) => {
  await page.goto(server.setUpLink);
  await page.getByText('You are the first owner of this server.').waitFor();
  await page.getByLabel('E-mail').fill('ada@example.com');
  await page.getByLabel('Your name').fill('Ada');
  await choosePassword(page, 'too short');
  await page.getByText(/^Expected 12 to 128 characters/).waitFor();
  assert.equal(await page.getByRole('alert').count(), 0);
  await clean(page);
  await choosePassword(page);
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
  await page.reload();
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
  await page.getByRole('button', { name: 'Account' }).click();
  await page.getByText('ada@example.com').waitFor();
  await page.getByRole('menuitem', { name: 'Sign out' }).click();

  await page.getByLabel('E-mail').fill('Ada@Example.com');
  await page.getByLabel('Password', { exact: true }).fill('another sentence');
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page.getByRole('alert').getByText('SIGN_IN_REFUSED', { exact: true }).waitFor();
  await clean(page);
  await page.getByLabel('Password', { exact: true }).fill('a sentence that is long');
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
  await page.goto(server.setUpLink);
  await page.getByRole('alert').getByText('INVITATION_INVALID', { exact: true }).waitFor();
});

test('an_invited_auditor_can_only_read', async ({ page, server }) => {
  const bob = { email: 'bob@example.com', name: 'Bob', role: 'auditor' };
  const { link } = await server.call('POST', '/people', bob);
  await page.goto(link);
  await page.getByText('Choose a password for bob@example.com.').waitFor();
  // The link is for one person. A wrong address would block it for ten minutes.
  assert.equal(await page.getByLabel('E-mail').count(), 0);
  await choosePassword(page);
  await page.getByRole('link', { name: 'Licenses' }).click();
  await page.getByRole('heading', { name: 'Licenses' }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'New license' }).count(), 0, 'an auditor changes nothing');
  await page.goto(`${server.url}/account?dialog=name`);
  await page.getByRole('dialog').getByLabel('Name').fill('Robert');
  await page.keyboard.press('Enter');
  await page.getByRole('main').getByText('Robert').waitFor();
});

test('a_corrected_address_and_a_reset_each_show_a_new_link', async ({ page, server, another }) => {
  const { link: mistyped } = await server.call('POST', '/people', {
    email: 'joan@exmple.com',
    name: 'Joan',
    role: 'support',
  });
  await signIn(page, server.url, server.token, '/people');
  const dialog = page.getByRole('dialog');
  const edit = async (change) => {
    await page.getByRole('button', { name: 'More about Joan' }).click();
    await page.getByRole('menuitem', { name: 'Edit' }).click();
    await change();
    await dialog.getByRole('button', { name: 'Save' }).click();
    const link = await page.getByTestId('secret').textContent();
    await page.getByRole('button', { name: 'I have saved it' }).click();
    return link;
  };
  const corrected = await edit(async () => {
    await dialog.getByLabel('E-mail').fill('joan@example.com');
    await clean(page);
  });
  const stranger = await another();
  await stranger.goto(mistyped);
  await stranger.getByRole('alert').getByText('INVITATION_INVALID', { exact: true }).waitFor();

  const theirs = await another();
  await theirs.goto(corrected);
  await choosePassword(theirs);
  await theirs.getByRole('heading', { name: 'Overview' }).waitFor();
  await page.reload();
  assert.match(await edit(() => dialog.getByLabel('Reset access').check()), /\/setup#/);
  await theirs.reload();
  await theirs.getByRole('heading', { name: /^Sign in to/ }).waitFor();
});

test('people_are_invited_edited_signed_out_and_removed', async ({ page, server, another }) => {
  await signIn(page, server.url, server.token, '/people');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Invite people' }).click();
  await dialog.getByLabel('E-mail').fill('grace@example.com');
  await dialog.getByLabel('Name').fill('Grace');
  await pick(page, 'Role', /^Support/);
  await clean(page);
  await dialog.getByRole('button', { name: 'Create invitation link' }).click();
  const link = await page.getByTestId('secret').textContent();
  assert.match(link, /\/setup#/);
  await page.getByRole('button', { name: 'I have saved it' }).click();
  const row = page.getByRole('row', { name: /grace@example.com/ });
  await row.getByText('invited').waitFor();
  await clean(page);

  const theirs = await another();
  await theirs.goto(link);
  await choosePassword(theirs);
  await theirs.getByRole('heading', { name: 'Overview' }).waitFor();
  await page.reload();
  await row.getByText('active').waitFor();

  await page.getByRole('button', { name: 'More about Grace' }).click();
  await page.getByRole('menuitem', { name: 'Edit' }).click();
  await pick(page, 'Role', /^Auditor/);
  await dialog.getByRole('button', { name: 'Save' }).click();
  await row.getByText('Auditor').waitFor();

  await page.getByRole('button', { name: 'More about Grace' }).click();
  await page.getByRole('menuitem', { name: 'Sign out everywhere' }).click();
  await dialog.getByRole('button', { name: 'Sign out everywhere' }).click();
  await dialog.waitFor({ state: 'detached' });
  await theirs.reload();
  await theirs.getByRole('heading', { name: /^Sign in to/ }).waitFor();

  await page.getByRole('button', { name: 'More about Grace' }).click();
  await page.getByRole('menuitem', { name: 'Remove' }).click();
  // The dialog links to the places where their sessions and named seats can be ended.
  await dialog.getByText('a named seat stays assigned to grace@example.com').waitFor();
  await dialog.getByRole('link', { name: 'Live seats' }).waitFor();
  await dialog.getByRole('link', { name: 'Licenses' }).waitFor();
  await clean(page);
  await dialog.getByRole('button', { name: 'Remove' }).click();
  await row.waitFor({ state: 'detached' });
});
