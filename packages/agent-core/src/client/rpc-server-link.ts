import type { ServerLink } from '@steppe/client';
import type { HeartbeatReply, NodeRegistration, NodeStatus, Secret } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { NodeRegister, NodeUpdateStatus, StatusPing } from '../rpc/cluster-methods.js';

interface CallOptions {
  readonly signal?: AbortSignal;
  readonly timeoutMs?: number;
}

/** Sends a client node's registration and heartbeats to servers by RPC, even if the server runs in the same process. */
export class RpcServerLink implements ServerLink {
  readonly #rpc: RpcClient;

  constructor(rpc: RpcClient) {
    this.#rpc = rpc;
  }

  register(server: string, node: NodeRegistration, secret: Secret, options: CallOptions): Promise<HeartbeatReply> {
    return this.#rpc.call(server, NodeRegister, { node, secretId: secret.reveal() }, options);
  }

  updateStatus(
    server: string,
    { id, secret }: { readonly id: string; readonly secret: Secret },
    status: NodeStatus,
    { description = '', ...options }: CallOptions & { readonly description?: string },
  ): Promise<HeartbeatReply> {
    return this.#rpc.call(
      server,
      NodeUpdateStatus,
      { nodeId: id, secretId: secret.reveal(), status, description },
      options,
    );
  }

  async ping(server: string, options: CallOptions): Promise<void> {
    await this.#rpc.call(server, StatusPing, null, options);
  }
}
