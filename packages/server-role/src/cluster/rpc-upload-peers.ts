import type { AgentIdentity } from '@steppe/agent-core';
import type { UploadContent, UploadPeer, UploadPeers } from '@steppe/region/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Leadership, ServerState } from '@steppe/state';
import { UploadCopy, UploadReplicate } from '../rpc/upload-endpoints.js';
import type { RegionServers } from './region-servers.js';
import type { ServerPeers } from './server-peers.js';

/** The peer ends a copy after the same time. */
const REPLICATE_TIMEOUT_MS = 3_600_000;

interface RpcUploadPeersDeps {
  readonly identity: Pick<AgentIdentity, 'region' | 'serverId'>;
  readonly servers: Pick<RegionServers, 'listAll'>;
  readonly peers: Pick<ServerPeers, 'alive'>;
  readonly leadership: Pick<Leadership, 'leader'>;
  readonly storage: Pick<ServerState, 'peers'>;
  readonly rpc: RpcClient;
}

export class RpcUploadPeers implements UploadPeers {
  readonly #deps: RpcUploadPeersDeps;

  constructor(deps: RpcUploadPeersDeps) {
    this.#deps = deps;
  }

  async listVoters(): Promise<readonly UploadPeer[]> {
    const { servers, storage, identity } = this.#deps;
    const others = (await servers.listAll()).filter(({ id, isLeader }) => id !== identity.serverId && !isLeader);
    // An external etcd knows only the servers that are up, so failed members of the gossip pool count too.
    const voters = others.filter(({ isVoter }) => isVoter || storage.peers === undefined);
    return voters.map(({ id, name = id, address }) => ({ name, address }));
  }

  alive(): readonly UploadPeer[] {
    const { peers, identity, leadership } = this.#deps;
    const leader = leadership.leader()?.id;
    return peers
      .alive(identity.region)
      .toSorted((a, b) => Number(b.id === leader) - Number(a.id === leader))
      .map(({ member, peerAddress }) => ({ name: member.name, address: peerAddress }));
  }

  read({ address }: UploadPeer, { digest, size }: UploadContent, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return this.#deps.rpc.stream(address, UploadCopy, { digest, size }, { signal });
  }

  async replicate({ address }: UploadPeer, { digest, size }: UploadContent): Promise<void> {
    if (address === '') throw new Error('it is down');
    await this.#deps.rpc.call(address, UploadReplicate, { digest, size }, { timeoutMs: REPLICATE_TIMEOUT_MS });
  }
}
