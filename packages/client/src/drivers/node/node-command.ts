import type { TaskResources } from '@steppe/domain';
import type { TaskCommand } from '../supervisor/supervised-task.js';
import type { TaskStart } from '../task-driver.js';
import { preloadOf, type ModuleTask } from './module-task.js';

/** Memory of a Node.js process outside its heap. */
const RUNTIME_MB = 48;
const LEAST_MEMORY_MB = 64;

/** Raises the memory of a task to what Node.js needs to start. */
export const withLeastMemory = (start: TaskStart): TaskStart => ({
  ...start,
  resources: { ...start.resources, memoryMb: Math.max(start.resources.memoryMb, LEAST_MEMORY_MB) },
});

/** How to run a module in a process. @param options - `isLimited`: whether a cgroup limits its memory */
export function nodeCommand(
  task: ModuleTask,
  start: TaskStart,
  { preload, isLimited }: { readonly preload: string; readonly isLimited: boolean },
): Pick<TaskCommand, 'args' | 'env' | 'heartbeatMs'> {
  const { execArgv, env } = preloadOf(task, preload, start.env);
  const flags = [`--max-old-space-size=${heapMb(start.resources, isLimited)}`, '--enable-source-maps'];
  return { args: [...flags, ...execArgv, task.module, ...task.args], env, heartbeatMs: task.heartbeatMs };
}

/** The garbage collector should react before the kernel kills the task. */
function heapMb({ memoryMb, memoryMaxMb }: TaskResources, isLimited: boolean): number {
  const memory = memoryMaxMb > 0 ? memoryMaxMb : memoryMb;
  const limit = Math.max(memory, LEAST_MEMORY_MB);
  return isLimited ? Math.max(limit - RUNTIME_MB, Math.floor(limit / 2)) : memory;
}
