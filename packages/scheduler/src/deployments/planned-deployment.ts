import type { Deployment, Job } from '@steppe/domain';
import type { GroupDeployments } from './group-progress.js';
import { runningText } from './running-deployment.js';

/** Creates the deployment of a job's current version. Its writer sets times and indexes, and counts the allocations. */
export function newDeployment(
  job: Job,
  { id, evalPriority }: Pick<Deployment, 'id' | 'evalPriority'>,
  taskGroups: GroupDeployments,
): Deployment {
  return {
    id,
    namespace: job.namespace,
    jobId: job.id,
    jobVersion: job.version,
    jobModifyIndex: job.jobModifyIndex,
    jobRowIndex: job.modifyIndex,
    jobCreateIndex: job.createIndex,
    isMultiregion: false,
    taskGroups,
    status: 'running',
    statusDescription: runningText({ taskGroups }),
    evalPriority,
    createTimeMs: 0,
    modifyTimeMs: 0,
    createIndex: 0,
    modifyIndex: 0,
  };
}

/** Adds or changes groups of a deployment. */
export function withGroups(deployment: Deployment, changed: GroupDeployments): Deployment {
  const taskGroups = { ...deployment.taskGroups, ...changed };
  // The description of an existing deployment changes only with its status.
  const isNew = deployment.createIndex === 0;
  return { ...deployment, taskGroups, ...(isNew ? { statusDescription: runningText({ taskGroups }) } : {}) };
}
