// The cluster's health as text.
import type { Cluster } from '../api/queries';
import type { Tone } from './tone';

type Node = Cluster['nodes'][number];

/** The leader counts a node as down after this time without an answer, as in raft/src/status.rs. */
const SILENT_MS = 3_000;

const WHILE_DOWN = 'While it is down, applications work only as far as their plans allow offline use.';

/** Whether the answering node reaches no leader with a majority. `leader` may still name the former one. */
export const hasNoLeader = ({ tolerance }: Cluster) => tolerance == null;

const isVoter = ({ role }: Node) => role === 'voter' || role === 'leader';

/** The voters that the leader has not heard lately. */
const silentVoters = ({ nodes, leader }: Cluster): Node[] =>
  nodes.filter((node) => isVoter(node) && node.id !== leader && (node.heard_ms_ago ?? Infinity) > SILENT_MS);

export const nodeName = ({ nodes }: Cluster, id: number) => nodes.find((node) => node.id === id)?.name ?? `Node ${id}`;

const names = (nodes: Node[]) => new Intl.ListFormat('en').format(nodes.map(({ name }) => name));

/** Whether the cluster needs attention now. A cluster of one node is a risk, but not a fault. */
export function isImpaired(cluster: Cluster): boolean {
  const { tone } = clusterHealth(cluster);
  return tone === 'bad' || (tone === 'warn' && cluster.voters !== 1) || hasNotices(cluster);
}

/** Whether a node has a certificate. A node without one reports the start of 1970 as the expiry. */
export const isCertified = (until: string): boolean => Date.parse(until) > 0;

const isCertificateExpired = ({ certified_until, at, system_time }: Cluster) =>
  Date.parse(certified_until) <= Math.max(Date.parse(at), Date.parse(system_time ?? at));

const hasNotices = ({ notices, clock_notice, needs_attention }: Cluster) =>
  Boolean(notices.length || clock_notice || needs_attention);

interface Health {
  tone: Tone;
  sentence: string;
  more: string;
}

/** The most serious thing to know about the cluster. */
export function clusterHealth(cluster: Cluster): Health {
  const health = nodeHealth(cluster);
  // A missing or expired certificate gets more specific advice below.
  const isOfAllNodes = /^(no certificate yet|the certificate has expired;)/;
  if (health.tone !== 'bad' && cluster.impairment && !isOfAllNodes.test(cluster.impairment)) {
    return {
      tone: 'bad',
      sentence: 'Applications may get no seat',
      more: `The cause: ${cluster.impairment}. The notices on the Cluster page say what to do.`,
    };
  }
  if (health.tone !== 'bad' && !isCertified(cluster.certified_until)) {
    return {
      tone: 'bad',
      sentence: 'No certificate yet: seats cannot be taken',
      more: "Install a grant on the Sites page, or a certificate made with the vendor's root key.",
    };
  }
  if (health.tone !== 'bad' && isCertificateExpired(cluster)) {
    return {
      tone: 'bad',
      sentence: 'Certificate expired: seats cannot be taken',
      more: cluster.site
        ? 'Renew the grant on the Sites page.'
        : "Renew the cluster's certificate with the vendor's root key.",
    };
  }
  if (health.tone === 'good' && hasNotices(cluster)) {
    return {
      tone: 'warn',
      sentence: 'Works, but needs your attention',
      more: 'All nodes are up. The notices on the Cluster page say what to do.',
    };
  }
  return health;
}

function nodeHealth(cluster: Cluster): Health {
  const { tolerance, leader, voters } = cluster;
  if (leader == null || tolerance == null) {
    return {
      tone: 'bad',
      sentence: 'No leader: seats cannot be taken',
      more: 'A majority of the nodes must be up and connected. Start the nodes that are down, or restore the network between them. A majority elects a leader within seconds.',
    };
  }
  const silent = silentVoters(cluster);
  const remedy = `Start ${silent.length === 1 ? 'it' : 'them'} again.`;
  const down = `${names(silent)} ${silent.length === 1 ? 'is' : 'are'} down`;
  if (tolerance > 0) {
    const lost = tolerance === 1 ? 'One node may fail.' : `${tolerance} nodes may fail.`;
    if (silent.length > 0) return { tone: 'warn', sentence: down, more: `Seats still work. ${lost} ${remedy}` };
    return {
      tone: 'good',
      sentence: `Healthy. ${lost}`,
      more: `${voters} voters, ${nodeName(cluster, leader)} is the leader.`,
    };
  }
  if (cluster.single_server?.backups_current) {
    return {
      tone: 'good',
      sentence: 'Healthy. The backup is current.',
      more: `This is a single server. ${WHILE_DOWN}`,
    };
  }
  if (cluster.single_server) {
    return {
      tone: 'warn',
      sentence: 'Works, but has no current backup',
      more: 'A single server needs one: if its disk fails, all later changes are lost.',
    };
  }
  if (voters === 1) {
    return {
      tone: 'warn',
      sentence: 'Works, but has only one node',
      more: `${WHILE_DOWN} Add two nodes to survive the loss of one.`,
    };
  }
  const more = 'Seats still work. If another node fails, they stop.';
  if (silent.length > 0) return { tone: 'warn', sentence: down, more: `${more} ${remedy}` };
  if (voters === 2 && cluster.nodes.length === 2) {
    return {
      tone: 'warn',
      sentence: 'Works, but has only two nodes',
      more: 'If either fails, seats stop working. Add a third node.',
    };
  }
  return { tone: 'warn', sentence: 'A node is catching up', more };
}
