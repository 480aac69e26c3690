import { Secret } from '@steppe/values';
import type { Member } from '@steppe/values/internal';
import { CheckedKeyOperations } from '../keyring/checked-key-operations.js';
import type { KeyOperations } from '../keyring/key-operations.js';
import type { SuspicionRecord } from '../memberlist/suspicion.js';
import { ExpiringMap } from '../serf/expiring-map.js';
import type { JoinResult, Membership } from './membership.js';
import { PoolMemberImpl, type PoolMember } from './pool-member.js';

const PRUNED_LIMITS = { ttlMs: 24 * 3_600_000, maxSize: 1_024 };

/** A view of a member, with the operations that an agent offers to its operators. */
export class GossipPool implements Membership {
  readonly #member: PoolMemberImpl;
  readonly #pruned: ExpiringMap<Member>;

  /** @param member - from `createMember` or `gossipModule` */
  constructor(member: PoolMember) {
    if (!(member instanceof PoolMemberImpl))
      throw new TypeError('GossipPool takes the result of createMember(options)');
    this.#member = member;
    this.#pruned = new ExpiringMap(PRUNED_LIMITS, member.deps);
    member.onMemberChange(({ type, members }) => {
      for (const each of members) {
        if (type === 'member-reap' && each.status === 'left') this.#pruned.set(each.name, each);
        else this.#pruned.delete(each.name);
      }
    });
  }

  local(): Member {
    return this.#member.serf.local();
  }

  members(): readonly Member[] {
    return this.#member.members();
  }

  pruned(): readonly Member[] {
    return this.#pruned.values();
  }

  join(addresses: readonly string[], { signal }: { readonly signal: AbortSignal }): Promise<JoinResult> {
    return this.#member.tryJoin(addresses, { signal });
  }

  forceLeave(name: string, options: { readonly prune: boolean }): Promise<void> {
    return this.#member.serf.forceLeave(name, options);
  }

  leave(): Promise<void> {
    return this.#member.serf.leave();
  }

  keyring(): KeyOperations {
    return new CheckedKeyOperations({ ...this.#member.deps, queries: this.#member.serf.keyQueries });
  }

  localKeys(): readonly Secret[] {
    return (this.#member.deps.keyring?.toBase64() ?? []).map((key) => new Secret(key));
  }

  rttMs(name: string): number | undefined {
    const { name: own, serf } = this.#member;
    return name === own ? 0 : serf.rttMs(own, name);
  }

  suspicions(name: string): readonly SuspicionRecord[] {
    return this.#member.serf.suspicions(name);
  }

  stats(): Readonly<Record<string, string>> {
    const { serf, options } = this.#member;
    return { ...serf.stats(), ...(options.closure !== undefined && { closed: 'true' }) };
  }

  onDidChange(listener: () => void): () => void {
    return this.#member.onMemberChange(() => listener());
  }
}
