/** A machine on which the license is activated. */
export interface Machine {
  /** For the option `replace`. */
  id: string;
  /** The host name. */
  name?: string;
  os?: string;
  activatedAt?: Date;
  /** Exact to within a day. */
  lastSeenAt?: Date;
  /** Whether it shares a part with this machine, which it probably was before a repair. */
  probablyThis: boolean;
  /** A line for a list from which the user chooses. */
  label: string;
}

const TIMES = /(_at|until|last_contact)$/;

/**
 * A member of the library's answer as JavaScript has it: camel case, a `Date` for a time, and no `null`.
 * @internal
 */
export function converted<T>(value: unknown, name = ''): T {
  return convert(value, name) as T;
}

function convert(value: unknown, name: string): unknown {
  if (value === null) return undefined;
  if (typeof value === 'number' && TIMES.test(name)) return new Date(value * 1000);
  if (Array.isArray(value)) return value.map((item) => convert(item, ''));
  // The vendor chooses the names of entitlements and units.
  if (typeof value !== 'object' || name === 'entitlements' || name === 'units') return value;
  const members = Object.entries(value).filter(([, member]) => member !== null);
  return Object.fromEntries(members.map(([key, member]) => [camelCase(key), convert(member, key)]));
}

function camelCase(name: string): string {
  return name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
}
