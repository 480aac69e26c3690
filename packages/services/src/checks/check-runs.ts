import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import type { WatchedCheck } from './watched-check.js';

/**
 * Identifies the current runs of the tasks behind a check; the string changes with each of their starts.
 * @returns `undefined` while one of them has yet to start
 */
export function runsOf(check: WatchedCheck, allocation: Pick<AllocHookContext, 'tasks'>): string | undefined {
  const name = check.task ?? check.servedBy;
  const tasks = allocation.tasks().filter((task) => (name === undefined ? isLongLived(task) : task.name === name));
  const isAwaited = (task: TaskHookContext): boolean => {
    const { state, startedAtMs } = task.state();
    // A sidecar that waits for its restart must not protect a main task that hangs.
    return state === 'pending' && (startedAtMs === 0 || name !== undefined || !isSidecar(task));
  };
  return tasks.some(isAwaited) ? undefined : tasks.map((task) => task.state().startedAtMs).join();
}

const isSidecar = (task: TaskHookContext): boolean => task.task().lifecycle?.sidecar === true;

function isLongLived(task: TaskHookContext): boolean {
  const { hook = '' } = task.task().lifecycle ?? {};
  return hook === '' || (hook !== 'poststop' && isSidecar(task));
}
