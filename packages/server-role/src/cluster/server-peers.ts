import type { Member } from '@steppe/domain';
import { parseServerMember, type Membership, type ServerMember } from '@steppe/gossip';
import type { Leadership } from '@steppe/state';

/** Whether a server runs Steppe, which the build metadata of its version shows. */
export const isSteppeServer = ({ build }: ServerMember): boolean => /\+steppe\b/.test(build);

/**
 * The alive Steppe servers in the gossip pool. Other servers are shown as members, but do not support Steppe's RPC,
 * whatever region they claim.
 */
export class ServerPeers {
  readonly #membership: Pick<Membership, 'members'>;
  readonly #ownName: string;
  #members: readonly Member[] | undefined;
  #peers: readonly ServerMember[] = [];

  constructor({ ownName, membership }: { readonly ownName: string; readonly membership: Pick<Membership, 'members'> }) {
    this.#ownName = ownName;
    this.#membership = membership;
  }

  /** Alive servers of a region, except this one. */
  alive(region: string): readonly ServerMember[] {
    return this.#all().filter((peer) => peer.region === region);
  }

  /**
   * The live servers that have shown that they share this server's state. The tags are no proof, because any server can
   * claim a region in them.
   */
  sharingState(region: string, leadership: Pick<Leadership, 'peers'>): readonly ServerMember[] {
    const alive = this.alive(region);
    const sharing = alive.length === 0 ? [] : leadership.peers();
    return alive.filter(({ peerAddress }) => sharing.includes(peerAddress));
  }

  /** Finds an alive server of a region by UUID or member name. */
  find(region: string, id: string): ServerMember | undefined {
    return this.alive(region).find((peer) => peer.id === id || peer.member.name === id);
  }

  /** Parses the members again only when the pool changes. */
  #all(): readonly ServerMember[] {
    const members = this.#membership.members();
    if (members === this.#members) return this.#peers;
    this.#members = members;
    this.#peers = members.flatMap((member) => {
      if (member.status !== 'alive' || member.name === this.#ownName) return [];
      const peer = parseServerMember(member);
      return peer !== undefined && isSteppeServer(peer) ? [peer] : [];
    });
    return this.#peers;
  }
}
