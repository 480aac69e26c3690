import type { HeartbeatReply, NodeCredentials, NodeRegistration, NodeStatus } from '@steppe/domain';
import type { HeldIdentity, MachineClaim, NodeIntroduction } from '@steppe/domain/internal';
import type { Secret } from '@steppe/values';

export interface ServerCallOptions {
  /** Aborts when the runtime stops. */
  readonly signal: AbortSignal;
  /** How long to wait for the reply, milliseconds. Default: the deadline of the implementation. */
  readonly timeoutMs?: number;
}

/**
 * Port: calls to servers, provided by the application. Every call must settle: the implementation sets its own deadline
 * and respects the signal. If a server replies with an error, the message is passed on unchanged, because callers look
 * for `node not found` and `No cluster leader` in it.
 */
export interface ServerLink {
  /** Registers the node with the region. @param server - `host:port`, IPv6 in brackets */
  register(
    server: string,
    registration: NodeRegistration,
    secret: Secret,
    options: ServerCallOptions & {
      readonly introduction?: NodeIntroduction;
      readonly heldIdentity?: HeldIdentity;
      readonly claim?: MachineClaim;
    },
  ): Promise<HeartbeatReply>;
  /**
   * Sends a heartbeat.
   * @param server - `host:port`, IPv6 in brackets
   * @param options - `description`: why the node is not ready
   */
  updateStatus(
    server: string,
    node: NodeCredentials,
    status: NodeStatus,
    options: ServerCallOptions & {
      readonly description?: string;
      readonly heldIdentity?: HeldIdentity;
      readonly claim?: MachineClaim;
    },
  ): Promise<HeartbeatReply>;
  /** Resolves if a server answers at the address. @param address - `ip:port`, IPv6 in brackets */
  ping(address: string, options: ServerCallOptions): Promise<void>;
}
