// The jobs that save and clean a full disk, which are the only ones that a node under disk pressure takes.
import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import { COMMAND_PART, isAppPart, splitJobId } from '@steppe/domain/apps/internal';
import { BACKUPS_NAMESPACE, hasDiskPressure, isClientTerminal } from '@steppe/domain/internal';
import type { SchedulingState } from '../state/scheduling-state.js';

/** Any team can submit a job that looks like a command, so each volume admits only a backup's and a person's. */
const MAX_COMMANDS_PER_VOLUME = 2;
/** The size is not checked against the node, so a larger one could reserve the whole disk beyond the pressure. */
const MAX_COMMAND_DISK_MB = 300;

/** Whether a job is a run of the backups or a one-off command of an app, whatever the node. */
export const isDiskRelief = (job: Job): boolean => isBackupRun(job) || commandGroupOf(job) !== undefined;

/** Whether a node takes another allocation of a job in spite of its disk pressure. */
export function admitsUnderPressure(node: Node, job: Job, state: SchedulingState): boolean {
  if (isBackupRun(job)) return true;
  const { namespace } = job;
  const ownVolumes = hostVolumesOf(commandGroupOf(job)).filter(
    (name) => node.hostVolumes?.[name]?.created?.namespace === namespace,
  );
  if (ownVolumes.length === 0) return false;
  const occupied = state
    .allocationsOfNode(node.id)
    .filter((each) => each.namespace === namespace && isCommandId(each.jobId) && !isClientTerminal(each))
    .map((each) => hostVolumesOf(jobOf(each, state)?.taskGroups.find(({ name }) => name === each.taskGroup)));
  return ownVolumes.some((name) => occupied.filter((names) => names.includes(name)).length < MAX_COMMANDS_PER_VOLUME);
}

/** Whether the disk pressure of a node keeps a new allocation off it. */
export function isKeptOffByPressure(node: Node, allocation: Allocation, state: SchedulingState): boolean {
  if (!hasDiskPressure(node)) return false;
  const job = jobOf(allocation, state);
  return job === undefined || !admitsUnderPressure(node, job, state);
}

/** Only a management token can submit a job in this namespace. */
const isBackupRun = ({ namespace, type }: Job): boolean => namespace === BACKUPS_NAMESPACE && type === 'batch';

const isCommandId = (jobId: string): boolean => splitJobId(jobId).part === COMMAND_PART;

/** The only group of a job that has the form of a one-off command, or `undefined` for any other job. */
function commandGroupOf(job: Job): TaskGroup | undefined {
  if (job.type !== 'batch' || !job.dispatched || !isCommandId(job.id) || !isAppPart(job)) return undefined;
  const [group, another] = job.taskGroups;
  const isSmall = (group?.count ?? 1) <= 1 && (group?.ephemeralDisk?.sizeMb ?? 0) <= MAX_COMMAND_DISK_MB;
  return another === undefined && isSmall ? group : undefined;
}

const jobOf = ({ namespace, jobId, jobModifyIndex }: Allocation, state: SchedulingState): Job | undefined =>
  state.jobVersion(namespace, jobId, jobModifyIndex) ?? state.job(namespace, jobId);

const hostVolumesOf = (group: TaskGroup | undefined): readonly string[] =>
  Object.values(group?.volumes ?? {}).flatMap(({ type, source, perAlloc }) =>
    type === 'host' && !perAlloc ? source : [],
  );
