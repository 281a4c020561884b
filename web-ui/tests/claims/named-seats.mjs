// Named seats, assigned by the vendor or the customer's team admin.

import assert from 'node:assert/strict';
import { test } from '../fixtures.mjs';
import { appears, clean, signIn, signInByPassword } from '../page.mjs';

/** The row of an address in the table of named seats. The live sessions on the same page may contain it too. */
const seatOf = (page, email) =>
  page.getByRole('table', { name: 'Named seats' }).getByRole('row', { name: new RegExp(email) });

test('a_named_seat_is_assigned_used_and_removed', async ({ page, server, after }) => {
  const own = await server.sell({
    product: 'Atelier',
    customer: 'Named & Co',
    seats: 2,
    holder: 'named_user',
    ttl_seconds: 300,
    heartbeat_seconds: 1,
  });
  const boss = await server.person('boss@named.example', 'Boss', 'member-admin', own.customer.id);
  const nora = await server.person('nora@named.example', 'Nora Named', 'member', own.customer.id);
  const jwt_token = await server.userToken(nora);
  const start = () => {
    const application = server.application(own.license_key, jwt_token);
    after(application.kill);
    return application;
  };
  assert.equal((await start().lines.next()).value, 'refused SEAT_NOT_ASSIGNED');

  await signInByPassword(page, server.url, boss, `/portal/licenses/${own.id}`);
  await page.getByRole('heading', { name: 'Named seats · 0 of 2 assigned' }).waitFor();
  await page.getByText('Only people with an assigned seat').waitFor();
  await page.getByRole('table', { name: 'Who was refused' }).getByText('nora@named.example').waitFor();
  await page.getByRole('button', { name: 'Assign a seat' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Assign', exact: true }).click();
  await dialog.getByText('Enter an e-mail address.').waitFor();
  await dialog.getByLabel('E-mail').fill('nobody');
  await dialog.getByRole('button', { name: 'Assign', exact: true }).click();
  await dialog.getByText('Enter an address such as').waitFor();
  // Team members are suggested by name.
  await dialog.getByLabel('E-mail').fill('nora n');
  await page.getByRole('option', { name: /Nora Named/ }).click();
  assert.equal(await dialog.getByLabel('E-mail').inputValue(), 'nora@named.example');
  await clean(page);
  await dialog.getByRole('button', { name: 'Assign', exact: true }).click();
  await dialog.waitFor({ state: 'detached' });
  const row = seatOf(page, 'nora@named.example');
  await row.getByText('not in use').waitFor();
  await row.getByText('Boss', { exact: true }).waitFor();
  await page.getByRole('heading', { name: 'Named seats · 1 of 2 assigned' }).waitFor();

  const application = start();
  assert.equal((await application.lines.next()).value, 'held');
  await appears(row.getByText('in use', { exact: true }));
  await clean(page);
  await row.getByRole('button', { name: 'Remove the seat of nora@named.example' }).click();
  await dialog.getByText('This ends 1 live session of Nora Named').waitFor();
  await clean(page);
  await dialog.getByRole('button', { name: 'Remove seat' }).click();
  await dialog.waitFor({ state: 'detached' });
  assert.equal((await application.lines.next()).value, 'lost LOST');
  assert.equal((await start().lines.next()).value, 'refused SEAT_NOT_ASSIGNED');
  await page.getByRole('heading', { name: 'Named seats · 0 of 2 assigned' }).waitFor();

  await page.goto(`${server.url}/portal/help`);
  await page.getByText('No seat was assigned to this person').waitFor();
});

test('operators_assign_named_seats_and_members_see_them', async ({ page, server, another }) => {
  const own = await server.sell({ product: 'Easel', customer: 'Looking Ltd', seats: 1, holder: 'user' });
  const mia = await server.person('mia@looking.example', 'Mia', 'member', own.customer.id);
  await signIn(page, server.url, server.token, `/licenses/${own.id}`);
  // Seats can be assigned before the plan uses named seats.
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Prepare named seats' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('E-mail').fill('Somebody@Elsewhere.example');
  await dialog.getByRole('button', { name: 'Assign', exact: true }).click();
  await dialog.waitFor({ state: 'detached' });
  await page.getByText('these assignments have no effect').waitFor();
  await seatOf(page, 'somebody@elsewhere.example').waitFor();

  await page.goto(`${server.url}/products/${own.product.id}`);
  await page.getByRole('button', { name: 'Edit Team' }).click();
  await dialog.getByLabel('One seat for').click();
  await page.getByRole('option', { name: 'each user with an assigned seat' }).click();
  await dialog.getByRole('button', { name: 'Review changes' }).click();
  await dialog.getByText('Current users keep their seats').waitFor();
  await dialog.getByText('0 licenses have no assigned seats yet').waitFor();
  await dialog.getByRole('button', { name: 'Save these changes' }).click();
  await dialog.waitFor({ state: 'detached' });

  await page.goto(`${server.url}/licenses/${own.id}`);
  await page.getByRole('heading', { name: 'Named seats · 1 of 1 assigned' }).waitFor();
  await page.getByText('Seat assigned to somebody@elsewhere.example').waitFor();
  // The disabled button stays focusable and explains why.
  await page.getByText('The only seat is assigned. Remove one first').waitFor();
  const assign = page.getByRole('button', { name: 'Assign a seat', description: /Remove one first/ });
  assert.equal(await assign.getAttribute('aria-disabled'), 'true');
  await assign.focus();
  await page.keyboard.press('Enter');
  assert.equal(await dialog.count(), 0);
  await clean(page);

  const theirs = await another();
  await signInByPassword(theirs, server.url, mia, `/portal/licenses/${own.id}`);
  await seatOf(theirs, 'somebody@elsewhere.example').getByText('the vendor').waitFor();
  assert.equal(await theirs.getByRole('button', { name: /Assign a seat|Remove/ }).count(), 0);
  const body = { license_key: own.license_key, hardware_id: 'machine-of-mia', jwt_token: await server.userToken(mia) };
  const { explanation_url } = await server.call('POST', '/licenses/acquire', body, 'SEAT_NOT_ASSIGNED');
  await theirs.goto(explanation_url.replace(/^.*(?=\/refused)/, server.url));
  await theirs.getByText('1 of 1 named seat').waitFor();
  await theirs.getByText('assign a seat to your e-mail address').first().waitFor();
  assert.equal(await theirs.getByRole('button', { name: /Assign a seat/ }).count(), 0);
  await clean(theirs);
});

test('a_seat_is_assigned_from_the_page_of_the_refusal', async ({ page, server, another }) => {
  const own = await server.sell({ product: 'Gouache', customer: 'Asking & Co', seats: 2, holder: 'named_user' });
  const boss = await server.person('boss@asking.example', 'Boss', 'member-admin', own.customer.id);
  const people = [];
  for (const name of ['Ida', 'Jan'])
    people.push(await server.person(`${name.toLowerCase()}@asking.example`, name, 'member', own.customer.id));
  const links = [];
  for (const person of people) {
    const seat = { license_key: own.license_key, hardware_id: `machine-of-${person.email}` };
    const body = { ...seat, jwt_token: await server.userToken(person) };
    links.push((await server.call('POST', '/licenses/acquire', body, 'SEAT_NOT_ASSIGNED')).explanation_url);
  }
  const dialog = (page) => page.getByRole('dialog');
  const assign = async (page, email) => {
    const button = page.getByRole('button', { name: `Assign a seat to ${email}` });
    await button.hover();
    await page.getByRole('tooltip').waitFor({ state: 'detached' });
    await clean(page);
    await button.click();
    await dialog(page).getByRole('button', { name: 'Assign', exact: true }).click();
    await dialog(page).waitFor({ state: 'detached' });
    await page.getByText(`${email} now has a seat.`).waitFor();
  };
  await signIn(page, server.url, server.token, '/refusals');
  await page
    .getByRole('row', { name: /ida@asking.example/ })
    .getByRole('link', { name: 'No seat was assigned to this person' })
    .click();
  await assign(page, 'ida@asking.example');

  // A signed-in team admin can do it from the link that the application showed.
  const theirs = await another();
  await signInByPassword(theirs, server.url, boss, '/portal');
  await theirs.goto(links[1].replace(/^.*(?=\/refused)/, server.url));
  await assign(theirs, 'jan@asking.example');
});
