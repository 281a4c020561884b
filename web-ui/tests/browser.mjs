// The console in a real browser, against three real nodes: node tests/browser.mjs USHER [NAMES OF CLAIMS, AS A PATTERN]
// Violations of the content security policy, errors and warnings in the browser's console, and findings of axe-core are
// failures.
import assert from 'node:assert/strict';
import basePath from './claims/base-path.mjs';
import borrowing from './claims/borrowing.mjs';
import customers from './claims/customers.mjs';
import dialogs from './claims/dialogs.mjs';
import docs from './claims/docs.mjs';
import failover from './claims/failover.mjs';
import firstLoad from './claims/first-load.mjs';
import identityProviders, { providerKeys } from './claims/identity-providers.mjs';
import imports from './claims/import.mjs';
import keyboard from './claims/keyboard.mjs';
import keyboardPortal from './claims/keyboard-portal.mjs';
import licenses from './claims/licenses.mjs';
import lists from './claims/lists.mjs';
import liveSeats from './claims/live-seats.mjs';
import manyAtOnce from './claims/many-at-once.mjs';
import namedSeats from './claims/named-seats.mjs';
import persons from './claims/persons.mjs';
import portal from './claims/portal.mjs';
import refusals from './claims/refusals.mjs';
import search from './claims/search.mjs';
import settings from './claims/settings.mjs';
import sites from './claims/sites.mjs';
import successMetrics from './claims/success-metrics.mjs';
import temporary from './claims/temporary.mjs';
import tokens from './claims/tokens.mjs';
import upgrade from './claims/upgrade.mjs';
import usherLogin from './claims/usher-login.mjs';
import { Demo } from './demo.mjs';
import { launch, open } from './page.mjs';

/** In order. Subjects in brackets run at the same time. */
const SUBJECTS = [
  firstLoad,
  [tokens, providerKeys],
  licenses,
  // Early, while the lists that Tab walks through are short.
  keyboard,
  keyboardPortal,
  liveSeats,
  refusals,
  lists,
  search,
  customers,
  manyAtOnce,
  dialogs,
  temporary,
  persons,
  settings,
  portal,
  namedSeats,
  borrowing,
  identityProviders,
  usherLogin,
  imports,
  sites,
  successMetrics,
  basePath,
  docs,
  upgrade,
  // Kills a node.
  failover,
];

const [usher, pattern = ''] = process.argv.slice(2);
const claimsOf = (subject) => Object.entries(subject).filter(([name]) => new RegExp(pattern).test(name));
assert.ok(SUBJECTS.flat().flatMap(claimsOf).length > 0, `no claim is called ${pattern}`);
const demo = new Demo(usher);
const browser = await launch();

/**
 * Runs one test and returns its errors. A test gets a page, `another()` for more, and the cluster. It uses its own data, and
 * registers with `after` what must be undone for the next test.
 */
async function check(claim) {
  const [opened, undo, found] = [[], [], []];
  const another = async (options) => {
    const one = await open(browser, options);
    one.page.setDefaultTimeout(15_000);
    opened.push(one);
    return one.page;
  };
  const attempt = async (step) => {
    try {
      await step();
    } catch (error) {
      found.push(error.stack);
    }
  };
  await attempt(async () => claim({ page: await another(), another, demo, after: (step) => undo.push(step) }));
  for (const { context, wrong } of opened) {
    await context.close();
    found.push(...wrong);
  }
  for (const step of undo.reverse()) await attempt(step);
  return found;
}

const failures = [];

async function run(subject) {
  for (const [name, claim] of claimsOf(subject)) {
    const begun = performance.now();
    const found = await check(claim);
    const seconds = ((performance.now() - begun) / 1000).toFixed(1);
    if (found.length > 0) failures.push(name);
    console.log([`${found.length > 0 ? 'FAIL' : 'ok  '} ${name} (${seconds} s)`, ...found].join('\n'));
  }
}

try {
  for (const subjects of SUBJECTS) await Promise.all([subjects].flat().map(run));
} finally {
  await browser.close();
  demo.stop();
}
console.log(failures.length === 0 ? 'the console: all good' : `the console: ${failures.length} claims failed`);
process.exit(failures.length === 0 ? 0 : 1);
