import { SteppeError } from '@steppe/values';

/**
 * Error codes of this package. Errors thrown by a remote handler keep their own codes, see {@link RemoteErrorDetail}.
 */
export type RpcErrorDetail =
  /** The address is in use or not local. Message: `listen tcp <address>: …`. */
  | { readonly code: 'RPC_LISTEN_FAILED'; readonly address: string }
  /**
   * There is no session with the peer: refused, reset, timed out or lost. Message of a failed dial:
   * `dial tcp <address>: …`. Unless `wasSent` is set, the request has had no effect on the peer.
   */
  | { readonly code: 'RPC_UNREACHABLE'; readonly address: string; readonly wasSent: boolean }
  /** One side rejected the other's credentials, role or region. The message states the reason. */
  | { readonly code: 'RPC_PEER_REFUSED'; readonly address: string; readonly reason: RefusalReason }
  /** The call exceeded its deadline. */
  | { readonly code: 'RPC_DEADLINE_EXCEEDED'; readonly method: string }
  /** A request, reply or item exceeded the size limit. */
  | { readonly code: 'RPC_MESSAGE_TOO_LARGE'; readonly method: string }
  /** The received data violates the protocol, or the schema of the method. */
  | { readonly code: 'RPC_MESSAGE_INVALID'; readonly method: string }
  /** The peer does not have this method. */
  | { readonly code: 'RPC_METHOD_UNKNOWN'; readonly method: string }
  /** This agent's role may not call the method. */
  | { readonly code: 'RPC_METHOD_NOT_ALLOWED'; readonly method: string }
  /** Too many calls are open or their buffers are full, on this side or the peer's. */
  | { readonly code: 'RPC_TOO_MANY_CALLS'; readonly method: string }
  /** The peer's handler threw an error without a code. The message is the peer's. */
  | { readonly code: 'RPC_REMOTE_FAILED'; readonly method: string };

export type RpcErrorCode = RpcErrorDetail['code'];
export type RpcError = SteppeError<RpcErrorDetail>;

/** Why a peer was refused. Also the `reason` label of {@link RPC_METRICS.peerRefused}. */
export type RefusalReason =
  /** The peer does not support this protocol or this version. */
  | 'protocol'
  /** TLS failed: no certificate, or one from an unknown CA. */
  | 'certificate'
  /** The certificate or the identity does not permit the announced role. */
  | 'role'
  | 'region'
  /** The peer has none of the cluster keys. */
  | 'key'
  /** The peer did not prove its node id, or the node is not registered. */
  | 'node'
  /** The peer uses a different type of authentication. */
  | 'authentication'
  /** The peer is on another machine and cannot be authenticated. */
  | 'remote'
  /** The handshake took too long. */
  | 'timeout'
  /** Too many connections or handshakes. */
  | 'limit';

/**
 * An error thrown by a remote handler: the original code and message, and the HTTP status if there was one, so that the
 * caller can respond exactly as the target would have.
 */
export interface RemoteErrorDetail {
  readonly code: string;
  readonly status?: number;
  readonly method: string;
}

export function rpcError(detail: RpcErrorDetail, message: string, cause?: unknown): RpcError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}
