import { PoolMemberImpl, type PoolMember } from './membership/pool-member.js';
import type { GossipPoolOptions } from './membership/pool-options.js';

/**
 * Starts a member on real sockets and joins its pool. It keeps the process alive until it leaves or stops.
 * @throws GOSSIP_LISTEN_FAILED, GOSSIP_JOIN_FAILED, GOSSIP_NAME_TAKEN, GOSSIP_TAGS_TOO_LARGE, KEYRING_KEY_INVALID,
 * KEYRING_FILE_INVALID; RangeError or TypeError for other invalid options. Nothing stays open then.
 */
export async function createMember(options: GossipPoolOptions = {}): Promise<PoolMember> {
  const member = new PoolMemberImpl(options);
  await member.start();
  return member;
}
