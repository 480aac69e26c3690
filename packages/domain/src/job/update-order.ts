import { goQuote } from '@steppe/values';
import { APP_META } from '../apps/app-marks.js';
import type { Job } from './job.js';
import type { TaskGroup } from './task-group.js';

/** The key in the meta of a group that names the group for whose canaries it waits. */
export const UPDATE_AFTER = APP_META.updateAfter;

/**
 * The groups that wait for the canaries of another, with the name of that one. Each comes after the group that it
 * waits for. Names that are unknown or lead into a circle are left out.
 */
export function updateOrder({ type, taskGroups }: Job): ReadonlyMap<TaskGroup, string> {
  const order = new Map<TaskGroup, string>();
  if (type !== 'service' || !taskGroups.some(({ meta }) => UPDATE_AFTER in meta)) return order;
  const followers = new Map(taskGroups.map(({ name }): [string | undefined, TaskGroup[]] => [name, []]));
  const reached: TaskGroup[] = [];
  for (const group of taskGroups) (followers.get(group.meta[UPDATE_AFTER]) ?? reached).push(group);
  for (const { name } of reached) {
    for (const follower of followers.get(name) ?? []) {
      order.set(follower, name);
      reached.push(follower);
    }
  }
  return order;
}

export function updateOrderWarnings(job: Job): readonly string[] {
  const order = updateOrder(job);
  const names = new Set(job.taskGroups.map(({ name }) => name));
  const ignored = job.taskGroups.flatMap((group) => {
    const name = group.meta[UPDATE_AFTER];
    if (name === undefined || order.has(group)) return [];
    const fault = names.has(name) ? 'leads to groups that would wait in a circle' : 'is not a group of the job';
    const cause = job.type === 'service' ? `${goQuote(name)} ${fault}` : 'it applies only to service jobs';
    return `${UPDATE_AFTER} of group ${goQuote(group.name)} is ignored, because ${cause}`;
  });
  const isMisplaced = [job, ...job.taskGroups.flatMap(({ tasks }) => tasks)].some(({ meta }) => UPDATE_AFTER in meta);
  return isMisplaced ? [...ignored, `${UPDATE_AFTER} is ignored outside of the meta of a group`] : ignored;
}
