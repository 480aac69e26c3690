import type { Job } from '@steppe/domain';
import { FairSemaphore } from '@steppe/runtime/internal';

export interface DownloadOwner {
  /** `undefined` if the allocation counts as a job of its own. */
  readonly job: Pick<Job, 'namespace' | 'id' | 'parentId'> | undefined;
  readonly allocation: string;
  readonly task: string;
}

/** Concurrency limits of the node, a namespace, a job, an allocation and a task. None can starve its siblings. */
const LIMITS: readonly number[] = [16, 12, 6, 4, 3];
/** Each download is a process, so the slots from this one on are reserved for jobs that have none. */
const FIRST_RESERVED = 8;

/** Shares the concurrent downloads of a node between its jobs. */
export class DownloadSlots {
  readonly #semaphore = new FairSemaphore((held) => {
    const [ofNode = 0, , ofJob = 0] = held;
    return (ofJob === 0 || ofNode < FIRST_RESERVED) && held.every((count, level) => count < (LIMITS[level] ?? 0));
  });

  /** Runs a download once a slot is free. Rejects with the signal's reason if it aborts before that. */
  run({ job, allocation, task }: DownloadOwner, download: () => Promise<void>, signal: AbortSignal): Promise<void> {
    // Dispatching or launching a job many times must not multiply its share.
    const family = job === undefined ? allocation : job.parentId || job.id;
    return this.#semaphore.run([job?.namespace ?? '', family, allocation, task], download, signal);
  }
}
