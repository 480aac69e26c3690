/** Limits and timers of a session, for both sides. */
export interface RpcSessionOptions {
  /** Maximum number of concurrent calls from the peer in one session. Further ones are refused. Default: 8192. */
  readonly maxConcurrentCalls?: number;
  /**
   * Maximum number of open outgoing calls, including those that wait for the peer's limit. Further ones fail with
   * RPC_TOO_MANY_CALLS, streams already at 15/16 of the limit. Default: 8192.
   */
  readonly maxQueuedCalls?: number;
  /** Interval between pings in milliseconds. 0 disables them. Default: 30,000. Nomad's `rpc.keep_alive_interval`. */
  readonly keepAliveIntervalMs?: number;
  /** Timeout of a ping in milliseconds, after which the session is closed. Default: 10,000. */
  readonly keepAliveTimeoutMs?: number;
  /** Time for a peer to end a stopped stream, in milliseconds, after which it is reset. Default: 5,000. */
  readonly stopGraceMs?: number;
  /** Stream id after which a session is replaced. Default: 2^30, because ids end at 2^31. */
  readonly lastStreamId?: number;
}

export type ResolvedSessionOptions = Required<RpcSessionOptions>;

export const DEFAULT_SESSION_OPTIONS: ResolvedSessionOptions = {
  // The templates of a node keep a call open for each service and variable that they read.
  maxConcurrentCalls: 8_192,
  maxQueuedCalls: 8_192,
  keepAliveIntervalMs: 30_000,
  keepAliveTimeoutMs: 10_000,
  stopGraceMs: 5_000,
  lastStreamId: 2 ** 30,
};
