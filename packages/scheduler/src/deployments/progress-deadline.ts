import type { Deployment } from '@steppe/domain';
import { isActiveDeployment, isCanarying, type GroupDeployment } from '@steppe/domain/internal';

/** Whether a group is subject to its progress deadline. Healthy canaries that await manual promotion are not. */
function isBehind(group: GroupDeployment): boolean {
  if (group.requireProgressByMs === 0 || group.healthyAllocs >= group.desiredTotal) return false;
  return !isCanarying(group) || group.healthyAllocs < group.desiredCanaries;
}

/** The earliest progress deadline of any group, in Unix milliseconds; `undefined` for none. */
export function progressDeadline({ status, taskGroups }: Deployment): number | undefined {
  if (status === 'paused') return undefined;
  const deadlines = Object.values(taskGroups).flatMap((group) => (isBehind(group) ? [group.requireProgressByMs] : []));
  return deadlines.length === 0 ? undefined : Math.min(...deadlines);
}

/** Names of the groups that have missed their progress deadline. */
export function lateGroups({ status, taskGroups }: Deployment, nowMs: number): readonly string[] {
  if (status === 'paused') return [];
  return Object.entries(taskGroups).flatMap(([name, group]) =>
    isBehind(group) && group.requireProgressByMs <= nowMs ? [name] : [],
  );
}

/** Resets a group's progress deadline, if it has started. */
export const withResetDeadline = (group: GroupDeployment, nowMs: number): GroupDeployment =>
  group.requireProgressByMs === 0 ? group : { ...group, requireProgressByMs: nowMs + group.progressDeadlineMs };

/** Starts the deadlines that are not running yet. @returns the same deployment if there are none */
export function withStartedDeadlines(deployment: Deployment, nowMs: number): Deployment {
  const started = Object.entries(deployment.taskGroups)
    .filter(([, group]) => group.requireProgressByMs === 0 && group.progressDeadlineMs > 0)
    .map(([name, group]) => [name, { ...group, requireProgressByMs: nowMs + group.progressDeadlineMs }] as const);
  if (started.length === 0 || !isActiveDeployment(deployment)) return deployment;
  return { ...deployment, taskGroups: { ...deployment.taskGroups, ...Object.fromEntries(started) } };
}
