import type { Job } from '../job.js';

/** Maximum size of an RPC message. A node receives each allocation together with its whole job. */
export const MAX_MESSAGE_BYTES = 4 * 1_024 * 1_024;

export const sentSize = (job: Job): number => Buffer.byteLength(JSON.stringify(job));

/** Rejects a job that no node could ever receive. */
export const deliveryProblems = (job: Job): readonly string[] =>
  sentSize(job) > MAX_MESSAGE_BYTES
    ? [
        `the job is too large: with its defaults it exceeds ${MAX_MESSAGE_BYTES} bytes, the most that a node can receive`,
      ]
    : [];

/** Why the job's `scaling` blocks are invalid; `undefined` if they are valid. */
export const scalingProblem = ({ type, taskGroups }: Job): string | undefined =>
  type === 'system' && taskGroups.some(({ scaling }) => scaling !== undefined)
    ? 'Task groups with job type system do not support scaling blocks'
    : undefined;
