import type { HeartbeatReply, Member } from '@steppe/domain';
import { OUTER_ADDRESS_TAG, outerEndpoint } from '@steppe/domain/internal';
import { parseServerMember } from '@steppe/gossip';

/** The outer addresses of a region's servers, for the replies to its nodes. */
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
