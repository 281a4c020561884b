// Why signing in with an identity provider failed, and what to do.
const REASONS = new Map<string, string>(
  Object.entries({
    denied: 'The identity provider did not sign you in. Try again, or sign in with a password.',
    stale: 'This sign-in has expired, was already completed, or was started in another browser. Try again.',
    provider:
      'The identity provider does not respond correctly. Try again later. If it keeps failing, tell an owner of this server.',
    token:
      "The identity provider's token was not accepted. Try again. If it keeps failing, tell an owner of this server.",
    email_not_verified:
      'The identity provider has not verified your e-mail address. Verify it there, then try again. If it is verified, tell an owner of this server.',
    account_unknown: 'No account here has this e-mail address. Ask an owner to invite you, or use another account.',
    account_moved:
      'Your e-mail address is linked to another account of this provider. Use that account, or ask an owner to unlink it.',
    refused: 'This account is disabled. Ask an owner.',
    too_many: 'Too many failed sign-ins from your network. Try again in a minute.',
    too_many_customers: 'This account has signed up too often. Ask the vendor to invite you.',
    try_again: 'The server could not sign you in. Try again.',
  }),
);

/** The message for a `sign_in_error` in the address. Unknown values get none, because anybody can write them into a link. */
export const signInError = (name: string | null): string | null => (name ? (REASONS.get(name) ?? null) : null);
