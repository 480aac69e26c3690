/** An etcd member, as the leader sees it. */
export interface MemberView {
  readonly id: bigint;
  /** `undefined` for a member that Steppe did not create. */
  readonly serverId: string | undefined;
  readonly isLearner: boolean;
  /** Whether it has ever been started. */
  readonly hasStarted: boolean;
  /** Whether it responds and knows a leader. */
  readonly isHealthy: boolean;
  /** Whether it is etcd's leader. */
  readonly isLeading: boolean;
  /** Unused fraction of its database file; 0 for a small file. */
  readonly fragmentation: number;
}

/** A server of the region, with what is known about its member. */
export interface ServerView {
  readonly id: string;
  readonly status: 'alive' | 'left' | 'failed';
  /** Whether it leads the region. */
  readonly isLeader: boolean;
  /** How long `status` and `isBlank` have been unchanged, in milliseconds. */
  readonly sinceMs: number;
  /** Whether it runs a member, or is ready to run one. */
  readonly runsMember: boolean;
  /** Whether it has no data, although it may be a member. */
  readonly isBlank: boolean;
}

/** The settings of Nomad's autopilot that apply to etcd's membership. */
export interface MembershipRules {
  /** Whether failed servers are removed when another server can take their place. */
  readonly cleanupDeadServers: boolean;
  /** Failed servers are not removed if fewer voters than this would remain. */
  readonly minQuorum: number;
  /** How long a new server must be alive before it is promoted to voter, in milliseconds. */
  readonly stabilizationMs: number;
}

export type MembershipChange =
  | { readonly kind: 'add'; readonly serverId: string }
  | { readonly kind: 'promote'; readonly member: MemberView }
  /** Transfers etcd's leadership from the member to the successor. */
  | { readonly kind: 'move-leader'; readonly member: MemberView; readonly successor: MemberView }
  /** The member does not respond while it is defragmented. */
  | { readonly kind: 'defragment'; readonly member: MemberView }
  | { readonly kind: 'remove'; readonly member: MemberView; readonly reason: string };

/** How long a server must have failed, or been blank, before its member is removed, in milliseconds. */
const GRACE_MS = 5_000;
/** Fraction of unused space above which a member is defragmented. */
const MAX_FRAGMENTATION = 0.5;

/**
 * Returns the next change that brings etcd's membership in line with the region's servers; `undefined` if there is
 * none. Changes are made one at a time, and never break the quorum.
 */
export function nextChange(
  members: readonly MemberView[],
  servers: readonly ServerView[],
  { cleanupDeadServers, minQuorum, stabilizationMs }: MembershipRules,
): MembershipChange | undefined {
  const byId = new Map(servers.map((server) => [server.id, server]));
  const serverOf = ({ serverId = '' }: MemberView): ServerView | undefined => byId.get(serverId);
  const remove = (member: MemberView, reason: string): MembershipChange => ({ kind: 'remove', member, reason });
  const removable = members.filter((member) => member.isLearner || hasQuorumWithout(members, member));

  const left = removable.find((member) => serverOf(member)?.status === 'left');
  if (left !== undefined) return remove(left, 'its server has left');

  const blank = removable.find((member) => {
    const server = serverOf(member);
    return member.hasStarted && server?.isBlank === true && server.status === 'alive' && server.sinceMs >= GRACE_MS;
  });
  if (blank !== undefined) return remove(blank, 'its server has lost its data');

  const isMember = new Set(members.map(({ serverId }) => serverId));
  const newcomer = servers.find(({ id, status, runsMember }) => status === 'alive' && runsMember && !isMember.has(id));
  const hasFailed = (member: MemberView): boolean => {
    const server = serverOf(member);
    return server?.status === 'failed' && server.sinceMs >= GRACE_MS;
  };
  const voters = members.filter(({ isLearner }) => !isLearner);
  const leading = voters.find(({ isLeading }) => isLeading);
  const successors = voters.filter(
    (member) => member !== leading && member.isHealthy && serverOf(member)?.status === 'alive',
  );
  const successor = successors.find((member) => serverOf(member)?.isLeader === false) ?? successors[0];
  // The supervisor of a failed agent no longer receives address updates.
  if (leading !== undefined && hasFailed(leading) && successor !== undefined) {
    return { kind: 'move-leader', member: leading, successor };
  }

  // One failed server of three may return, so it is only removed once a fourth can replace it.
  const hasSubstitute = newcomer !== undefined || members.some((member) => member.isLearner && !hasFailed(member));
  const canReplace = hasSubstitute || voters.filter(hasFailed).length < Math.floor(voters.length / 2);
  const dead = removable.find(
    (member) =>
      hasFailed(member) && (member.isLearner || (cleanupDeadServers && canReplace && voters.length > minQuorum)),
  );
  if (dead !== undefined) return remove(dead, 'its server has failed');
  // etcd accepts one learner at a time.
  if (newcomer !== undefined && voters.length === members.length) return { kind: 'add', serverId: newcomer.id };

  const ready = members.find((member) => {
    const server = serverOf(member);
    return member.isLearner && member.isHealthy && server?.status === 'alive' && server.sinceMs >= stabilizationMs;
  });
  if (ready !== undefined) return { kind: 'promote', member: ready };

  // If the leader of both etcd and the region failed, the others would have to wait for two consecutive elections.
  const leadsBoth = leading !== undefined && serverOf(leading)?.isLeader === true;
  if (leadsBoth && successor !== undefined) return { kind: 'move-leader', member: leading, successor };

  const fragmented = members.find(
    (member) => member.fragmentation > MAX_FRAGMENTATION && (members.length === 1 || hasQuorumWithout(members, member)),
  );
  return fragmented === undefined ? undefined : { kind: 'defragment', member: fragmented };
}

/** Whether exactly the living servers are healthy voters, so that no change is waiting for time to pass. */
export const isSettled = (members: readonly MemberView[], servers: readonly ServerView[]): boolean =>
  members.every(({ isHealthy, isLearner }) => isHealthy && !isLearner) &&
  servers.every(({ id, status, runsMember, isBlank }) =>
    members.some(({ serverId }) => serverId === id) ? status === 'alive' && runsMember && !isBlank : status !== 'alive',
  );

/** Whether the remaining voters have a quorum without this member. */
export function hasQuorumWithout(members: readonly MemberView[], member: MemberView): boolean {
  const others = members.filter((other) => other !== member && !other.isLearner);
  return others.length > 0 && others.filter(({ isHealthy }) => isHealthy).length > others.length / 2;
}
