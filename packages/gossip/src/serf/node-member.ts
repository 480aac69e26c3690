import { LRUCache, type Member, type MemberStatus } from '@steppe/values/internal';
import type { GossipNode } from '../memberlist/delegate.js';
import type { NodeVersions } from '../wire/memberlist-message.js';
import { decodeTags } from '../wire/tags.js';

type Versions = Pick<Member, 'protocol' | 'delegate'>;

/** Nodes with the same versions share one object, and so do their members. */
const versionsOf = new WeakMap<NodeVersions, Versions>();

/** Recently created members by name, so that equal members share one object. */
const members = new LRUCache<string, Member>({ maxSize: 16_384, sizeCalculation: () => 1 });

/** Tags by metadata, so that equal metadata is decoded only once. */
const tagsOf = new WeakMap<Uint8Array, Member['tags']>();

/** Variants of each member for the statuses that have occurred. */
const statusesOf = new WeakMap<Member, Map<MemberStatus, Member>>();

/**
 * Converts a node of the failure detector into a member: alive, until the member table says otherwise. Frozen and
 * shared.
 */
export function memberOfNode({ name, host, port, meta, versions }: GossipNode): Member {
  const tags = memberTags(meta);
  const { protocol, delegate } = memberVersions(versions);
  const known = members.get(name);
  const isSame =
    known?.address === host &&
    known.port === port &&
    known.tags === tags &&
    known.protocol === protocol &&
    known.delegate === delegate;
  if (isSame) return known;
  const member: Member = Object.freeze({ name, address: host, port, status: 'alive', tags, protocol, delegate });
  members.set(name, member);
  return member;
}

/** The same member with another status. Frozen and shared. */
export function withStatus(member: Member, status: MemberStatus): Member {
  if (member.status === status) return member;
  let statuses = statusesOf.get(member);
  if (statuses === undefined) {
    statuses = new Map([[member.status, member]]);
    statusesOf.set(member, statuses);
  }
  let other = statuses.get(status);
  if (other === undefined) {
    other = Object.freeze({ ...member, status });
    statuses.set(status, other);
    statusesOf.set(other, statuses);
  }
  return other;
}

function memberTags(meta: Uint8Array): Member['tags'] {
  let tags = tagsOf.get(meta);
  if (tags === undefined) {
    // As in serf, a member with unreadable tags has none.
    tags = Object.freeze(decodeTags(meta) ?? {});
    tagsOf.set(meta, tags);
  }
  return tags;
}

function memberVersions(versions: NodeVersions): Versions {
  let known = versionsOf.get(versions);
  if (known === undefined) {
    known = {
      protocol: Object.freeze({
        min: versions.protocolMin,
        max: versions.protocolMax,
        current: versions.protocolCurrent,
      }),
      delegate: Object.freeze({
        min: versions.delegateMin,
        max: versions.delegateMax,
        current: versions.delegateCurrent,
      }),
    };
    versionsOf.set(versions, known);
  }
  return known;
}
