import type { ApiClient } from '@steppe/api';
import type { runTrial } from '@steppe/apps/internal';

/** What the installation of a job needs from its caller, which is usually a command. */
export interface InstallSession {
  /** Sends its requests to the namespace of the job. */
  readonly client: ApiClient;
  /** Gets the events of the job's allocations. */
  readonly report: Parameters<typeof runTrial>[0]['report'];
  /** Gets a line about each step. */
  readonly print: (line: string) => void;
  /** Runs a trial with a signal that aborts when the operator interrupts it, so that its secrets are still deleted. */
  readonly interruptibly: <T>(trial: (signal: AbortSignal) => Promise<T>) => Promise<T>;
}
