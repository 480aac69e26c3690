import type { Constraint, JobInput, TaskGroupInput, TaskInput } from '@steppe/api';
import { withStored } from '@steppe/domain/apps/internal';
import { posix } from 'node:path';
import type { Artifact, Runtime, Strings, TaskCommand } from '../record/app-spec.js';

/** The name of the task in each group. */
export const APP_TASK = 'app';
export const APP_DIRECTORY = 'local/app';
export { HELPER_DIRECTORY } from '@steppe/domain/apps/internal';
export const NODE_DIRECTORY = 'local/node';
/** The hashed assets of earlier releases, each in a directory of its own. */
export const PREVIOUS_DIRECTORY = 'local/previous';

/** Returns the path at which a task sees a file below `local`. */
export const inTask = (...parts: readonly string[]): string =>
  posix.join('${NOMAD_TASK_DIR}', posix.relative('local', posix.join(...parts)));

/** Returns the artifacts with the project's files, without the helper and the files of earlier releases. */
export const codeOf = ({ artifacts }: Pick<Runtime, 'artifacts'>): readonly Artifact[] =>
  artifacts.filter(({ destination }) => destination === APP_DIRECTORY);

/** Returns the job's region and namespace, if the user has chosen them. */
export const scopeFields = ({ scope: { region, namespace } }: Runtime): JobInput => ({
  ...(region !== undefined && { Region: region }),
  ...(namespace !== undefined && { Namespace: namespace }),
});

export const nanoseconds = (ms: number): number => Math.round(ms * 1e6);

/** Returns the constraints that a node must meet to run an app. */
export function constraintsOf({ isolation, platform, libc, abi }: Runtime): readonly Constraint[] {
  const [kernel, arch] = platform?.split('/') ?? [];
  const all = [
    ['driver.node.isolation', 'set_contains', isolation],
    ['kernel.name', '=', kernel],
    ['cpu.arch', '=', arch],
    ['driver.node.libc', 'regexp', libc],
    ['driver.node.modules', '=', abi],
  ] as const;
  return all.flatMap(([name, Operand, RTarget]) =>
    RTarget === undefined ? [] : { LTarget: `\${attr.${name}}`, Operand, RTarget },
  );
}

export const VOLUME_ACCESS = { AccessMode: 'single-node-multi-writer', AttachmentMode: 'file-system' } as const;

/**
 * Builds the volumes and the task of a group.
 * @param variable - the path from which the task reads the stored values
 */
export function taskFields(
  runtime: Runtime,
  command: TaskCommand,
  variable: string,
  overrides: TaskInput = {},
): TaskGroupInput {
  const { isolation, artifacts, storedKeys, volumes, node } = runtime;
  const { module, args, workDir, heartbeat, run, cpu, memory } = command;
  const config = { isolation, heartbeat, module, work_dir: workDir, run, args: args.length > 0 ? args : undefined };
  const task: TaskInput = {
    Name: APP_TASK,
    Driver: 'node',
    KillSignal: 'SIGTERM',
    KillTimeout: nanoseconds(runtime.stopTimeoutMs),
    Config: { ...config, executable: node && `${NODE_DIRECTORY}/bin/node`, executable_version: node },
    Artifacts: artifacts.map(({ source, destination }) => ({ GetterSource: source, RelativeDest: destination })),
    VolumeMounts: volumes.map(({ source, destination }) => ({ Volume: source, Destination: destination })),
    ...valueFields({ ...runtime.env, ...command.env }, storedKeys, variable),
    Resources: { CPU: cpu, MemoryMB: memory },
    ...overrides,
  };
  const requests = volumes.map(({ source }) => [
    source,
    { Name: source, Type: 'host', Source: source, ...VOLUME_ACCESS },
  ]);
  return { Volumes: Object.fromEntries(requests), Tasks: [task] };
}

/**
 * Builds the fields that give a task its environment. Only nodes of 0.6.0 need `error_on_missing_key`.
 * @param keys - maps the name of each stored value to the key of its item
 */
export const valueFields = (defaults: Strings, keys: Strings, Path: string): Pick<TaskInput, 'Env' | 'Secrets'> => ({
  Secrets:
    Object.keys(keys).length === 0
      ? null
      : [{ Name: 'env', Provider: 'nomad', Path, Config: { error_on_missing_key: true } }],
  Env: withStored(defaults, keys),
});

/** Normalizes all strings to Unicode NFC. HCL does the same, and a job must equal what its source parses to. */
export const composed = (job: JobInput): JobInput =>
  JSON.parse(JSON.stringify(job), (_, value: unknown) => (typeof value === 'string' ? value.normalize() : value));
