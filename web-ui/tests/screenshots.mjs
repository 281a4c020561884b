// Screenshots of every page, light and dark, desktop and phone: node tests/screenshots.mjs DIRECTORY [SCENES,PAGES]
import { mkdirSync } from 'node:fs';
import { chromium } from '@playwright/test';
import { LAUNCH_OPTIONS, open, settled, signIn, signInByPassword, stands, violations } from './page.mjs';
import dialogs from './pictures/dialogs.mjs';
import importing from './pictures/importing.mjs';
import providers from './pictures/providers.mjs';
import signedOut from './pictures/signed-out.mjs';
import { states, withoutQuorum } from './pictures/states.mjs';
import usage from './pictures/usage.mjs';
import { startCluster } from './servers.mjs';

const SCREENS = { desktop: { width: 1280, height: 800 }, phone: { width: 390, height: 800 } };
const HEIGHT_MAX = 2000;

const pagesOf = (made) => ({
  overview: '/',
  seats: '/seats',
  usage: '/usage',
  refusals: '/refusals',
  refusal: `/refusals/${made.refusal}`,
  customers: '/customers',
  customer: `/customers/${made.customer}`,
  licenses: '/licenses',
  import: '/import',
  license: `/licenses/${made.license}`,
  'license-named': `/licenses/${made.named}`,
  products: '/products',
  product: `/products/${made.product}`,
  integrate: `/products/${made.product}/integrate`,
  sales: '/sales',
  stripe: '/sales/stripe',
  activity: '/activity',
  people: '/people',
  sites: '/sites',
  tokens: '/tokens',
  mail: '/mail',
  webhooks: '/webhooks',
  cluster: '/cluster',
  settings: '/settings',
});

const portalOf = (made) => ({
  portal: '/portal',
  'portal-license': `/portal/licenses/${made.own}`,
  'portal-named': `/portal/licenses/${made.named}`,
  'portal-seats': '/portal/seats',
  'portal-team': '/portal/team',
  account: '/account',
});

/** Pages without data from the server, which have no other states. */
const SAID = {
  'portal-help': '/portal/help',
  allow: `/allow?port=4711&state=${'0'.repeat(32)}&challenge=${'A'.repeat(43)}`,
  'state-allow-nothing': '/allow',
  'state-portal-no-such-page': '/portal/nowhere',
  'state-portal-no-such-license': `/portal/licenses/lic_${'0'.repeat(26)}`,
};
const SAID_TO_TOKENS = {
  'state-account-token': '/account',
  'state-allow-token': SAID.allow,
  'state-no-such-page': '/nowhere',
  'state-no-such-customer': `/customers/cus_${'0'.repeat(26)}`,
  'state-refusals-none': '/refusals?reason=license_revoked',
};

const [directory, names] = process.argv.slice(2);
const only = names?.split(',');
mkdirSync(directory, { recursive: true });
const undo = [];
const demo = await startCluster((step) => undo.unshift(step));
const browser = await chromium.launch(LAUNCH_OPTIONS);
const wrong = [];

/** The viewport height that shows the whole page. A dialog uses at most 90% of it. */
function heightOfAll() {
  const dialog = document.querySelector('[role=dialog]');
  return dialog ? Math.ceil(dialog.scrollHeight / 0.9) + 1 : document.documentElement.scrollHeight;
}

/** A page that takes screenshots and checks itself. */
async function camera(colorScheme, screen) {
  const viewport = SCREENS[screen];
  const opened = await open(browser, { colorScheme, viewport, deviceScaleFactor: 1 });
  const { page } = opened;
  const shoot = async (name, { isChecked = true } = {}) => {
    const height = await page.evaluate(heightOfAll);
    await page.setViewportSize({ ...viewport, height: Math.max(viewport.height, Math.min(height, HEIGHT_MAX)) });
    await page.waitForTimeout(150);
    await stands(page);
    await page.screenshot({ path: `${directory}/${name}-${colorScheme}-${screen}.png` });
    await page.setViewportSize(viewport);
    const found = isChecked ? await violations(page) : [];
    const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    if (wide > 0) found.push(`${wide} pixels wider than the screen`);
    wrong.push(...found.map((text) => `${name} ${colorScheme} ${screen}: ${text}`));
  };
  const visit = async (places) => {
    for (const [name, path] of Object.entries(places)) {
      await page.goto(demo.url + path);
      await page.getByRole('heading', { level: 1 }).waitFor();
      await settled(page);
      await shoot(name);
    }
  };
  const close = async () => {
    wrong.push(...opened.wrong);
    await opened.context.close();
  };
  return { page, url: demo.url, shoot, visit, close };
}

/** All pages, or the requested ones. */
const asked = (places) =>
  Object.fromEntries(Object.entries(places).filter(([name]) => !only || only.includes('pages') || only.includes(name)));
const isAsked = (scene) => !only || only.includes(scene);

try {
  const made = await demo.fill();
  demo.keep();
  const cameras = [];
  for (const scheme of ['light', 'dark']) {
    for (const screen of Object.keys(SCREENS)) {
      // States are taken once per colour scheme and once per width, to save time.
      const isForStates = (scheme === 'light') === (screen === 'desktop');
      const stranger = await camera(scheme, screen);
      if (isAsked('signed-out')) await signedOut({ ...stranger, made });
      await stranger.close();

      const operator = await camera(scheme, screen);
      await signIn(operator.page, demo.url, demo.token);
      await operator.visit(asked({ ...pagesOf(made), ...SAID_TO_TOKENS }));
      for (const [name, scene] of Object.entries({ usage, dialogs, importing, providers }))
        if (isAsked(name)) await scene({ ...operator, made });
      if (isAsked('states') && isForStates) await states(operator, pagesOf(made));

      const member = await camera(scheme, screen);
      await signInByPassword(member.page, demo.url, made.member);
      await member.visit(asked({ ...portalOf(made), ...SAID }));
      if (isAsked('states') && isForStates) await states(member, portalOf(made));
      cameras.push({ operator, member, isForStates });
    }
  }
  if (isAsked('no-quorum')) {
    demo.nodes.slice(1).forEach(demo.kill);
    for (const { operator, member, isForStates } of cameras) {
      if (!isForStates) continue;
      await withoutQuorum(operator, pagesOf(made));
      await withoutQuorum(member, portalOf(made));
    }
  }
  for (const { operator, member } of cameras) {
    await operator.close();
    await member.close();
  }
} finally {
  await browser.close();
  for (const step of undo) await step();
}
for (const line of new Set(wrong)) console.error(line);
process.exit(wrong.length > 0 ? 1 : 0);
