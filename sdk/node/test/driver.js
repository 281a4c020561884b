// The driver for the conformance cases. sdk/spec/README.md describes the commands.
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const usher = require('../dist');
const { call } = require('../dist/bridge');

const options = {};
const blocks = [];
let seat;
let starting;
let login;
let reservation;
let changes = [];
let positions = [];
let cancellation;

/** Converts the SDK's values to the names and time units of the specification. */
function written(value) {
  if (value instanceof Date) return value.getTime() / 1000;
  if (value instanceof usher.UsherError) {
    const missing = { limit: null, inUse: null, explanationUrl: null, renewalUrl: null };
    Object.assign(missing, { unit: null, wanted: null, rule: null, position: null, date: null });
    return written({ ...missing, ...value, message: value.message, retryAfter: value.retryAfterMs / 1000 });
  }
  if (Array.isArray(value)) return value.map(written);
  if (typeof value !== 'object' || value === null) return value ?? null;
  const snake = (name) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [snake(name), written(member)]));
}

const MEMBERS = `state reason entitlements units meters session hardwareId lastContact activation trial daysLeft overdue
  clockSetBack updatesUntil offlineUntil renewalUrl warnings`.split(/\s+/);
const borrowing = () => new usher.Borrowing(options);

async function start() {
  await seat?.release();
  const own = [];
  changes = own;
  positions = [];
  cancellation = new AbortController();
  const onPosition = (position) => positions.push({ position });
  starting = usher.acquire({ ...options, onPosition, signal: cancellation.signal }).then((acquired) => {
    seat = acquired.on('change', ({ previous, state, reason }) => own.push({ previous, state, reason }));
    return true;
  });
  starting.catch(() => {});
}

async function next(list, seconds) {
  const end = performance.now() + seconds * 1000;
  while (list.length === 0 && performance.now() < end) await sleep(2);
  return list.shift();
}

const commands = {
  set(name, value) {
    const key = name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
    const pairs = () => [...value.matchAll(/([^,]+)=([^,]+)/g)].map(([, unit, count]) => [unit, Number(count)]);
    if (/timeout$|^wait$/.test(name)) options[`${key}Ms`] = value * 1000;
    else if (name === 'use') options.use = Object.fromEntries(pairs());
    else options[key] = /^(keep_key|all_accounts)$/.test(name) ? value === 'true' : value;
  },
  start,
  async acquire() {
    await start();
    await starting;
  },
  wait: async (seconds) => ({ started: await Promise.race([starting, sleep(seconds * 1000, false)]) }),
  state: () => ({
    ...Object.fromEntries(MEMBERS.map((name) => [name, seat[name]])),
    license: seat.license && { planName: null, licensee: null, updatesUntil: null, ...seat.license },
  }),
  event: (seconds) => next(changes, seconds),
  position: (seconds) => next(positions, seconds),
  cancel: () => cancellation.abort(),
  async release(seconds) {
    await seat.release({ timeoutMs: seconds * 1000 });
  },
  allows: (name) => ({ allows: seat.allows(name) }),
  'verify-token'(json) {
    const { token, chain, product_file: productFile, ...expected } = JSON.parse(json);
    const { allows, ...claims } = usher.verifyToken(token, chain, { ...expected, productFile });
    const allowed = [...Object.keys(claims.entitlements), 'missing'].filter(allows);
    return { session: null, activation: null, expiresAt: null, ...claims, allowed };
  },
  covers: (day) => ({ covers: seat.covers(day) }),
  spend: (meter, amount) => seat.spend(meter, Number(amount)),
  async reserve(meter, amount) {
    reservation = await seat.reserve(meter, Number(amount));
  },
  used: (cost) => reservation.used(Number(cost)),
  'so-far': (total) => reservation.soFar(Number(total)),
  check: () => seat.check(),
  async work() {
    blocks.push(await seat.working());
  },
  rest: () => blocks.pop().end(),
  borrow: (days) => seat.borrow({ days: Number(days) }),
  unreserve: () => reservation.giveBack(),
  meter: async (name) => ({
    allowance: null,
    left: null,
    overageLeft: null,
    resetsAt: null,
    ...(await seat.meter(name)),
  }),
  machines: async () => ({ machines: await usher.machines(options) }),
  refresh: () => seat.refresh(),
  deactivate: async () => ({ deactivated: await (seat?.entitled ? seat.deactivate() : usher.deactivate(options)) }),
  'forget-key': () => usher.forgetKey(options),
  'borrow-request': async () => ({ request: await borrowing().request() }),
  'borrow-import': (path) => borrowing().importFile(path),
  'borrow-current': async () => (await borrowing().current()) ?? { session: null },
  'borrow-return': async () => ({ codes: await borrowing().returnAll() }),
  'borrow-send': async (code) => ({ returned: await borrowing().sendReturnCode(code) }),
  doctor: () => usher.doctor(options),
  async login() {
    login = await usher.login(options);
    return { url: login.url, code: login.code };
  },
  async 'login-finish'(address) {
    await login.accept(address);
    return login.wait();
  },
};

async function answer(line) {
  const [name, ...words] = line.split('\t');
  try {
    return call('simulate', { line }) ? {} : ((await commands[name](...words)) ?? {});
  } catch (error) {
    if (error instanceof usher.UsherError) return { error };
    throw error;
  }
}

(async () => {
  for await (const line of createInterface({ input: process.stdin })) {
    console.log(JSON.stringify(written(await answer(line))));
  }
})();
