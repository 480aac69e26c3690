import type { Job } from '@steppe/domain';
import { MAX_MESSAGE_BYTES, sentSize } from '@steppe/domain/internal';
import { SteppeError } from '@steppe/values';

/** By the groups of a job version, which all copies of it share. The rest hardly differs between them. */
const sizes = new WeakMap<object, number>();

/** Approximate size of a job in a reply, in bytes. */
export function knownSize(job: Job): number {
  const size = sizes.get(job.taskGroups) ?? sentSize(job);
  sizes.set(job.taskGroups, size);
  return size;
}

/**
 * Fails like an oversized reply, but before it is built: many allocations of a large job add up to gigabytes.
 * @param jobs - one for each allocation
 * @throws RPC_MESSAGE_TOO_LARGE, upon which the node asks for fewer allocations
 */
export function requireOneMessage(jobs: readonly Job[]): void {
  let bytes = 0;
  for (const job of jobs) {
    bytes += knownSize(job);
    if (bytes <= MAX_MESSAGE_BYTES) continue;
    const method = 'Alloc.GetAllocs';
    throw new SteppeError(
      { code: 'RPC_MESSAGE_TOO_LARGE', method },
      `rpc: the answer of ${method} is larger than ${MAX_MESSAGE_BYTES} bytes`,
    );
  }
}
