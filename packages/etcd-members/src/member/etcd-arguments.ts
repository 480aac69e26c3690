import { socketName } from '../supervisor/supervisor-messages.js';
import { DATA_DIR, type MemberRecord } from './member-state-file.js';

export interface EtcdOptions {
  /** The size up to which the state may grow, in bytes. */
  readonly quotaBytes: number;
  /** Scales the heartbeat interval and the election timeout; 1 is the fastest. */
  readonly raftMultiplier: number;
}

const HEARTBEAT_MS = 100;
const ELECTION_MS = 1_000;
/** Raft log entries between two snapshots. etcd keeps them in memory. */
const SNAPSHOT_COUNT = 10_000;

/** The bytes that etcd accepts beyond the quota, so that a full region can still elect a leader and delete. */
export const reserveFor = (quotaBytes: number): number => Math.max(64 * 2 ** 20, Math.ceil(quotaBytes / 4));

/** A member's peer URL. Its host is the server id, and it names a socket in the member's directory. */
export const peerUrl = (serverId: string): string => `unix://${socketName(serverId, 'peer')}`;

/** @returns the server id in a member's URL, or `undefined` for a member that is not Steppe's */
export const serverIdOf = (urls: readonly string[]): string | undefined =>
  /^unix:\/\/([^:/]+):\d+$/.exec(urls[0] ?? '')?.[1];

export function etcdArguments(
  serverId: string,
  { cluster, first }: Pick<MemberRecord, 'cluster' | 'first'>,
  { quotaBytes, raftMultiplier }: EtcdOptions,
): readonly string[] {
  const clientUrl = `unix://${socketName(serverId, 'client')}`;
  const flags = {
    name: serverId,
    'data-dir': DATA_DIR,
    'listen-peer-urls': peerUrl(serverId),
    'initial-advertise-peer-urls': peerUrl(serverId),
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'initial-cluster': first.members.map((id) => `${id}=${peerUrl(id)}`).join(),
    'initial-cluster-state': first.state,
    'initial-cluster-token': cluster.id,
    'heartbeat-interval': HEARTBEAT_MS * raftMultiplier,
    'election-timeout': ELECTION_MS * raftMultiplier,
    'pre-vote': true,
    'quota-backend-bytes': quotaBytes + reserveFor(quotaBytes),
    'snapshot-count': SNAPSHOT_COUNT,
    logger: 'zap',
  };
  return Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
}
