import type { RpcPeerIdentity } from '../handshake/peer-identity.js';
import type { RpcMethod, RpcStream } from './rpc-method.js';

export interface RpcCallContext {
  /** Aborts when the caller has stopped or disconnected, or when the deadline has passed. */
  readonly signal: AbortSignal;
  /** How long the caller waits for the reply, in milliseconds from the arrival of the call; absent without a deadline. */
  readonly timeoutMs?: number | undefined;
  /** The caller. */
  readonly peer: RpcPeerIdentity;
  /**
   * The body after the request, for a method that takes one; otherwise empty. Can be read once. The caller is blocked
   * until it is read. The iteration throws if the caller stops before the end.
   */
  readonly body: AsyncIterable<Uint8Array>;
}

/** Serves one method. The message and code of a rejection are sent to the caller. */
export interface RpcUnaryEndpoint {
  readonly method: RpcMethod<never, unknown>;
  handle(request: never, context: RpcCallContext): Promise<unknown>;
}

/**
 * Serves one streaming method. The next item is only requested when the caller can receive it. When the caller stops,
 * the context's signal aborts and the iterator is closed. Errors thrown by the iteration are sent to the caller.
 */
export interface RpcStreamEndpoint {
  readonly method: RpcStream<never, unknown>;
  /** Items of a byte stream must not be modified after they have been returned. */
  open(request: never, context: RpcCallContext): AsyncIterable<unknown>;
}

export type RpcEndpoint = RpcUnaryEndpoint | RpcStreamEndpoint;

/** Contribution point: methods that this agent serves. Duplicate names prevent the agent from starting. */
export interface RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];
}

/** Combines a handler with its method, using the method's types. */
export function rpcEndpoint<Request, Reply>(
  method: RpcMethod<Request, Reply>,
  handle: (request: Request, context: RpcCallContext) => Promise<Reply>,
): RpcUnaryEndpoint {
  return { method, handle };
}

/** Combines a stream handler with its method, using the method's types. */
export function rpcStreamEndpoint<Request, Item>(
  method: RpcStream<Request, Item>,
  open: (request: Request, context: RpcCallContext) => AsyncIterable<Item>,
): RpcStreamEndpoint {
  return { method, open };
}
