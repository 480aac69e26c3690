import type { AgentIdentity } from '@steppe/agent-core';
import { parseServerMember, type Membership, type ServerMember } from '@steppe/gossip';
import type { RegionServer } from '@steppe/region/internal';
import type { Leadership, StoragePeer, StoragePeers } from '@steppe/state';

export interface RegionServersDeps {
  readonly identity: Pick<AgentIdentity, 'region'>;
  readonly membership: Pick<Membership, 'members'>;
  readonly leadership: Leadership;
  /** Absent unless the servers run the etcd members themselves. */
  readonly storagePeers: StoragePeers | undefined;
}

/** Combines what the storage, the leadership and the gossip pool know about the servers of the region. */
export class RegionServers {
  readonly #deps: RegionServersDeps;

  constructor(deps: RegionServersDeps) {
    this.#deps = deps;
  }

  /** The servers that share the state. One that is down is included if the storage still counts it. */
  async list(): Promise<readonly RegionServer[]> {
    const { leadership, storagePeers } = this.#deps;
    const members = this.#members();
    const leader = leadership.leader();
    if (storagePeers === undefined) {
      return leadership.peers().map((address) =>
        described(
          members.find(({ peerAddress }) => peerAddress === address),
          { id: address, address, isLeader: address === leader?.rpcAddress, isVoter: true },
        ),
      );
    }
    return (await storagePeers.list()).map(({ serverId, isVoter, lastSeen }) =>
      described(
        members.find(({ id }) => id === serverId),
        { id: serverId, ...remembered(lastSeen, members), isLeader: serverId === leader?.id, isVoter },
      ),
    );
  }

  /** Also includes servers that should take part and do not: those that cannot reach the storage, and failed ones. */
  async listAll(): Promise<readonly RegionServer[]> {
    const servers = await this.list();
    const { leadership, storagePeers } = this.#deps;
    // With single-server storage, any other member is this server under an earlier name.
    if (leadership.transfer === undefined) return servers;
    // An etcd cluster that the servers run lists failed servers until they are removed from it.
    const wanted = storagePeers === undefined ? ['alive', 'failed'] : ['alive'];
    const others = this.#members().filter(
      ({ id, member }) => wanted.includes(member.status) && !servers.some((server) => server.id === id),
    );
    return [
      ...servers,
      ...others.map((member) => described(member, { id: member.id, address: '', isLeader: false, isVoter: false })),
    ];
  }

  /** The server members of the region. Alive ones come first, because a server may have had other names before. */
  #members(): readonly ServerMember[] {
    const { identity, membership } = this.#deps;
    const members = membership.members().flatMap((member) => parseServerMember(member) ?? []);
    const own = members.filter(({ region }) => region === identity.region);
    return own.toSorted((a, b) => Number(b.member.status === 'alive') - Number(a.member.status === 'alive'));
  }
}

/** A successor may have taken the name or the address, by which commands select a server. */
function remembered(
  lastSeen: StoragePeer['lastSeen'],
  members: readonly ServerMember[],
): Pick<RegionServer, 'name' | 'address'> {
  const { name, address = '' } = lastSeen ?? {};
  return {
    name: members.some(({ member }) => member.name === name) ? `${name} (replaced)` : name,
    address: members.some(({ peerAddress }) => peerAddress === address) ? '' : address,
  };
}

/** @param defaults - the values that the gossip pool may not know */
function described(
  known: ServerMember | undefined,
  defaults: Pick<RegionServer, 'id' | 'address' | 'isLeader' | 'isVoter'> & Partial<Pick<RegionServer, 'name'>>,
): RegionServer {
  if (known === undefined) return { name: undefined, ...defaults, status: 'none', version: '' };
  const { id, member, peerAddress, build } = known;
  return { ...defaults, id, address: peerAddress, name: member.name, status: member.status, version: build };
}
