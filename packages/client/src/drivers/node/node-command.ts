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

/** The limit of a task's cgroup. */
export const memoryLimitMb = ({ memoryMb, memoryMaxMb }: TaskResources): number =>
  memoryMaxMb < 0 ? Number.MAX_SAFE_INTEGER : Math.max(memoryMb, memoryMaxMb, LEAST_MEMORY_MB);

/** How to run a module in a process. @param options - `isLimited`: whether a cgroup limits its memory */
export function nodeCommand(
  task: ModuleTask,
  start: TaskStart,
  { preload, isLimited }: { readonly preload: string; readonly isLimited: boolean },
): Pick<TaskCommand, 'args' | 'env' | 'heartbeatMs'> {
  const { main, execArgv, env } = preloadOf(task, preload, start.env);
  // A sandbox has them in NODE_OPTIONS, where the job's own options override them.
  const inherited = (env['NODE_OPTIONS'] ?? '').split(' ');
  const heap = heapFlags(start.resources, isLimited).filter((flag) => !inherited.includes(flag));
  const flags = [...heap, '--enable-source-maps'];
  return { args: [...flags, ...execArgv, main, ...task.args], env, heartbeatMs: task.heartbeatMs };
}

/** The garbage collector should react before the kernel kills the task. */
export function heapFlags({ memoryMb, memoryMaxMb }: TaskResources, isLimited: boolean): readonly string[] {
  const memory = memoryMaxMb > 0 ? memoryMaxMb : memoryMb;
  if (!isLimited) return [`--max-old-space-size=${memory}`];
  const limit = Math.max(memory, LEAST_MEMORY_MB);
  return [
    `--max-old-space-size=${Math.max(limit - RUNTIME_MB, Math.floor(limit / 2))}`,
    // The young generation has three such spaces, which by default take up to 192 MiB.
    `--max-semi-space-size=${Math.min(RUNTIME_MB / 3, 2 ** Math.floor(Math.log2(limit / 32)))}`,
  ];
}
