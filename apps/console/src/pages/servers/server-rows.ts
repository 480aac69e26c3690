import type { AgentMember, ReplyAt } from '@steppe/api';
import { addressOf } from '../../data/address.js';
import { nameOfPeer, needsMajority, quorumOf, type Peer } from '../../data/outage/quorum.js';
import type { Tone } from '../../parts/label.js';

type Autopilot = ReplyAt<'get', '/v1/operator/autopilot/health'>;

/** What is known about the servers. Each part but the members may be missing, because it needs another permission. */
export interface ServerFacts {
  readonly members: readonly AgentMember[];
  /** RPC address of the leader; empty without one that works. */
  readonly leader: string | undefined;
  /** RPC addresses of the servers that take part. They notice a failure sooner than gossip does. */
  readonly active: readonly string[] | undefined;
  readonly peers: readonly Peer[] | undefined;
  readonly autopilot: Autopilot | undefined;
}

export interface ServerRow {
  readonly name: string;
  /** Absent if gossip does not know the server. */
  readonly member: AgentMember | undefined;
  readonly address: string;
  readonly status: string;
  readonly tone: Tone;
  /** Empty if it is not known. */
  readonly role: '' | 'leader' | 'voter' | 'non-voter';
  /** Its ID, if it is known to store the state. */
  readonly peerId: string | undefined;
  /** The leader's last contact with it, as a Go duration. */
  readonly lastContact: string | undefined;
}

export interface RegionSummary {
  readonly status: string;
  readonly tone: Tone;
  readonly total: number;
  /** Healthy voters; without a leader, those that appear alive. */
  readonly working: number;
  readonly needed: number;
  /** The servers' `bootstrap_expect`. */
  readonly expected: number;
  /** How many more servers may fail; `undefined` without a leader. */
  readonly tolerance: number | undefined;
}

const rpcAddress = ({ Addr, Tags }: AgentMember): string =>
  addressOf(Tags?.['rpc_addr'] ?? Addr ?? '', Tags?.['port'] ?? '');

/** Only a management token may list the peers, but autopilot knows the voters too. */
const peersOf = ({ peers, autopilot }: ServerFacts): readonly Peer[] | undefined =>
  peers ?? autopilot?.Servers?.map(({ ID, Name, Address, Voter }) => ({ ID, Node: Name, Address, Voter }));

function statusOf(member: AgentMember, facts: ServerFacts): Pick<ServerRow, 'status' | 'tone'> {
  const { Name, Status } = member;
  if (Status !== 'alive') {
    const isVoter = peersOf(facts)?.some(({ Node, Voter }) => Node === Name && Voter) === true;
    const isMissed = Status === 'failed' || (Status === 'left' && isVoter);
    return { status: Status, tone: isMissed ? 'danger' : Status === 'left' ? 'neutral' : 'warning' };
  }
  // Gossip takes a while to notice a failure, and only a leader checks more.
  const isHealthy = facts.leader
    ? (facts.autopilot?.Servers?.find((server) => server.Name === Name)?.Healthy ??
      facts.active?.includes(rpcAddress(member)))
    : undefined;
  if (isHealthy === undefined) return { status: 'alive', tone: 'neutral' };
  return isHealthy ? { status: 'healthy', tone: 'success' } : { status: 'unhealthy', tone: 'danger' };
}

/** One row for each server that gossip or the storage knows, by name. */
export function serverRows(facts: ServerFacts): readonly ServerRow[] {
  const { members, leader, peers = [] } = facts;
  const checked = leader ? (facts.autopilot?.Servers ?? []) : [];
  const roleOf = (isVoter: boolean | undefined): ServerRow['role'] =>
    isVoter === undefined ? '' : isVoter ? 'voter' : 'non-voter';
  const known = members.map((member): ServerRow => {
    const address = rpcAddress(member);
    const peer = peers.find(({ Node }) => Node === member.Name);
    const check = checked.find(({ Name }) => Name === member.Name);
    const isLeader = address === leader && member.Status === 'alive';
    return {
      name: member.Name,
      member,
      address,
      ...statusOf(member, facts),
      role: isLeader ? 'leader' : roleOf((peer ?? check)?.Voter),
      peerId: peer?.ID,
      lastContact: isLeader ? undefined : check?.LastContact,
    };
  });
  const forgotten = (peersOf(facts) ?? [])
    .filter(({ Node }) => !members.some(({ Name }) => Name === Node))
    .map(
      (peer): ServerRow => ({
        name: nameOfPeer(peer),
        member: undefined,
        address: peer.Address,
        status: 'failed',
        tone: 'danger',
        role: roleOf(peer.Voter),
        peerId: peer.ID,
        lastContact: undefined,
      }),
    );
  return [...known, ...forgotten].toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/** The quorum of the region, from the same facts as its rows. */
export function summaryOf(facts: ServerFacts): RegionSummary {
  const { members, leader } = facts;
  const { total, alive, needed, expected } = quorumOf(members, peersOf(facts));
  const counts = { total, needed, expected, working: alive, tolerance: undefined };
  if (leader === undefined) return { ...counts, status: 'unknown', tone: 'neutral' };
  if (leader === '') return { ...counts, status: alive < needed ? 'no quorum' : 'no leader', tone: 'danger' };
  const rows = serverRows(facts);
  const isCounted = ({ role }: ServerRow): boolean => role !== 'non-voter' || !needsMajority(members);
  const working = Math.min(
    alive,
    rows.filter((row) => isCounted(row) && ['healthy', 'alive'].includes(row.status)).length,
  );
  const numbers = { ...counts, working, tolerance: Math.max(0, working - needed) };
  if (working < needed) return { ...numbers, status: 'quorum at risk', tone: 'danger' };
  return total < expected || rows.some(({ tone }) => tone === 'danger' || tone === 'warning')
    ? { ...numbers, status: 'degraded', tone: 'warning' }
    : { ...numbers, status: 'healthy', tone: 'success' };
}

/** A Go duration such as `31.376844ms`, without needless digits. */
export const shortDuration = (text: string): string =>
  /[^\dm]s$/.test(text)
    ? '< 1 ms'
    : text
        .replace(/\.\d+/, '')
        .replaceAll(/(\d)(ms|h|m|s)/g, '$1 $2 ')
        .trim();
