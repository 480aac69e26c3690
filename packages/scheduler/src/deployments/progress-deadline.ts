import type { Deployment, GroupDeployment } from '@steppe/domain';
import { isActiveDeployment, isCanarying } from '@steppe/domain';

/** Whether a group must make progress. A person may take any time to promote healthy canaries. */
function isBehind(group: GroupDeployment): boolean {
  if (group.requireProgressByMs === 0 || group.healthyAllocs >= group.desiredTotal) return false;
  return !isCanarying(group) || group.healthyAllocs < group.desiredCanaries;
}

/** When the next group must have made progress, in Unix milliseconds; `undefined` for no deadline. */
export function progressDeadline({ status, taskGroups }: Deployment): number | undefined {
  if (status === 'paused') return undefined;
  const deadlines = Object.values(taskGroups).flatMap((group) => (isBehind(group) ? [group.requireProgressByMs] : []));
  return deadlines.length === 0 ? undefined : Math.min(...deadlines);
}

/** Names of the groups that have made no progress in time. */
export function lateGroups({ status, taskGroups }: Deployment, nowMs: number): readonly string[] {
  if (status === 'paused') return [];
  return Object.entries(taskGroups).flatMap(([name, group]) =>
    isBehind(group) && group.requireProgressByMs <= nowMs ? [name] : [],
  );
}

/** Gives a group its full time again, if the time has begun. */
export const withFullTime = (group: GroupDeployment, nowMs: number): GroupDeployment =>
  group.requireProgressByMs === 0 ? group : { ...group, requireProgressByMs: nowMs + group.progressDeadlineMs };

/** Starts the deadlines that do not run yet. @returns the same deployment if there are none */
export function withStartedDeadlines(deployment: Deployment, nowMs: number): Deployment {
  const started = Object.entries(deployment.taskGroups)
    .filter(([, group]) => group.requireProgressByMs === 0 && group.progressDeadlineMs > 0)
    .map(([name, group]) => [name, { ...group, requireProgressByMs: nowMs + group.progressDeadlineMs }] as const);
  if (started.length === 0 || !isActiveDeployment(deployment)) return deployment;
  return { ...deployment, taskGroups: { ...deployment.taskGroups, ...Object.fromEntries(started) } };
}
