import type { Indexed } from '@steppe/state';
import type { Secret } from '@steppe/values';

/** Data read from the region's state, with its age. */
export interface StateRead<T> extends Indexed<T> {
  /** Whether the answering server knew a leader. */
  readonly knownLeader: boolean;
  /** Milliseconds since the answering server last heard from the leader; 0 on the leader itself. */
  readonly lastContactMs: number;
}

export interface ReadOptions {
  /** The caller's credential, which the answering agent checks again. */
  readonly token: Secret | undefined;
  /** Any server may answer from its copy of the state. */
  readonly stale: boolean;
  readonly signal: AbortSignal;
}

export interface BlockingReadOptions extends ReadOptions {
  /** Waits until the data is newer than this index; 0 answers immediately. */
  readonly index: number;
  readonly waitMs: number;
  /** Fails the read unless the state is of this epoch; empty or absent for any. */
  readonly epoch?: string;
  /** Fails the read on a fork of the state that lacks this commit; empty or absent for any. */
  readonly position?: string;
}

/** How long a request may wait for a leader, milliseconds ("RPC hold"). */
export const RPC_HOLD_MS = 5_000;
