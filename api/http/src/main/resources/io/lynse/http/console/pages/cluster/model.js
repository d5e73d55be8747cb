// Combines /api/v1/cluster/status and /cluster_info into one model for all three layouts.

/** @import { Info, InfoGroup, InfoMember, Status, StatusNode } from './responses.js' */

/** @typedef {'standalone' | 'coordinator' | 'equal'} Layout */
/** @typedef {'good' | 'warning' | 'critical' | 'info'} Tone */

/**
 * @typedef {object} Member
 * @property {string} uri
 * @property {string} node the id of the node that hosts the member
 * @property {boolean} primary
 * @property {boolean} inSync
 * @property {boolean} reachable
 * @property {string} state a label of one or two words
 * @property {Tone} tone
 * @property {string} reason empty unless the member has a problem
 * @property {string | null} version
 * @property {{entries: number, seconds: number} | null} lag null for a primary, or if unknown
 * @property {{done: number, total: number} | null} transfer the bytes of an incoming checkpoint
 */

/**
 * @typedef {object} Group
 * @property {string} name
 * @property {number} epoch
 * @property {boolean} serving whether the group has a working primary
 * @property {string} reason the reason why the group is not serving
 * @property {Member[]} members the primary comes first
 */

/**
 * @typedef {object} ClusterNode
 * @property {string} id
 * @property {string} state
 * @property {Tone} tone
 * @property {boolean} leader
 * @property {boolean} draining whether a drain was requested; a shutdown does not count
 * @property {string[]} roles
 * @property {string} address
 * @property {string} zone
 * @property {string | null} version
 * @property {number} primaries
 * @property {number} replicas
 * @property {number | null} cpuLoad from 0 to 1
 * @property {number | null} heapBytes
 * @property {number | null} diskFreeBytes
 */

/** @typedef {{group: string, to: string, kind?: string, done: number, total: number}} Move */
/** @typedef {{layout: Layout, nodes: ClusterNode[], groups: Group[], moves: Move[]}} Cluster */

const NATURAL_ORDER = new Intl.Collator('en', { numeric: true });

/** @type {Record<string, Tone>} */
const NODE_TONES = { up: 'good', joining: 'warning', draining: 'warning', down: 'critical' };

/** Labels for the probe states whose own name is too long or unclear. */
const PROBE_LABELS = new Map([
  ['unhealthy', 'down'],
  ['grpc_unreachable', 'unreachable'],
]);

/**
 * Detects the layout. Only equal nodes report moves, and a coordinator's shard nodes are never the
 * leader.
 * @param {Status} status
 * @returns {Layout}
 */
export function layoutOf(status) {
  if (status.moves) return 'equal';
  return status.nodes.some((node) => node.leader) ? 'standalone' : 'coordinator';
}

/**
 * @param {Status} status
 * @param {Info | null} info null on a standalone node
 * @param {string | null} ownVersion the version of a standalone node
 * @returns {Cluster}
 */
export function clusterOf(status, info, ownVersion) {
  const layout = layoutOf(status);
  const hosts = info?.topology?.nodes ?? [];
  // On equal nodes, a member's URI is its host's URI followed by the member's name.
  /** @param {string} uri */
  const nodeOf = (uri) => hosts.find((host) => uri.startsWith(`${host.uri}/`))?.name ?? uri;
  const groups = (info?.shard_groups ?? [])
    .map((group) => groupOf(group, nodeOf, plannedTargets(status, group)))
    .sort((a, b) => NATURAL_ORDER.compare(a.name, b.name));
  const members = groups.flatMap((group) => group.members);
  const nodes = status.nodes
    .map((node) => ({
      ...clusterNodeOf(node),
      leader: layout === 'equal' && node.leader,
      draining: hosts.some((host) => host.name === node.id && host.draining),
      version: members.find((member) => member.node === node.id && member.version)?.version ?? ownVersion,
    }))
    .sort((a, b) => NATURAL_ORDER.compare(a.id, b.id));
  return { layout, nodes, groups, moves: movesOf(status, groups) };
}

/** @param {StatusNode} node */
function clusterNodeOf(node) {
  // A node that is down reports zeros, which would look like an idle node with a full disk.
  // The JVM reports a negative load if the load is unknown.
  /** @param {number | undefined} value */
  const measured = (value) => (node.state === 'down' || value === undefined || value < 0 ? null : value);
  return {
    id: node.id,
    state: node.state,
    tone: NODE_TONES[node.state] ?? 'info',
    roles: node.roles,
    address: node.address ?? '',
    zone: node.zone ?? '',
    primaries: node.primaries,
    replicas: node.replicas,
    cpuLoad: measured(node.cpu_load),
    heapBytes: measured(node.heap_used_bytes),
    diskFreeBytes: measured(node.disk_free_bytes),
  };
}

/**
 * Returns the nodes that receive an additional member of a group, which is no fault.
 * @param {Status} status
 * @param {InfoGroup} group
 */
function plannedTargets({ moves = [] }, { name }) {
  return moves.filter(({ group, kind }) => group === name && (kind === 'move' || kind === 'add')).map(({ to }) => to);
}

/**
 * @param {InfoGroup} group
 * @param {(uri: string) => string} nodeOf
 * @param {string[]} targets the nodes that receive a planned copy
 * @returns {Group}
 */
function groupOf(group, nodeOf, targets) {
  const members = group.nodes
    .map((member) => memberOf(group, member, nodeOf(member.uri), targets))
    .sort((a, b) => Number(b.primary) - Number(a.primary) || NATURAL_ORDER.compare(a.node, b.node));
  return { name: group.name, epoch: group.primary_epoch, serving: group.leads, reason: group.reason, members };
}

/**
 * @param {InfoGroup} group
 * @param {InfoMember} member
 * @param {string} node
 * @param {string[]} targets the nodes that receive a planned copy
 * @returns {Member}
 */
function memberOf(group, member, node, targets) {
  const primary = member.uri === group.primary;
  const replicaState = group.replicas.find((replica) => replica.uri === member.uri)?.state ?? 'active';
  const reachable = member.state === 'healthy';
  // An unreachable member's last report is outdated.
  const catchUp = reachable ? member.catch_up : null;
  const entries = reachable && !primary ? (member.lag ?? null) : null;
  const [state, tone] = stateOf(group, member, replicaState, targets.includes(node));
  return {
    uri: member.uri,
    node,
    primary,
    inSync: replicaState === 'active',
    reachable,
    state,
    tone,
    reason: member.reason || catchUp?.trouble || '',
    version: member.release || null,
    lag: entries === null ? null : { entries, seconds: member.lag_seconds ?? 0 },
    transfer: catchUp ? { done: catchUp.bytes_done, total: catchUp.bytes_total } : null,
  };
}

/**
 * Returns the most important fact about a member. Reachability comes before the role.
 * @param {InfoGroup} group
 * @param {InfoMember} member
 * @param {string} replicaState
 * @param {boolean} planned whether the member is a planned copy
 * @returns {[string, Tone]}
 */
function stateOf(group, member, replicaState, planned) {
  if (planned && (member.state === 'unknown' || member.state === 'not_joined')) return ['copying', 'info'];
  if (member.state === 'unknown' || member.state === 'suspect') return [member.state, 'warning'];
  if (member.state !== 'healthy') {
    return [PROBE_LABELS.get(member.state) ?? member.state.replaceAll('_', ' '), 'critical'];
  }
  if (member.copy === 'uncertain') return ['disk error', 'critical'];
  if (member.copy === 'damaged' || member.copy === 'lost') return ['corrupt', 'critical'];
  if (member.uri === group.primary) return group.leads ? ['primary', 'info'] : ['not serving', 'critical'];
  if (planned && !member.catch_up?.trouble) return ['copying', 'info'];
  if (member.catch_up) return ['rebuilding', 'warning'];
  if (replicaState === 'active') return ['in sync', 'good'];
  return [replicaState, replicaState === 'async' ? 'good' : 'warning'];
}

/**
 * A coordinator reports no moves, so its checkpoint transfers are taken from the members.
 * @param {Status} status
 * @param {Group[]} groups
 * @returns {Move[]}
 */
function movesOf(status, groups) {
  if (status.moves) {
    return status.moves.map((move) => ({
      group: move.group,
      to: move.to,
      kind: move.kind,
      done: move.bytes_done,
      total: move.bytes_total,
    }));
  }
  return groups.flatMap((group) =>
    group.members.flatMap(({ node, transfer }) => (transfer ? [{ group: group.name, to: node, ...transfer }] : [])),
  );
}

/**
 * Returns the replicas that can become the primary without losing a write.
 * @param {Group} group
 */
export function switchoverTargets(group) {
  return group.members.filter((member) => !member.primary && member.inSync && member.reachable);
}

/**
 * Returns the replicas that can receive a checkpoint from the primary.
 * @param {Group} group
 */
export function rebuildTargets(group) {
  return group.serving ? group.members.filter((member) => !member.primary && member.reachable) : [];
}
