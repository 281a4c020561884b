import type { Session } from '../api/queries';

/** The host names of each fingerprint that runs on several hosts at once. A person may use several computers. */
export function sharedFingerprints(sessions: Session[]): string[][] {
  const hosts = new Map<string, Set<string>>();
  for (const { license, holder, plan, client } of sessions) {
    if (!client?.hostname || !plan.holder.includes('fingerprint')) continue;
    hosts.set(license + holder, (hosts.get(license + holder) ?? new Set<string>()).add(client.hostname));
  }
  return [...hosts.values()].filter((names) => names.size > 1).map((names) => [...names].sort());
}
