import type { Allocation, TaskState } from '@steppe/domain';
import { DESCRIPTIONS } from './descriptions.js';

/** Events after which the exit of a task says nothing about its work. */
const INTERRUPTIONS: ReadonlySet<string> = new Set(['Killing', 'Restarting', 'Restart Signaled']);
/** Events with which a node stops the tasks that only serve others. */
const FOLLOWS_OTHERS: ReadonlySet<string> = new Set(['Main Tasks Dead', 'Leader Task Dead']);

/** Whether batch work ran to its end although a drain has stopped it, because the stop came too late. */
export function hasOutrunDrain({ clientStatus, desiredDescription, taskStates }: Allocation): boolean {
  if (clientStatus !== 'complete' || desiredDescription !== DESCRIPTIONS.tainted) return false;
  const tasks = Object.values(taskStates);
  return tasks.length > 0 && tasks.every(hasSucceeded);
}

function hasSucceeded({ events }: TaskState): boolean {
  if (events.some(({ type }) => FOLLOWS_OTHERS.has(type))) return true;
  const run = events.slice(
    Math.max(
      0,
      events.findLastIndex(({ type }) => type === 'Started'),
    ),
  );
  return (
    run.some(({ type, details }) => type === 'Terminated' && details['exit_code'] === '0') &&
    !run.some(({ type }) => INTERRUPTIONS.has(type))
  );
}
