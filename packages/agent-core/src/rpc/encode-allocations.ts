import type { AllocationIndexes, Job } from '@steppe/domain';
import { LRUCache } from '@steppe/values/internal';

/** The nodes of a plan get their job within moments. The rows of the state are frozen, so the text stays true. */
const JOB_TEXTS = new LRUCache<Job, string>({ max: 32, maxSize: 2 ** 20, sizeCalculation: ({ length }) => length });

/** As `JSON.stringify`, but a version of a job is encoded once for all nodes. */
export function encodeAllocations({ changed, ...rest }: AllocationIndexes): string {
  const head = JSON.stringify(rest);
  if (changed === undefined) return head;
  const items = changed.map(({ job, ...own }) => `{"job":${encodeJob(job)},${JSON.stringify(own).slice(1)}`);
  return `{"changed":[${items.join()}],${head.slice(1)}`;
}

function encodeJob(job: Job): string {
  const text = JOB_TEXTS.get(job) ?? JSON.stringify(job);
  if (Object.isFrozen(job)) JOB_TEXTS.set(job, text);
  return text;
}
