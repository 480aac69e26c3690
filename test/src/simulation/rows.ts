// Plain readings of the state. The promises use these instead of the scheduler's predicates, which they are to judge.
import type { Allocation, Deployment, Job, Node, SchedulerConfiguration, TaskGroup } from '@steppe/domain';
import { BACKUPS_NAMESPACE, DEFAULT_SCHEDULER_CONFIGURATION } from '@steppe/domain/internal';
import { readJob } from '@steppe/region';
import { allocationsOfJob, deploymentsOfJob, jobOfRow, jobVersion } from '@steppe/region/internal';
import { JOBS, type StateReader } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_VOLUMES,
  csiVolumeKey,
  SCHEDULER_CONFIGURATION,
  SCHEDULER_CONFIGURATION_KEY,
  type CsiVolumeRow,
} from '@steppe/state/internal';

/** The ID and the namespace of the ingress. */
export const INGRESS = 'steppe-ingress';

/** The job that runs in the namespace of the backups. */
export const BACKUPS = 'saver';

/** The job `d` and its launches have a namespace of their own, which has no volumes. */
export const keyOf = (id: string): { readonly namespace: string; readonly id: string } => ({
  namespace:
    id === INGRESS ? INGRESS : id.startsWith(BACKUPS) ? BACKUPS_NAMESPACE : id.startsWith('d') ? 'team' : 'default',
  id,
});

export const jobIn = (state: StateReader, id: string): Job | undefined => readJob(state, keyOf(id));

export const configurationOf = (state: StateReader): SchedulerConfiguration =>
  state.get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY) ?? DEFAULT_SCHEDULER_CONFIGURATION;

export const jobsIn = (state: StateReader): readonly Job[] => state.rows(JOBS).map((row) => jobOfRow(state, row));

export const versionOf = (state: StateReader, { jobId, jobModifyIndex }: Allocation): Job | undefined =>
  jobVersion(state, keyOf(jobId), jobModifyIndex);

export const csiVolumeIn = (state: StateReader, id: string): CsiVolumeRow | undefined =>
  state.get(CSI_VOLUMES, csiVolumeKey('default', id));

export const groupIn = (job: Job | undefined, name: string): TaskGroup | undefined =>
  job?.taskGroups.find((group) => group.name === name);

export const allocationsOf = (state: StateReader, jobId: string, group?: string): readonly Allocation[] =>
  [...allocationsOfJob(state, keyOf(jobId))].filter(({ taskGroup }) => taskGroup === (group ?? taskGroup));

export const allocationsOn = (state: StateReader, nodeId: string): readonly Allocation[] => [
  ...state.find(ALLOCATIONS, 'node', nodeId),
];

/** The newest deployment of the job's current version. */
export const deploymentOf = (state: StateReader, job: Job): Deployment | undefined =>
  [...deploymentsOfJob(state, job)]
    .filter(({ jobModifyIndex }) => jobModifyIndex === job.jobModifyIndex)
    .toSorted((a, b) => b.createIndex - a.createIndex)[0];

/** Whether a job only launches others. */
export const isParent = (job: Job): boolean =>
  job.periodic !== undefined || (job.parameterized !== undefined && !job.dispatched);

export const hasEnded = ({ clientStatus }: Allocation): boolean =>
  clientStatus === 'complete' || clientStatus === 'failed' || clientStatus === 'lost';

export const isLive = (allocation: Allocation): boolean => allocation.desiredStatus === 'run' && !hasEnded(allocation);

export const isRunning = (allocation: Allocation): boolean =>
  isLive(allocation) && allocation.clientStatus === 'running';

export const isCanary = ({ deploymentStatus }: Allocation): boolean => deploymentStatus?.canary === true;

export const isHealthy = (allocation: Allocation): boolean =>
  isRunning(allocation) && allocation.deploymentStatus?.healthy === true;

/** Whether it has been healthy, and is about to serve again. */
export const isRestarting = (allocation: Allocation): boolean =>
  isLive(allocation) && allocation.clientStatus === 'pending' && allocation.deploymentStatus?.healthy === true;

export const label = ({ name, id, jobVersion: version, nodeName }: Allocation): string =>
  `${name} ${id.slice(0, 4)} v${version} on ${nodeName}`;

/** Whether a group has not begun its update, and follows one whose canaries were not promoted. */
export function waitsForCanaries(group: TaskGroup | undefined, deployment?: Pick<Deployment, 'taskGroups'>): boolean {
  if (group === undefined || deployment === undefined || group.name in deployment.taskGroups) return false;
  const { desiredCanaries = 0, promoted } = deployment.taskGroups[group.meta['steppe_update_after'] ?? ''] ?? {};
  return desiredCanaries > 0 && !promoted;
}

/** Whether a group has or follows canaries that were not promoted, also if its deployment has failed. */
export function awaitsPromotion(state: StateReader, job: Job, group: string): boolean {
  const deployment = deploymentOf(state, job);
  const { desiredCanaries = 0, promoted } = deployment?.taskGroups[group] ?? {};
  return (desiredCanaries > 0 && !promoted) || waitsForCanaries(groupIn(job, group), deployment);
}

export const isActive = ({ status }: Deployment): boolean => status === 'running' || status === 'paused';

export const indexOf = ({ name }: Allocation): number => Number(name.slice(name.lastIndexOf('[') + 1, -1));

/** Whether an allocation counts towards its group: it runs, has finished its work, or has not been replaced yet. */
export const holdsSlot = ({ desiredStatus, clientStatus, jobType, nextAllocation }: Allocation): boolean =>
  desiredStatus === 'run' &&
  clientStatus !== 'lost' &&
  (clientStatus !== 'complete' || jobType === 'batch' || jobType === 'sysbatch') &&
  (nextAllocation === '' || clientStatus !== 'failed' || jobType === 'service' || jobType === 'batch');

export const isApp = ({ meta }: Job): boolean => meta['steppe_deploy'] === 'true';

/** The allocations that have taken the slot of one that a drain keeps running. */
export const successorsOf = (state: StateReader, old: Allocation): readonly Allocation[] =>
  allocationsOf(state, old.jobId).filter(
    (each) =>
      old.awaitsSuccessor === true &&
      each.name === old.name &&
      each.createIndex > old.createIndex &&
      each.jobModifyIndex >= old.jobModifyIndex &&
      holdsSlot(each) &&
      !isCanary(each),
  );

/** Whether an allocation no longer counts towards its group, because it has a successor. */
export const isOutgoing = (state: StateReader, old: Allocation): boolean =>
  old.awaitsSuccessor === true && successorsOf(state, old).length > 0;

/** The allocation that runs on beside a new one. */
export const awaitedBy = (state: StateReader, placed: Allocation): Allocation | undefined =>
  placed.previousAllocation === '' && !isCanary(placed)
    ? allocationsOf(state, placed.jobId).find(
        (each) => each.awaitsSuccessor && isLive(each) && each.name === placed.name,
      )
    : undefined;

/** `Infinity` unless it is unknown. */
export const unknownSinceMs = ({ clientStatus, allocStates }: Allocation): number =>
  clientStatus === 'unknown' ? (allocStates.findLast(({ value }) => value === 'unknown')?.timeMs ?? 0) : Infinity;

/** When a drain stops everything that is left. */
export const deadlineOf = ({ drain }: Node): number =>
  drain === undefined || drain.deadlineMs === 0
    ? Infinity
    : (drain.updatedAtMs ?? drain.startedAtMs) + drain.deadlineMs;

export const mustLeave = ({ jobType }: Allocation, { drain }: Node): boolean =>
  drain !== undefined && !(drain.ignoreSystemJobs && jobType === 'system');
