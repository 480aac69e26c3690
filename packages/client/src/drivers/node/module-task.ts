import { createRequire } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Parameters of a `node` driver task, as passed to its process or thread. */
export interface ModuleTask {
  readonly module: string;
  readonly args: readonly string[];
  /** Base directory for relative modules and packages. */
  readonly from: string;
  readonly heartbeatMs: number;
  /** The title of its process in process lists. */
  readonly title?: string;
}

const SHORTEST_BEAT_MS = 10;
/** Node.js timers longer than 24.8 days fire at once. */
const LONGEST_BEAT_MS = 60_000;

/** Heartbeat interval of a task, short enough that one late heartbeat does no harm. */
export const beatMs = ({ heartbeatMs }: ModuleTask): number =>
  Math.min(LONGEST_BEAT_MS, Math.max(SHORTEST_BEAT_MS, heartbeatMs / 4));

/** Argument of a module's default export. */
export interface TaskContext {
  /** Aborts when the task should end. */
  readonly signal: AbortSignal;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly allocation: {
    readonly id: string;
    readonly name: string;
    readonly index: number;
    readonly job: string;
    readonly group: string;
    readonly task: string;
    readonly namespace: string;
  };
}

/** Resolves an absolute path, a path relative to `from` if it starts with a dot, or a package name. */
function moduleUrl(name: string, from: string): string {
  if (isAbsolute(name)) return pathToFileURL(name).href;
  if (name.startsWith('.')) return pathToFileURL(resolve(from, name)).href;
  return pathToFileURL(createRequire(join(from, 'package.json')).resolve(name)).href;
}

/** Imports the module and calls its default export if it is a function. Resolves when the function has returned. */
export async function runModule(
  { module, args, from }: ModuleTask,
  { env, signal }: Pick<TaskContext, 'env' | 'signal'>,
): Promise<void> {
  const { default: main } = (await import(moduleUrl(module, from))) as { readonly default?: unknown };
  if (typeof main !== 'function') return;
  const context: TaskContext = {
    signal,
    args,
    env,
    allocation: {
      id: env['NOMAD_ALLOC_ID'] ?? '',
      name: env['NOMAD_ALLOC_NAME'] ?? '',
      index: Number(env['NOMAD_ALLOC_INDEX'] ?? 0),
      job: env['NOMAD_JOB_ID'] ?? '',
      group: env['NOMAD_GROUP_NAME'] ?? '',
      task: env['NOMAD_TASK_NAME'] ?? '',
      namespace: env['NOMAD_NAMESPACE'] ?? '',
    },
  };
  await (main as (context: TaskContext) => unknown)(context);
}
