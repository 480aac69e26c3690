import { formatDurationMs } from '@steppe/values/internal';
import { posix } from 'node:path';
import type { Artifact, Runtime, TaskCommand } from '../record/app-spec.js';
import { attributes, block, constraint, named } from './hcl-text.js';
import { withStored } from './task-env.js';

export const APP_DIRECTORY = 'local/app';
export const HELPER_DIRECTORY = 'local/helper';
export const NODE_DIRECTORY = 'local/node';
/** The hashed assets of earlier releases, each in a directory of its own. */
export const PREVIOUS_DIRECTORY = 'local/previous';

/** The path at which a task sees something below `local`. */
export const inTask = (...parts: readonly string[]): string =>
  posix.join('${NOMAD_TASK_DIR}', posix.relative('local', posix.join(...parts)));

/** The files of the project, without the helper and those of earlier releases. */
export const codeOf = ({ artifacts }: Pick<Runtime, 'artifacts'>): readonly Artifact[] =>
  artifacts.filter(({ destination }) => destination === APP_DIRECTORY);

export function constraintsText({ isolation, platform, libc, abi, node }: Runtime, run?: string): readonly string[] {
  const [kernel, arch] = platform?.split('/') ?? [];
  return [
    constraint('driver.node.isolation', 'set_contains', isolation),
    constraint('driver.node.run', 'set_contains', run),
    constraint('kernel.name', '=', kernel),
    constraint('cpu.arch', '=', arch),
    constraint('driver.node.libc', 'regexp', libc),
    constraint('driver.node.modules', '=', abi),
    constraint('driver.node.executable', '=', node && '1'),
  ];
}

/** The volumes and the task of a group. @param variable - the path from which it reads the stored values */
export function taskText(runtime: Runtime, command: TaskCommand, variable: string, ...more: readonly string[]): string {
  const { isolation, artifacts, storedKeys, volumes, node } = runtime;
  const { module, args, workDir, heartbeat, run, cpu, memory } = command;
  const config = { isolation, heartbeat, module, work_dir: workDir, run, args: args.length > 0 ? args : undefined };
  const executable = { executable: node && `${NODE_DIRECTORY}/bin/node`, executable_version: node };
  const access = { access_mode: 'single-node-multi-writer', attachment_mode: 'file-system' };
  const task = named(
    'task',
    'app',
    attributes({ driver: 'node', kill_signal: 'SIGTERM', kill_timeout: formatDurationMs(runtime.stopTimeoutMs) }),
    block('config', attributes({ ...config, ...executable })),
    ...artifacts.map(({ source, destination }) => block('artifact', attributes({ source, destination }))),
    ...volumes.map(({ source, destination }) => block('volume_mount', attributes({ volume: source, destination }))),
    Object.keys(storedKeys).length === 0
      ? ''
      : named(
          'secret',
          'env',
          attributes({ provider: 'nomad', path: variable }),
          block('config', attributes({ error_on_missing_key: true })),
        ),
    block('env =', attributes(withStored({ ...runtime.env, ...command.env }, storedKeys))),
    block('resources', attributes({ cpu, memory })),
    ...more,
  );
  return [
    ...[...new Set(volumes.map(({ source }) => source))].map((source) =>
      named('volume', source, attributes({ type: 'host', source, ...access })),
    ),
    task,
  ].join('\n\n');
}
