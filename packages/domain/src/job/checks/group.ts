import type { Job } from '../job.js';
import type { TaskGroup } from '../task-group.js';
import { placementProblems } from './constraints.js';
import {
  disconnectProblems,
  migrateProblems,
  restartProblems,
  scalingProblems,
  updateProblems,
} from './group-policies.js';
import { groupServiceProblems } from './group-services.js';
import { networkProblems } from './networks.js';
import { privatePortProblems } from './private-ports.js';
import { partProblems, repeatedNames } from './problem-text.js';
import { rescheduleProblems } from './reschedule.js';
import { MIN_DISK_MB } from './resources.js';
import { groupContext, taskProblems } from './task.js';
import { volumeProblems } from './volumes.js';

/** Problems with a group and its tasks, without the name of the group. */
export function groupProblems(group: TaskGroup, job: Job): readonly string[] {
  const { name, tasks, ephemeralDisk, scaling } = group;
  const count = group.count ?? 1;
  const context = groupContext(group, job);
  return [
    ...(name === '' ? ['Missing task group name'] : []),
    ...(name.includes('\0') ? ['Task group name contains null character'] : []),
    ...(count < 0 ? ["Task group count can't be negative"] : []),
    ...(tasks.length === 0 ? ['Missing tasks for task group'] : []),
    ...placementProblems(group, job.type),
    ...policyProblems(group, job),
    ...(ephemeralDisk !== undefined && ephemeralDisk.sizeMb < MIN_DISK_MB
      ? [`minimum DiskMB value is ${MIN_DISK_MB}; got ${ephemeralDisk.sizeMb}`]
      : []),
    ...nameProblems(group),
    ...volumeProblems(group, job.type),
    ...networkProblems(group.networks),
    ...privatePortProblems(group, job),
    ...groupServiceProblems(group),
    ...(scaling === undefined ? [] : scalingProblems(scaling, count)),
    ...tasks.flatMap((task) => partProblems(`Task ${task.name} validation failed: `, taskProblems(task, context))),
  ];
}

function policyProblems(group: TaskGroup, { type }: Job): readonly string[] {
  const { maxRunDurationMs, disconnect, restartPolicy, reschedulePolicy, update, migrate } = group;
  const isSystem = type === 'system' || type === 'sysbatch';
  const isBatch = type === 'batch' || type === 'sysbatch';
  const problems: string[] = [];
  if (maxRunDurationMs !== undefined) {
    if (!isBatch) problems.push(`Job type "${type}" does not allow max_run_duration`);
    if (maxRunDurationMs <= 0) problems.push('MaxRunDuration must be greater than zero');
  }
  if (disconnect !== undefined) problems.push(...disconnectProblems(disconnect, type));
  if (restartPolicy !== undefined) problems.push(...restartProblems(restartPolicy));
  if (reschedulePolicy !== undefined) {
    if (isSystem) problems.push('System or sysbatch jobs should not have a reschedule policy');
    else problems.push(...rescheduleProblems(reschedulePolicy));
  }
  if (update !== undefined) {
    if (isBatch) problems.push(`Job type "${type}" does not allow update block`);
    else problems.push(...updateProblems(update));
  }
  if (migrate !== undefined) {
    if (type === 'service') problems.push(...migrateProblems(migrate));
    else problems.push(`Job type "${type}" does not allow migrate block`);
  }
  return problems;
}

function nameProblems({ tasks }: TaskGroup): readonly string[] {
  return [
    ...tasks.flatMap(({ name }, index) => (name === '' ? [`Task ${index + 1} missing name`] : [])),
    ...repeatedNames(tasks.map(({ name }) => name))
      .filter(({ name }) => name !== '')
      .map(({ name, first, place }) => `Task ${place} redefines '${name}' from task ${first}`),
    ...(tasks.filter(({ leader }) => leader).length > 1 ? ['Only one task may be marked as leader'] : []),
  ];
}
