import type { ServerLink } from '@steppe/client';
import type { HeartbeatReply, NodeRegistration, NodeStatus } from '@steppe/domain';
import type { HeldIdentity, MachineClaim, NodeIntroduction } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Secret } from '@steppe/values';
import { NodeRegister, NodeUpdateStatus, StatusPing } from '../rpc/cluster-methods.js';

interface CallOptions {
  readonly signal?: AbortSignal;
  readonly timeoutMs?: number;
}

interface ContactOptions extends CallOptions {
  readonly heldIdentity?: HeldIdentity;
  readonly claim?: MachineClaim;
}

/** Sends a client node's registration and heartbeats to servers by RPC, even if the server runs in the same process. */
export class RpcServerLink implements ServerLink {
  readonly #rpc: RpcClient;
  readonly #isOfServer: boolean;

  /** @param options - `isOfServer`: whether this agent is also a server, whose node needs no introduction */
  constructor(rpc: RpcClient, { isOfServer = false }: { readonly isOfServer?: boolean } = {}) {
    this.#rpc = rpc;
    this.#isOfServer = isOfServer;
  }

  register(
    server: string,
    node: NodeRegistration,
    secret: Secret,
    {
      introduction = {},
      heldIdentity,
      claim,
      ...options
    }: ContactOptions & { readonly introduction?: NodeIntroduction },
  ): Promise<HeartbeatReply> {
    const request = {
      node,
      secretId: secret.reveal(),
      introduction,
      isOfServer: this.#isOfServer,
      ...(claim && { claim }),
    };
    return this.#rpc.call(server, NodeRegister, { ...request, ...(heldIdentity && { heldIdentity }) }, options);
  }

  updateStatus(
    server: string,
    { id, secret }: { readonly id: string; readonly secret: Secret },
    status: NodeStatus,
    { description = '', heldIdentity, claim, ...options }: ContactOptions & { readonly description?: string },
  ): Promise<HeartbeatReply> {
    return this.#rpc.call(
      server,
      NodeUpdateStatus,
      {
        nodeId: id,
        secretId: secret.reveal(),
        status,
        description,
        ...(claim && { machine: claim.id }),
        ...(heldIdentity && { heldIdentity }),
      },
      options,
    );
  }

  async ping(server: string, options: CallOptions): Promise<void> {
    await this.#rpc.call(server, StatusPing, null, options);
  }
}
