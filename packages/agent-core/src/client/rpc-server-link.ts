import type { ServerLink } from '@steppe/client';
import type { HeartbeatReply, NodeRegistration, NodeStatus } from '@steppe/domain';
import type { HeldIdentity, MachineClaim, NodeIntroduction } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Logger } from '@steppe/runtime';
import type { Secret } from '@steppe/values';
import { NodeRegister, NodeUpdateStatus, StatusPing } from '../rpc/cluster-methods.js';
import { ServerVersionCheck } from './server-version-check.js';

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
  readonly #versions: ServerVersionCheck;

  /** @param options - `isOfServer`: whether this agent is also a server, whose node needs no introduction */
  constructor(rpc: RpcClient, logger: Logger, { isOfServer = false }: { readonly isOfServer?: boolean } = {}) {
    this.#rpc = rpc;
    this.#isOfServer = isOfServer;
    this.#versions = new ServerVersionCheck(rpc, logger);
  }

  async register(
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
    const reply = await this.#rpc.call(
      server,
      NodeRegister,
      { ...request, ...(heldIdentity && { heldIdentity }) },
      options,
    );
    await this.#versions.check(server, { nodeId: node.id, secretId: request.secretId }, options.signal);
    return reply;
  }

  async updateStatus(
    server: string,
    { id, secret }: { readonly id: string; readonly secret: Secret },
    status: NodeStatus,
    { description = '', heldIdentity, claim, ...options }: ContactOptions & { readonly description?: string },
  ): Promise<HeartbeatReply> {
    const proof = { nodeId: id, secretId: secret.reveal() };
    const { refusal } = this.#versions;
    const reply = await this.#rpc.call(
      server,
      NodeUpdateStatus,
      {
        ...proof,
        status: refusal === undefined ? status : 'initializing',
        description: refusal ?? description,
        ...(claim && { machine: claim.id }),
        ...(heldIdentity && { heldIdentity }),
      },
      options,
    );
    if (refusal !== undefined) await this.#versions.check(server, proof, options.signal);
    return reply;
  }

  async ping(server: string, options: CallOptions): Promise<void> {
    await this.#rpc.call(server, StatusPing, null, options);
  }
}
