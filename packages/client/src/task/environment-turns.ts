import { FairSemaphore } from '@steppe/runtime/internal';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { TaskEnvironmentInput } from '../interpolation/task-environment.js';

/** Up to this many variables, building an environment takes less than a millisecond. */
const FEW_VARIABLES = 200;
const FEW_TASKS = 16;
const VARIABLES_PER_PORT = 10;
/** Shared by all agents of a process, like the event loop. */
const TURNS = new FairSemaphore([1]);

/**
 * Yields to the event loop before a large environment, or one of many, is built. Each task repeats the ports and the
 * meta of its group, so the tasks of one job could otherwise block the agent for many seconds.
 * @returns `undefined` if the environment is small and need not wait
 */
export function turnForEnvironment({
  job,
  group,
  task,
}: Pick<TaskEnvironmentInput, 'job' | 'group' | 'task'>): Promise<void> | undefined {
  const networks = [...group.networks, ...group.tasks.flatMap(({ resources }) => resources?.networks ?? [])];
  const ports = networks.reduce((sum, each) => sum + each.dynamicPorts.length + each.reservedPorts.length, 0);
  const entries = [job.meta, group.meta, task.meta, task.env].reduce((sum, map) => sum + Object.keys(map).length, 0);
  if (group.tasks.length <= FEW_TASKS && ports * VARIABLES_PER_PORT + entries <= FEW_VARIABLES) return undefined;
  return TURNS.run([job.namespace, job.parentId || job.id], () => nextTurn());
}
