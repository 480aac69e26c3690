import type { AgentMember } from '@steppe/api';
import { isAlive, needQuorum } from '@steppe/operations/diagnosis/internal';

interface Region {
  /** The servers of the member's region, before it is marked as left. */
  readonly members: readonly AgentMember[];
  /** The IDs of the voters; `undefined` if they cannot be read. */
  readonly voters: readonly string[] | undefined;
  readonly hasLeader: boolean | undefined;
}

/** Returns a warning about the quorum after `force-leave`; `undefined` if none is needed. */
export function quorumWarning(target: AgentMember, { members, voters, hasLeader }: Region): string | undefined {
  if (hasLeader === false && needQuorum(members)) {
    return 'the region has no leader. Removing a vote needs a quorum, so this command cannot restore one. Start the missing servers; if they are lost, run "steppe operator raft recover" on a remaining one';
  }
  if (isAlive(target))
    return `${target.Name} is listed as alive, and a running server joins again. To remove it, run "steppe leave" on its machine`;
  if (!needQuorum(members)) return undefined;
  const others = voters?.filter((id) => id !== target.Tags?.['id']);
  if (others === undefined || others.length === voters?.length) return undefined;
  const alive = members.filter((member) => isAlive(member) && others.includes(member.Tags?.['id'] ?? '')).length;
  const quorum = Math.floor(others.length / 2) + 1;
  if (alive > quorum) return undefined;
  return `without ${target.Name}, the quorum is ${quorum} of ${others.length} voters, with ${alive} alive: the region cannot lose another server. To shrink it, run "steppe leave" on a running server`;
}
