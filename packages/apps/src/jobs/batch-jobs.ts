// The jobs of an app besides its service. The helper runs their commands in a shell.
import { posix } from 'node:path';
import type { CronTask } from '../project/package-settings.js';
import type { AppSpec, Artifact, Runtime, Strings } from '../record/app-spec.js';
import { CRON_PREFIX, META, partId } from '../record/deployed-job.js';
import { APP_DIRECTORY, constraintsText, HELPER_DIRECTORY, inTask, NODE_DIRECTORY, taskText } from './app-runtime.js';
import { attributes, block, named } from './hcl-text.js';

/** The helper as tasks get it. */
export interface ShippedHelper {
  readonly source: string;
  /** Relative to the root of its upload. */
  readonly module: string;
}

/** For a release whose tasks do not need it. */
export const NO_HELPER: ShippedHelper = { source: '', module: '' };

export interface BatchJob {
  readonly id: string;
  /** The path of its copy of the stored values. */
  readonly variable: string;
  /** The job in HCL. */
  readonly text: string;
}

/** The memory of the helper's own process. */
const HELPER_MEMORY_MB = 64;

/** The arguments with which the helper runs a line. The node would replace the references in it. */
export const shellArgs = (line: string): readonly string[] => ['shell', line.replaceAll(/[%$]/g, encodeURIComponent)];

export const releaseJob = (runtime: Runtime, helper: ShippedHelper, line: string, meta: Strings = {}): BatchJob =>
  batchJob(runtime, helper, { part: 'release', args: shellArgs(line), meta });

export const cronJobsOf = ({ runtime, cron }: AppSpec, helper: ShippedHelper): readonly BatchJob[] =>
  Object.entries(cron).map(([name, task]) => cronJob(runtime, helper, name, task));

const cronJob = (runtime: Runtime, helper: ShippedHelper, name: string, { at, run, timeZone }: CronTask): BatchJob =>
  batchJob(runtime, helper, {
    part: `${CRON_PREFIX}${name}`,
    args: shellArgs(run),
    launch: block('periodic', attributes({ crons: [at], prohibit_overlap: true, time_zone: timeZone })),
  });

export const oneOffJob = (runtime: Runtime, helper: ShippedHelper): BatchJob =>
  batchJob(runtime, helper, {
    part: 'run',
    args: ['hold'],
    launch: block('parameterized'),
    meta: { [META.memory]: `${runtime.memory}` },
  });

/** The most that the job of a compilation can return. */
export const COMPILE_OUTPUT_MB = 128;

/** It gets all artifacts of `runtime`, but neither values nor volumes. `directory` is that of the package in `local/sources`. */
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
      meta: { steppe_deploy_attempt: attempt },
      files: runtime.artifacts,
      logs: block('logs', attributes({ max_files: 2, max_file_size: COMPILE_OUTPUT_MB })),
    },
  );

interface Part {
  readonly part: string;
  readonly args: readonly string[];
  readonly launch?: string;
  readonly meta?: Strings;
  /** Default: the code and the Node.js of the app. */
  readonly files?: readonly Artifact[];
  readonly logs?: string;
}

function batchJob(
  runtime: Runtime,
  helper: ShippedHelper,
  { part, args, launch = '', meta, files, logs = '' }: Part,
): BatchJob {
  const id = partId(runtime.name, part);
  const variable = `nomad/jobs/${id}`;
  const { workDir, cpu, memory } = runtime;
  const module = posix.join(HELPER_DIRECTORY, helper.module);
  const run = runtime.knowsRun ? 'program' : undefined;
  const command = { module, args, run, env: {}, workDir, heartbeat: '1m', cpu, memory: memory + HELPER_MEMORY_MB };
  const own = runtime.artifacts.filter(({ destination }) => [APP_DIRECTORY, NODE_DIRECTORY].includes(destination));
  const artifacts = [...(files ?? own), { source: helper.source, destination: HELPER_DIRECTORY }];
  const text = named(
    'job',
    id,
    attributes({ ...runtime.scope, type: 'batch' }),
    block('meta', attributes({ [META.app]: runtime.name, ...meta })),
    launch,
    ...constraintsText(runtime, run),
    named(
      'group',
      'command',

      block('restart', attributes({ attempts: 0, mode: 'fail' })),
      block('reschedule', attributes({ attempts: 0, unlimited: false })),
      // A node that is cut off may still run the command. Only a cron task cannot wait for it, since later launches would wait too.
      part.startsWith(CRON_PREFIX) ? '' : block('disconnect', attributes({ replace: false })),
      taskText({ ...runtime, artifacts }, command, variable, logs),
    ),
  );
  return { id, variable, text: `${text}\n` };
}
