// For the vendor's backend, which holds no seat.
import { call } from './bridge';
import { ConfigurationError } from './errors';
import type { Entitlement } from './seat';

/** What `verifyToken` requires of a token. Pass `productFile`, or else `root` and `product`. */
export interface Expected {
  /**
   * The id of your own cluster, which `usher status` prints. For a backend at a site, it is the site's public key,
   * which `usher key show` prints there.
   */
  cluster: string;
  /** The text that `usher product file` prints. */
  productFile?: string | undefined;
  /** The text or the path of your vendor-root.json. */
  root?: string | undefined;
  /** Your product's code. */
  product?: string | undefined;
  /** Accepts a session token until its offline grace ends. */
  grace?: boolean | undefined;
}

/** What the cluster has signed about an application's seat. */
export interface VerifiedToken {
  /** The license's id. All trials of a plan have the same one. */
  license: string;
  /** The customer's id. */
  customer: string;
  product: string;
  plan: string;
  entitlements: Readonly<Record<string, Entitlement>>;
  /** The units and counted features that the application asked for. */
  units: Readonly<Record<string, number>>;
  /** The session's public name. A permit has none. */
  session?: string;
  /** The id of the activated machine, if the token is a permit. */
  activation?: string;
  trial: boolean;
  issuedAt: Date;
  /** When `verifyToken` begins to refuse the token. An endless permit has no such time. */
  expiresAt?: Date;
  /** Whether this entitlement is present and not 0, false, no or off. */
  allows(name: string): boolean;
}

/**
 * Verifies the `seat.token` and `seat.chain` that an application has sent, without a network or a state folder. Throws
 * a `ConfigurationError` for a wrong setting, and another `UsherError` for a refused token.
 *
 * A token stays valid until its end, even after a release, a deactivation or a revocation. For a permit, that can be
 * weeks or forever.
 */
export function verifyToken(token: string | undefined, chain: readonly string[], expected: Expected): VerifiedToken {
  const { cluster, productFile, root, product, grace, ...others } = { ...expected };
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    throw new ConfigurationError(`There is no option ${unknown}. Use cluster, productFile, root, product and grace.`);
  }
  const sent = { token: text(token), chain: Array.isArray(chain) ? Array.from(chain, text) : [] };
  const members = { ...sent, cluster, product_file: productFile, root, product, grace };
  const { allowed, ...claims } = call<Omit<VerifiedToken, 'allows'> & { allowed: string[] }>('verify_token', members);
  return { ...claims, allows: (name) => allowed.includes(name) };
}

/** A request can contain any value. As valid Unicode, it is refused as a token, and not as a wrong setting. */
function text(value: unknown): string {
  return typeof value === 'string' ? Buffer.from(value).toString() : '';
}
