import type { VolumeLink } from '@steppe/client';
import type { NodeCredentials, NodeVolumes, VolumeReport, VolumesQuery } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { NodeGetVolumes, NodeUpdateVolumes } from '../rpc/cluster-methods.js';

interface CallOptions {
  readonly signal: AbortSignal;
}

/** Timeout of a call, on top of the wait time of its blocking query. */
const RESPONSE_TIMEOUT_MS = 30_000;

/** Sends a client node's volume calls to servers by RPC, even if the server runs in the same process. */
export class RpcVolumeLink implements VolumeLink {
  readonly #rpc: RpcClient;

  constructor(rpc: RpcClient) {
    this.#rpc = rpc;
  }

  volumes(server: string, node: NodeCredentials, query: VolumesQuery, { signal }: CallOptions): Promise<NodeVolumes> {
    const options = { signal, timeoutMs: query.maxWaitMs + RESPONSE_TIMEOUT_MS };
    return this.#rpc.call(server, NodeGetVolumes, { ...proof(node), ...query }, options);
  }

  async updateVolumes(
    server: string,
    node: NodeCredentials,
    reports: readonly VolumeReport[],
    { signal }: CallOptions,
  ): Promise<void> {
    await this.#rpc.call(server, NodeUpdateVolumes, { ...proof(node), reports }, { signal });
  }
}

const proof = ({ id, secret }: NodeCredentials) => ({ nodeId: id, secretId: secret.reveal() });
