import type { ConnectionOptions } from '@steppe/api/node';
import type { Clock } from '@steppe/runtime';
import type { Notice } from './notice.js';

/** Keeps what was told, as a text of at most 48 KiB. A call that rejects is repeated later. */
export interface WatchStore {
  /** `undefined` if nothing was saved yet. */
  load(signal: AbortSignal): Promise<string | undefined>;
  save(text: string, signal: AbortSignal): Promise<void>;
}

export interface WatchOptions {
  readonly connection: ConnectionOptions;
  readonly store: WatchStore;
  /** Tries once, and must end in a few seconds. If it rejects, a later notice has what still holds. */
  readonly send: (notice: Notice, signal: AbortSignal) => Promise<void>;
  /** Called once a minute while the watcher sees the region. Tries once. */
  readonly ping?: ((signal: AbortSignal) => Promise<void>) | undefined;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** IDs of checks, as `skippedChecks` returns them. */
  readonly skip: ReadonlySet<string>;
  /** Gets one line for each failure of `send`, `ping` or the store, whose errors must therefore name no secret. */
  readonly warn: (line: string) => void;
}

/** Reports what begins and ends in a region, until the signal aborts. It then resolves. */
export function watchRegion(_options: WatchOptions): Promise<void> {
  return Promise.resolve();
}
