import type { Job } from '@steppe/api';
import { posix } from 'node:path';
import { taskOf } from './deployed-job.js';
import { attributes, block, constraint, named } from './hcl-text.js';
import { withStored } from './task-env.js';

export type Strings = Readonly<Record<string, string>>;

export interface Artifact {
  readonly source: string;
  readonly destination: string;
}

export interface VolumeMount {
  /** The name of the host volume. */
  readonly source: string;
  readonly destination: string;
}

/** What all tasks of a release share. */
export interface Runtime {
  readonly name: string;
  /** The `region` and `namespace`, if the user has chosen them. */
  readonly scope: Strings;
  readonly isolation: string;
  /** Whether the app is only for nodes that know the setting `run`. */
  readonly knowsRun: boolean;
  /** Such as `linux/amd64`; `undefined` for any. */
  readonly platform: string | undefined;
  readonly artifacts: readonly Artifact[];
  /** The working directory of commands, as the task sees it. */
  readonly workDir: string;
  readonly env: Strings;
  /** For each further environment variable, the key of its item. */
  readonly storedKeys: Strings;
  readonly volumes: readonly VolumeMount[];
  readonly cpu: number;
  readonly memory: number;
}

/** What differs between its tasks. */
export interface TaskCommand {
  /** Relative to the task's directory. */
  readonly module: string;
  readonly args: readonly string[];
  readonly env: Strings;
  readonly workDir: string;
  readonly heartbeat: string;
  readonly run?: string | undefined;
  readonly cpu: number;
  readonly memory: number;
}

export const APP_DIRECTORY = 'local/app';
export const HELPER_DIRECTORY = 'local/helper';
/** The hashed assets of earlier releases, each in a directory of its own. */
export const PREVIOUS_DIRECTORY = 'local/previous';

/** The path at which a task sees something below `local`. */
export const inTask = (...parts: readonly string[]): string =>
  posix.join('${NOMAD_TASK_DIR}', posix.relative('local', posix.join(...parts)));

export const isUpload = ({ source }: Artifact): boolean => /^upload::sha256:[\da-f]{64}\/[\w.-]+$/.test(source);

export const artifactsOf = (job: Job | undefined): readonly Artifact[] =>
  (taskOf(job)?.Artifacts ?? []).map(({ GetterSource, RelativeDest }) => ({
    source: GetterSource,
    destination: RelativeDest.replace(/\/$/, ''),
  }));

export function constraintsText({ isolation, platform }: Runtime, run?: string): readonly string[] {
  const [kernel, arch] = platform?.split('/') ?? [];
  return [
    constraint('driver.node.isolation', 'set_contains', isolation),
    constraint('driver.node.run', 'set_contains', run),
    constraint('kernel.name', '=', kernel),
    constraint('cpu.arch', '=', arch),
  ];
}

/** The volumes and the task of a group. @param variable - the path from which it reads the stored values */
export function taskText(runtime: Runtime, command: TaskCommand, variable: string): string {
  const { isolation, artifacts, storedKeys, volumes } = runtime;
  const { module, args, workDir, heartbeat, run, cpu, memory } = command;
  const config = { isolation, heartbeat, module, work_dir: workDir, run, args: args.length > 0 ? args : undefined };
  const access = { access_mode: 'single-node-multi-writer', attachment_mode: 'file-system' };
  const task = named(
    'task',
    'app',
    attributes({ driver: 'node', kill_signal: 'SIGTERM', kill_timeout: '30s' }),
    block('config', attributes(config)),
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
  );
  return [
    ...[...new Set(volumes.map(({ source }) => source))].map((source) =>
      named('volume', source, attributes({ type: 'host', source, ...access })),
    ),
    task,
  ].join('\n\n');
}
