import type { VolumeLink } from '@steppe/client';
import type { NodeCredentials, NodeVolumes, VolumeReport, VolumesQuery } from '@steppe/domain';
import { volumeStampOf } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import { NodeGetVolumes, NodeUpdateVolumes } from '../rpc/cluster-methods.js';
import type { VolumeChanges } from './volume-changes.js';

interface CallOptions {
  readonly signal: AbortSignal;
}

/** Timeout of a call, on top of the wait time of its blocking query. */
const RESPONSE_TIMEOUT_MS = 30_000;

/** Sends a client node's volume calls to servers by RPC, even if the server runs in the same process. */
export class RpcVolumeLink implements VolumeLink {
  readonly #rpc: RpcClient;
  readonly #changes: VolumeChanges;
  /** The index and stamp of the last reply. */
  #known = { index: 0, stamp: '' };

  constructor(rpc: RpcClient, changes: VolumeChanges) {
    this.#rpc = rpc;
    this.#changes = changes;
  }

  async volumes(
    server: string,
    node: NodeCredentials,
    query: VolumesQuery,
    { signal }: CallOptions,
  ): Promise<NodeVolumes> {
    // A node that has failed to act on the last answer asks for it again.
    const isUpToDate = query.minIndex > 0 && query.minIndex >= this.#known.index;
    const maxWaitMs = isUpToDate
      ? await this.#changes.waitWhile(this.#known.stamp, query.maxWaitMs, signal)
      : query.maxWaitMs;
    const options = { signal, timeoutMs: maxWaitMs + RESPONSE_TIMEOUT_MS };
    const reply = await this.#rpc.call(server, NodeGetVolumes, { ...proof(node), ...query, maxWaitMs }, options);
    this.#known = { index: reply.index, stamp: volumeStampOf(reply.volumes) };
    return reply;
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
