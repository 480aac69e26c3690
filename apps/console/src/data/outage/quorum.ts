import type { AgentMember } from '@steppe/api';
import { expectedOf } from '@steppe/operations/conditions/internal';

/** A server that stores the state, as the Raft configuration lists it. */
export interface Peer {
  readonly ID: string;
  readonly Node: string;
  readonly Address: string;
  readonly Voter: boolean;
}

export interface Quorum {
  /** Servers that count towards the quorum. */
  readonly total: number;
  readonly alive: number;
  readonly needed: number;
  /** Names of those that are not alive. */
  readonly failed: readonly string[];
  /** The servers' `bootstrap_expect`; 0 if they have none. */
  readonly expected: number;
}

/** Name of a peer that the answering server has never seen. */
const UNKNOWN = '(unknown)';

export const nameOfPeer = ({ ID, Node }: Peer): string => (Node === UNKNOWN ? ID : Node);

/** With a single server or an external etcd, one server is enough. */
export const needsMajority = (members: readonly AgentMember[]): boolean =>
  members.some(({ Tags }) => Tags?.['etcd_port'] !== undefined || Tags?.['build']?.includes('steppe') !== true);

/**
 * Counts the servers of a region.
 * @param peers - if the token may read them. Gossip also lists former voters, and omits those that it has forgotten
 */
export function quorumOf(members: readonly AgentMember[], peers?: readonly Peer[]): Quorum {
  const isByMajority = needsMajority(members);
  const voters = isByMajority ? (peers ?? []).filter(({ Voter }) => Voter).map(nameOfPeer) : [];
  const names = voters.length > 0 ? voters : members.filter(({ Status }) => Status !== 'left').map(({ Name }) => Name);
  const failed = names.filter((name) => !members.some(({ Name, Status }) => Name === name && Status === 'alive'));
  return {
    total: names.length,
    alive: names.length - failed.length,
    needed: isByMajority ? Math.floor(names.length / 2) + 1 : 1,
    failed: failed.toSorted(),
    expected: expectedOf(members),
  };
}
