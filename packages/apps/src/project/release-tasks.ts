// Turns the commands of a project into the tasks of a release.
import { dirname, join, posix } from 'node:path';
import { relativeName, type Package } from '#workstation';
import { APP_DIRECTORY, inTask } from '../jobs/app-runtime.js';
import { shellArgs } from '../jobs/batch-jobs.js';
import type { Strings, TaskCommand } from '../record/app-spec.js';
import type { Worker } from './app-commands.js';
import { inDirectory, type EntryPoint } from './entry-point.js';
import type { Framework } from './frameworks.js';
import { optionWord, readNodeCommand, type NodeCommand } from './node-command.js';
import { readLine } from './start-script.js';

/** Where things are on this machine and in a task. */
export interface Layout {
  readonly project: Package;
  /** The directory that becomes `local/app`. */
  readonly root: string;
  /** The working directory of commands, relative to the project. */
  readonly directory: string;
  /** The path of the helper, relative to the task's directory. */
  readonly helper: string;
}

export type Launch = Pick<TaskCommand, 'module' | 'args' | 'env' | 'workDir'>;

/** A path of this machine, relative to the task's directory. */
export const shipped = ({ root }: Layout, path: string): string => posix.join(APP_DIRECTORY, relativeName(root, path));

export const workDirOf = (layout: Layout, directory = layout.directory): string =>
  inTask(shipped(layout, join(layout.project.directory, directory)));

export function withImport(env: Strings, module: string): Strings {
  return { ...env, NODE_OPTIONS: `--import ${optionWord(inTask(module))} ${env['NODE_OPTIONS'] ?? ''}`.trim() };
}

export function nodeLaunch(layout: Layout, { module, args, env, loader, directory }: NodeCommand): Launch {
  return {
    module: shipped(layout, module),
    args,
    env: loader === undefined ? env : withImport(env, shipped(layout, loader)),
    workDir: workDirOf(layout, directory),
  };
}

/** @param assets - the directory of the hashed files */
export function siteLaunch(
  layout: Layout,
  { module }: EntryPoint,
  framework: Framework | undefined,
  assets: string | undefined,
): Launch {
  const site = dirname(module);
  const args = [
    'site',
    inTask(shipped(layout, site)),
    ...(assets === undefined ? [] : [`--assets=${relativeName(site, assets)}`]),
    ...(framework?.hasAllPages === true ? ['--all-pages'] : []),
  ];
  return { module: layout.helper, args, env: {}, workDir: workDirOf(layout) };
}

/** `undefined` if the worker needs a shell. */
export function readWorker(project: Package, { name, run }: Worker, directory: string): NodeCommand | undefined {
  const [step, next] = readLine(project, run);
  if (step === undefined || next !== undefined) return undefined;
  return readNodeCommand(project, inDirectory(step, directory), `the process "${name}"`);
}

export const shellLaunch = (layout: Layout, line: string): Launch => ({
  module: layout.helper,
  args: shellArgs(line),
  env: {},
  workDir: workDirOf(layout),
});
