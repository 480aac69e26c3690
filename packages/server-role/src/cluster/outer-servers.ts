import type { HeartbeatReply, Member } from '@steppe/domain';
import { OUTER_ADDRESS_TAG, outerEndpoint } from '@steppe/domain/internal';
import { parseServerMember } from '@steppe/gossip';

/** For the replies to the nodes of a region. */
export function outerServersOf(members: readonly Member[], region: string): HeartbeatReply['outerServers'] {
  const pairs = members
    .filter(({ status, tags }) => status !== 'left' && tags['region'] === region && OUTER_ADDRESS_TAG in tags)
    .flatMap((member) => {
      const inner = parseServerMember(member)?.clientAddress ?? '';
      const outer = inner && outerEndpoint(inner, member.tags);
      return outer ? [[inner, outer] as const] : [];
    });
  return pairs.length === 0 ? undefined : Object.fromEntries(pairs);
}
