import { pathToFileURL } from 'node:url';

export const RUN_MODES = ['program', 'function'] as const;

/** Parameters of a `node` driver task. */
export interface ModuleTask {
  /** If this is absent, the driver calls a default function only if the program has ended without calling it. */
  readonly run?: (typeof RUN_MODES)[number] | undefined;
  /** Absolute path of the main module, as the task sees it. */
  readonly module: string;
  readonly args: readonly string[];
  readonly heartbeatMs: number;
  /** The version of the task's own Node.js, or empty if it is unknown. Default: the agent's version. */
  readonly nodeVersion?: string;
  /** The title of its process in process lists. */
  readonly title?: string;
  /** The task's directory, as the task sees it. */
  readonly root?: string;
}

/** The settings that the driver passes to the preload in the variable `STEPPE_NODE_TASK`. */
export interface PreloadSettings extends Omit<ModuleTask, 'args' | 'heartbeatMs'> {
  /** Heartbeat interval, short enough that one late heartbeat does no harm. */
  readonly beatMs: number;
}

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

/** These versions of Node.js cannot require an ES module, or print a warning. */
const ONLY_IMPORTS = /^(?:$|(?:1\d|20\.(?:\d|1[0-8])|21|22\.(?:\d|1[0-2])|23\.[0-4])\.)/;
const SHORTEST_BEAT_MS = 10;
/** Node.js timers longer than 24.8 days fire at once. */
const LONGEST_BEAT_MS = 60_000;

/** The main module, the last options of Node.js, and the environment, with which `preload` runs before the task's module. */
export function preloadOf(
  { args: _args, heartbeatMs, nodeVersion = process.versions.node, ...task }: ModuleTask,
  preload: string,
  env: Readonly<Record<string, string>>,
): { readonly main: string; readonly execArgv: string[]; readonly env: Record<string, string> } {
  const beatMs = Math.min(LONGEST_BEAT_MS, Math.max(SHORTEST_BEAT_MS, heartbeatMs / 4));
  const settings: PreloadSettings = { ...task, beatMs };
  // `--import` changes the order of callbacks in a CommonJS program, but only it runs after the job's own imports.
  const isRequired =
    !ONLY_IMPORTS.test(nodeVersion) && !/--import|loader|require-module/.test(env['NODE_OPTIONS'] ?? '');
  const withSettings = { ...env, STEPPE_NODE_TASK: JSON.stringify(settings) };
  // The module is only imported, so code that checks for the main module does not run.
  if (task.run === 'function') return { main: preload, execArgv: [], env: withSettings };
  const execArgv = isRequired ? ['--require', preload] : ['--import', pathToFileURL(preload).href];
  return { main: task.module, execArgv, env: withSettings };
}
