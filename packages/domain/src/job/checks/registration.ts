import type { Job } from '../job.js';

/** Maximum size of an RPC message. A node receives each allocation together with its whole job. */
export const MAX_MESSAGE_BYTES = 4 * 1_024 * 1_024;

export const sentSize = (job: Job): number => Buffer.byteLength(JSON.stringify(job));

/** Leaves out what changes after registration, so that a job at the limit can be scaled, reverted and imported. */
const specificationSize = (job: Job): number =>
  sentSize({
    ...job,
    status: '',
    statusDescription: '',
    stop: false,
    stable: false,
    versionTag: undefined,
    nomadTokenId: '',
    version: 0,
    submitTimeMs: 0,
    createIndex: 0,
    modifyIndex: 0,
    jobModifyIndex: 0,
    taskGroups: job.taskGroups.map((group) => ({ ...group, count: 0 })),
  });

/** Rejects a job that is too large to be sent with each of its allocations. */
export const deliveryProblems = (job: Job): readonly string[] =>
  specificationSize(job) > MAX_MESSAGE_BYTES
    ? [
        `the job is too large: with its defaults it exceeds ${MAX_MESSAGE_BYTES} bytes, the most that a node can receive`,
      ]
    : [];

/** Why the job's `scaling` blocks are invalid; `undefined` if they are valid. */
export const scalingProblem = ({ type, taskGroups }: Job): string | undefined =>
  type === 'system' && taskGroups.some(({ scaling }) => scaling !== undefined)
    ? 'Task groups with job type system do not support scaling blocks'
    : undefined;
