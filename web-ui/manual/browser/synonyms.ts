// The words that readers type where the manual has another.
import { stemmer } from 'stemmer';

/** The manual's words, each with the everyday words for it. */
const EVERYDAY: Record<string, string> = {
  application: 'app',
  backup: 'back up, backing up',
  borrow: 'lend, lent, loan, check out, roam, travel',
  'cancel subscription': 'unsubscribe',
  computer: 'pc, laptop, notebook, workstation, device',
  'deny rule': 'block, ban, blacklist, blocklist, forbid, lock out, restrict',
  'allow rule': 'whitelist, allowlist',
  'discount code': 'coupon, voucher, promo',
  'erase personal data': 'gdpr, wipe, delete customer',
  'free seat': 'kick, log off, throw out, disconnect, terminate, stuck',
  floating: 'concurrent, network license',
  activation: 'node-locked, node locked',
  'identity provider': 'sso, single sign-on',
  'add people': 'invite, colleague',
  import: 'bulk upload, spreadsheet',
  Kubernetes: 'k8s',
  license: 'licence',
  'license key': 'serial number, product key',
  mail: 'email',
  memory: 'ram',
  meter: 'pay per use, pay as you go, consumption',
  queue: 'waiting list, waitlist',
  refund: 'money back, reimburse',
  renew: 'prolong',
  replace: 'regenerate',
  move: 'swap, migrate, switch',
  'second factor': '2fa, mfa, two-factor',
  suspend: 'freeze, pause',
  taxes: 'vat',
  TLS: 'ssl, https',
  trial: 'evaluation, demo version',
  upgrade: 'update usher, update server',
};

const stems = (text: string) =>
  ` ${text
    .toLowerCase()
    .replace(/\b(a|an|the|my)\b/g, '')
    .match(/[\p{L}\p{N}_]+/gu)
    ?.map(stemmer)
    .join(' ')} `;

/** The manual's words for the everyday words of a question, in any of their forms. */
export function termsFor(question: string): string[] {
  const asked = stems(question);
  const isAsked = (phrase: string) => asked.includes(stems(phrase));
  return Object.keys(EVERYDAY).filter((term) => EVERYDAY[term]?.split(', ').some(isAsked));
}
