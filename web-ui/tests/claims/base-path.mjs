// Everything works behind a reverse proxy that serves usher below a path.
import assert from 'node:assert/strict';
import { choosePassword, settled, signInByPassword } from '../page.mjs';
import { behindProxy } from '../proxy.mjs';
import { logIn, startKnown } from './identity-providers.mjs';

export default {
  async console_links_sign_in_and_clients_stay_below_the_base_path({ page, demo: { usher }, another, after }) {
    const demo = await behindProxy(usher, after);
    const { url } = demo;
    const outside = [];
    page.on('request', (request) => request.url().startsWith(`${url}/`) || outside.push(request.url()));
    assert.ok(demo.setUpLink.startsWith(`${url}/setup#`));
    const { id, license_key } = await demo.sell({ product: 'Proxied', customer: 'Behind Ltd', seats: 1 });
    const invite = (name) => demo.call('POST', '/people', { email: `${name}@example.com`, name, role: 'owner' });
    await page.goto((await invite('ada')).link);
    await choosePassword(page);
    await page.getByRole('heading', { name: 'Overview' }).waitFor();
    assert.deepEqual(
      (await page.context().cookies()).map(({ path }) => path),
      ['/licensing'],
    );

    assert.equal(await demo.run('run', '--license-key', license_key, '--', 'echo', 'ran'), 'ran\n');
    assert.match(await demo.run('license', 'list'), /Behind Ltd/);
    await page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: /seats/i }).click();
    await settled(page);
    // People copy the address of a page.
    const application = demo.application.call({ ...demo, url: page.url() }, license_key);
    after(application.kill);
    assert.equal((await application.lines.next()).value, 'held');
    await page.getByRole('row', { name: /Behind Ltd/ }).waitFor();
    const figure = page.waitForResponse((answer) => answer.url().includes('/analytics/') && answer.ok());
    await Promise.all([figure, page.goto(`${url}/usage?license=${id}`)]);
    const { explanation_url } = await demo.acquire(license_key, 'late', {}, 'SEAT_LIMIT_REACHED');
    await page.goto(explanation_url);
    await page
      .getByText(/Proxied/)
      .first()
      .waitFor();

    await page.goto(`${url}/settings`);
    await page.getByRole('button', { name: 'Add a provider' }).click();
    assert.equal(await page.getByTestId('callback').textContent(), `${url}/api/v1/sign-in/callback`);
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Account' }).click();
    await page.getByRole('menuitem', { name: 'Sign out' }).click();
    await page.getByLabel('Password', { exact: true }).waitFor();
    await settled(page);
    assert.deepEqual([outside, await page.context().cookies()], [[], []]);

    await startKnown({ demo, after });
    await invite('fay');
    await logIn(page, `${url}/licenses/${id}`, 'fay');
    await page.getByRole('heading', { level: 1, name: /Proxied/ }).waitFor();
    assert.equal(page.url(), `${url}/licenses/${id}`);

    const direct = await another();
    await signInByPassword(direct, demo.direct, await demo.person('dee@example.com', 'Dee', 'auditor'), '/customers');
    await direct.getByRole('link', { name: 'Behind Ltd' }).waitFor();
  },
};
