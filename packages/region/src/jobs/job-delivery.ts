import type { Job } from '@steppe/domain';
import { SteppeError } from '@steppe/domain';

/** Maximum size of an RPC message. A node receives each allocation together with its whole job. */
const MAX_BYTES = 4 * 1_024 * 1_024;

const sizeOf = (job: Job): number => Buffer.byteLength(JSON.stringify(job));

/** Rejects a job that no node could ever receive. */
export const deliveryProblems = (job: Job): readonly string[] =>
  sizeOf(job) > MAX_BYTES
    ? [`the job is too large: with its defaults it exceeds ${MAX_BYTES} bytes, the most that a node can receive`]
    : [];

/**
 * Fails like an oversized reply, but before it is built: many allocations of a large job add up to gigabytes.
 * @param jobs - one for each allocation
 * @throws RPC_MESSAGE_TOO_LARGE, upon which the node asks for fewer allocations
 */
export function requireOneMessage(jobs: readonly Job[]): void {
  let bytes = 0;
  for (const job of jobs) {
    bytes += sizeOf(job);
    if (bytes <= MAX_BYTES) continue;
    const method = 'Alloc.GetAllocs';
    throw new SteppeError(
      { code: 'RPC_MESSAGE_TOO_LARGE', method },
      `rpc: the answer of ${method} is larger than ${MAX_BYTES} bytes`,
    );
  }
}
