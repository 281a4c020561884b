// Studio in a terminal: a trial, a key, choosing a computer, checking now, deactivating, and activating by file.
import { createInterface } from 'node:readline/promises';
import { acquire, Borrowing, doctor, login, UsherError } from 'usher-client';

const productFile = `{…}`; // Paste what `usher product file` prints.
const options = { productFile, released: '2026-12-01', keepKey: true, acquireTimeoutMs: 5000, licenseKey: '' };
const NEXT = {
  enter_key: 'Type a license key.',
  choose_computer: 'Type the id of the computer to replace.',
  renew: 'Buy or renew, then press Enter; or type a license key.',
  sign_in: 'Type login.',
  retry: 'Press Enter to try again. If this computer has no network, type file.',
  contact_support: 'Type support for a report, or a license key.',
};

const terminal = createInterface(process.stdin, process.stdout);
let seat;
// `typed` keeps a step that has failed, so that Enter repeats it.
for (let typed = ''; typed !== 'quit'; typed = (await terminal.question('> ')).trim() || typed) {
  try {
    const onlyChecks = typed === 'check' && seat?.entitled;
    if (onlyChecks) await seat.refresh();
    else if (typed === 'deactivate') await seat?.deactivate();
    else if (typed === 'support') console.log((await doctor(options)).report);
    else if (typed === 'file') {
      const files = new Borrowing(options);
      console.log(`Enter this in the portal: ${await files.request()}`);
      await files.importFile(await terminal.question("The permit's file> "));
    } else if (typed === 'login') {
      const page = await login(options);
      console.log(`Open ${page.url} and compare the code ${page.code}.`);
      await page.wait().finally(() => page.close());
    } else if (typed && typed !== 'check' && !typed.startsWith('act_')) options.licenseKey = typed;
    if (!onlyChecks) {
      const old = seat;
      if (!typed.startsWith('act_')) typed = '';
      seat = await acquire({ ...options, replace: typed || undefined });
      options.licenseKey = '';
      await old?.release();
    }
    typed = '';
    const { licensee = 'you', planName, seatsInUse, seats } = seat.license;
    const inUse = seats ? `, ${seatsInUse} of ${seats < 1e7 ? seats : 'unlimited'} in use` : '';
    if (seat.trial) console.log(`Trial: ${seat.daysLeft} days left.`);
    else console.log(`Licensed to ${licensee}: ${planName}${inUse}.`);
    console.log([...seat.warnings, 'Type a license key, check, deactivate or quit.'].join('\n'));
  } catch (error) {
    if (!(error instanceof UsherError)) throw error;
    const machines = error.machines.map(({ id, label }) => `${id}  ${label}`);
    console.log([error.userMessage, ...machines, NEXT[error.action]].join('\n'));
    if (error.action === 'enter_key') options.licenseKey = '';
    if (error.action !== 'retry') typed = '';
  }
}
terminal.close();
