import type { Session } from '@steppe/apps/internal';
import type { Chunks } from '../restic-process.js';

/** One attempt to back up an app or a volume. */
export interface Saving extends Session {
  /** Whether no further attempt follows in this run. */
  readonly isLast: boolean;
  /**
   * Stores a file in the repository.
   * @param read - opens the content, which must throw instead of ending unless it is complete. It calls `onTorn` with a
   * reason if the content may not be a state that the data has had.
   */
  readonly store: (file: string, read: (onTorn: (reason: string) => void) => Chunks) => Promise<void>;
}

/** An obstacle that may be gone when the others have had their turn. */
export class Postponed extends Error {}
