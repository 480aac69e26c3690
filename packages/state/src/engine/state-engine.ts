import type { Commit, Mutation, StateImage } from '../change/commit.js';

/** Limits of one commit. */
export interface EngineLimits {
  readonly mutations: number;
  readonly bytes: number;
  /** Higher limits for one transaction that cannot be split, which the engine commits at a higher cost; default: none. */
  readonly ceiling?: { readonly mutations: number; readonly bytes: number };
}

/** A problem with an engine's storage. */
export interface EngineFault {
  /** A short description. */
  readonly message: string;
  /** Whether writes may still succeed. */
  readonly isWritable: boolean;
  /** Whether the fault persists until an operator intervenes. */
  readonly needsOperator?: boolean;
  /** Names the fault for programs, such as `DISK_FULL`. */
  readonly code?: string;
}

/** Receives every commit, whichever server made it. Calls come one at a time, in the order of the log. */
export interface EngineSink {
  /**
   * Decodes an image ahead of `reset`, yielding to the event loop. `reset` is then fast if it gets the same row arrays.
   * @throws STATE_ROW_INVALID
   */
  prepare?(image: StateImage): Promise<void>;
  /** Replaces everything by `image`. This is the first call, and is repeated after a restore or a gap. */
  reset(image: StateImage): void;
  /** Adds the next entry of the log. */
  commit(commit: Commit): void;
}

/**
 * Stores the ordered log of changes, and the resulting state. Several servers may share one, of which one writes.
 *
 * Callers append one commit at a time and wait for it, so engines need no queue. The conformance suite in
 * `@steppe/state/testing` specifies the behavior of an engine in full.
 */
export interface StateEngine {
  /** As configured: `memory`, `lmdb`, `etcd`. */
  readonly kind: string;
  readonly limits: EngineLimits;
  /** Whether an append can succeed; false on a server that does not lead. */
  readonly isWritable: boolean;
  /**
   * Upper bound on the staleness of the local state, in milliseconds: the time since it was last known to include all
   * of the leader's writes. 0 if nothing else can write.
   */
  readonly ageMs: number;
  /** Absent or `undefined` unless the engine knows of a fault. */
  readonly trouble?: EngineFault | undefined;
  /**
   * Set while the storage has only its reserve left. The store then refuses growth with this message. `isSevere` means
   * that half of the reserve is gone too.
   */
  readonly shortage?: { readonly message: string; readonly isSevere: boolean } | undefined;
  /**
   * Opens the storage and passes its contents to the sink's `reset`: before this resolves, or later if the storage is
   * on other machines that cannot be reached yet. Until then the engine is not writable, and `catchUp` waits.
   * @throws STATE_FORMAT_UNSUPPORTED, STATE_STORAGE_FAILED
   */
  open(sink: EngineSink): Promise<void>;
  /**
   * Commits all of `mutations` or none. Resolves with the commit's index once it is durable and the sink has received
   * it.
   * @param mutations - at least one, at most one per row, within the limits or their ceiling
   * @throws STATE_NOT_LEADER, STATE_DEPOSED, STATE_CONFLICT, STATE_TRANSACTION_TOO_LARGE if nothing was written;
   * STATE_OUTCOME_UNKNOWN, STATE_STORAGE_FAILED if it may have been
   */
  append(mutations: readonly Mutation[]): Promise<number>;
  /**
   * Replaces everything as one commit, with an index above both the current one and the image's. Every table gets that
   * index; rows keep theirs.
   * @throws as `append`
   */
  replace(image: StateImage): Promise<number>;
  /** Resolves once the sink has received everything committed anywhere before the call. @throws STATE_ENGINE_UNAVAILABLE */
  catchUp(): Promise<void>;
  /** The commits after `index`, oldest first; `undefined` when the log no longer reaches back that far. */
  tail(index: number): readonly Commit[] | undefined;
  /** Closes the storage. Idempotent. */
  close(): Promise<void>;
}
