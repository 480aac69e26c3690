// This module builds the jobs of an app besides its service. The helper runs their commands in a shell.
import type { JobInput, TaskInput } from '@steppe/api';
import { APP_META, COMMAND_PART, CRON_PREFIX, partId, STEP_PART } from '@steppe/domain/apps/internal';
import { posix } from 'node:path';
import { durationMs } from '../project/duration.js';
import type { CronTask } from '../project/package-settings.js';
import type { AppSpec, Artifact, Runtime, Strings } from '../record/app-spec.js';
import {
  APP_DIRECTORY,
  composed,
  constraintsOf,
  HELPER_DIRECTORY,
  inTask,
  nanoseconds,
  NODE_DIRECTORY,
  scopeFields,
  taskFields,
} from './app-runtime.js';

/** The uploaded helper. */
export interface ShippedHelper {
  readonly source: string;
  /** The helper's entry point, relative to the root of its upload. */
  readonly module: string;
}

/** The placeholder for a release whose tasks do not need the helper. */
export const NO_HELPER: ShippedHelper = { source: '', module: '' };

export interface BatchJob {
  readonly id: string;
  /** The path of the variable with the job's copy of the stored values. */
  readonly variable: string;
  readonly job: JobInput;
}

/** The memory of the helper's own process. */
const HELPER_MEMORY_MB = 64;

/**
 * Builds the arguments with which the helper runs a shell line. The line is escaped, because the node would interpolate
 * the references in it.
 */
export const shellArgs = (line: string): readonly string[] => ['shell', line.replaceAll(/[%$]/g, encodeURIComponent)];

export const releaseJob = (
  runtime: Runtime,
  helper: ShippedHelper,
  { line, ...rest }: Pick<Part, 'meta' | 'timeout'> & { readonly line: string },
): BatchJob => batchJob(runtime, helper, { part: STEP_PART, args: shellArgs(line), ...rest });

export const cronJobsOf = ({ runtime, cron }: AppSpec, helper: ShippedHelper): readonly BatchJob[] =>
  Object.entries(cron).map(([name, task]) => cronJob(runtime, helper, name, task));

const cronJob = (
  runtime: Runtime,
  helper: ShippedHelper,
  name: string,
  { at, run, timeZone, timeout }: CronTask,
): BatchJob =>
  batchJob(runtime, helper, {
    part: `${CRON_PREFIX}${name}`,
    args: shellArgs(run),
    timeout,
    launch: { Periodic: { Specs: [at], SpecType: 'cron', ProhibitOverlap: true, TimeZone: timeZone ?? null } },
  });

export const oneOffJob = (runtime: Runtime, helper: ShippedHelper): BatchJob =>
  batchJob(runtime, helper, {
    part: COMMAND_PART,
    args: ['hold'],
    launch: { ParameterizedJob: {} },
    meta: { [APP_META.memory]: `${runtime.memory}` },
  });

/** The largest output that a compile job can return. */
export const COMPILE_OUTPUT_MB = 128;

/**
 * Builds a compile job. It gets all artifacts of `runtime`, but neither values nor volumes. `directory` is the
 * package's directory in `local/sources`.
 */
export const compileJob = (
  runtime: Runtime,
  helper: ShippedHelper,
  { part, directory, attempt }: { readonly part: string; readonly directory: string; readonly attempt: string },
): BatchJob =>
  batchJob(
    {
      ...runtime,
      isolation: 'sandbox',
      storedKeys: {},
      volumes: [],
      workDir: inTask('local'),
      env: { ...runtime.env, STEPPE_NODE_HEADERS: '1' },
    },
    helper,
    {
      part,
      args: ['compile', encodeURIComponent(directory)],
      meta: { [APP_META.attempt]: attempt },
      files: runtime.artifacts,
      logs: { LogConfig: { MaxFiles: 2, MaxFileSizeMB: COMPILE_OUTPUT_MB } },
    },
  );

interface Part {
  readonly part: string;
  readonly args: readonly string[];
  readonly launch?: JobInput;
  readonly meta?: Strings;
  /** The time limit, as a duration. By default there is none. */
  readonly timeout?: string | undefined;
  /** The job's artifacts. The default is the code and the Node.js of the app. */
  readonly files?: readonly Artifact[];
  readonly logs?: TaskInput;
}

function batchJob(
  runtime: Runtime,
  helper: ShippedHelper,
  { part, args, launch, meta, timeout, files, logs }: Part,
): BatchJob {
  const id = partId(runtime.name, part);
  const variable = `nomad/jobs/${id}`;
  const { workDir, cpu, memory } = runtime;
  const module = posix.join(HELPER_DIRECTORY, helper.module);
  const command = {
    module,
    args,
    run: 'program',
    env: {},
    workDir,
    heartbeat: '1m',
    cpu,
    memory: memory + HELPER_MEMORY_MB,
  };
  const own = runtime.artifacts.filter(({ destination }) => [APP_DIRECTORY, NODE_DIRECTORY].includes(destination));
  const artifacts = [...(files ?? own), { source: helper.source, destination: HELPER_DIRECTORY }];
  const group = {
    Name: 'command',
    ...(timeout !== undefined && { MaxRunDuration: nanoseconds(durationMs(timeout) ?? 0) }),
    RestartPolicy: { Attempts: 0, Mode: 'fail' },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
    // A disconnected node may still run the command, so it is not replaced. A cron task is the exception, because its
    // later launches would have to wait for that node too.
    Disconnect: launch?.Periodic === undefined ? { Replace: false } : null,
    ...taskFields({ ...runtime, artifacts }, command, variable, logs),
  };
  const job = composed({
    ID: id,
    Name: id,
    ...scopeFields(runtime),
    Type: 'batch',
    Meta: { [APP_META.app]: runtime.name, ...meta },
    ...launch,
    Constraints: constraintsOf(runtime),
    TaskGroups: [group],
  });
  return { id, variable, job };
}
