import { JOB_WIRE, type Job } from '@steppe/domain';
import { JsonSnapshot } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';

/** Total length of the JSON that is kept. */
const MAX_LENGTH = 2 * 1_024 * 1_024;

/** The allocations of a node are listed with their jobs, which are most of the reply and rarely change. */
export class EncodedJobs {
  readonly #recent = new LRUCache<Job, JsonSnapshot>({
    maxSize: MAX_LENGTH,
    sizeCalculation: ({ compact }) => compact.length,
  });

  /** @param job - from the state, where each change makes a new object */
  readonly encode = (job: Job): JsonSnapshot => {
    let encoded = this.#recent.get(job);
    if (encoded === undefined) this.#recent.set(job, (encoded = new JsonSnapshot(JOB_WIRE.encode(job))));
    return encoded;
  };
}
