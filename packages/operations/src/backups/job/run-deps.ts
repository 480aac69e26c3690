import { SystemClock } from '@steppe/runtime';
import type { Restic } from '../restic.js';
import type { Connect } from './find-server.js';

/** The connections and settings that the steps of one backup run share. */
export interface RunDeps {
  /** Connects to the agent of this node, which works even if no server can be reached directly. */
  readonly local: Connect;
  /** Finds a server, and connects to it directly. */
  readonly connect: () => Promise<Connect>;
  /**
   * Opens the repository. The signal ends all commands of the returned object.
   * @param readsBack - makes it read each stored file back
   */
  readonly open: (
    signal: AbortSignal,
    readsBack?: boolean,
  ) => Promise<Pick<Restic, 'store' | 'retain' | 'run' | 'list' | 'check' | 'repair'>>;
  readonly passphrase: string;
  /** The ID of the child job that this run belongs to. */
  readonly jobId: string;
  /** The path of the temporary file for the backup of the region. */
  readonly file: string;
  /** Prints progress and results, which `steppe backups run` shows. */
  readonly log: (text: string) => void;
  /** Prints text that may quote the output of apps, which only the error log of this job may contain. */
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal;
}

/** The options of `retry` that the steps have in common. */
export const RETRY = { clock: new SystemClock(), backoff: { baseMs: 1_000, maxMs: 10_000 } };
