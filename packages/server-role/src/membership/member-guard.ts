import type { Member } from '@steppe/domain';
import { parseServerMember, refuseNonServer, type MemberGuard } from '@steppe/gossip';
import { isSteppeServer } from '../cluster/server-peers.js';

export interface MemberGuardOptions {
  readonly ownName: string;
  readonly region: string;
  /** Accepts members that are not servers. */
  readonly open: boolean;
  /** Whether this server stores the state itself, so that another server of the region would have a separate state. */
  readonly embedded: boolean;
  /** The IDs of the servers that must not return. */
  readonly removed?: { has(serverId: string): boolean };
}

/**
 * Decides which members a server's gossip pool accepts: only servers, unless the pool is open, no removed server, and no
 * second server of the same region if the state is not shared. Only the server with this rule rejects the member; the
 * protocol does not notify it.
 */
export function memberGuard({ ownName, region, open, embedded, removed }: MemberGuardOptions): MemberGuard {
  return (member: Member) => {
    const rejection = open ? undefined : refuseNonServer(member);
    if (rejection !== undefined || member.name === ownName) return rejection;
    // Servers that left or failed do not count.
    const isActive = member.status === 'alive' || member.status === 'leaving';
    if (isActive && removed?.has(member.tags['id'] ?? '') === true)
      return `member '${member.name}' was removed from the region: run "steppe leave -force -delete-data" on its machine`;
    const server = embedded ? parseServerMember(member) : undefined;
    if (server === undefined || server.region !== region || !isActive || !isSteppeServer(server)) return undefined;
    return (
      `member '${member.name}' is a second server of region '${region}', whose state is stored on this server alone: ` +
      'set server.bootstrap_expect to the number of servers and restart, or assign the member to another region'
    );
  };
}
