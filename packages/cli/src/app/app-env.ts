import type { Job, Task } from '@steppe/api';
import type { FlagValues } from '@steppe/values';
import { isDeepStrictEqual } from 'node:util';
import { cronTasksOf } from '../deploy/app-parts.js';
import type { Strings } from '../deploy/app-runtime.js';
import { syncCronTasks } from '../deploy/cron-tasks.js';
import { editedJob, META, taskOf, variablePath } from '../deploy/deployed-job.js';
import { parseDotenv } from '../deploy/dotenv.js';
import { frameworkNamed } from '../deploy/frameworks.js';
import { PART_NAME } from '../deploy/package-settings.js';
import { registerJob } from '../deploy/register-job.js';
import { runtimeOf } from '../deploy/registered-runtime.js';
import { warnTo } from '../deploy/release-notices.js';
import { followRollout } from '../deploy/rollout.js';
import { copyItems, readValues, storeEnv } from '../deploy/stored-env.js';
import { splitStored, withStored } from '../deploy/task-env.js';
import { isEmbedded, judgeValues } from '../deploy/value-warnings.js';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { formatKeyValues } from '../format/columns.js';
import { printWarnings } from '../job/job-warnings.js';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { readText } from '../shared/read-input.js';
import { COMMON_FLAGS, findApp } from './find-app.js';

const FLAGS = { ...COMMON_FLAGS, ...MONITOR_FLAGS } as const;

const keysOf = (job: Job): Strings => splitStored(taskOf(job)?.Env).keys;

export const appEnvList = defineCommand({
  flags: { ...COMMON_FLAGS, reveal: { kind: 'bool', usage: 'show the values' } },
  takes: '',
  help: 'Lists the stored values of an app. Any of them can be a secret, so it shows only those that the build makes public, and NODE_ENV.',
  run: async ({ flags, io }) => {
    const { client, name, job } = await findApp(flags, io);
    const keys = keysOf(job);
    const isShown = (each: string): boolean =>
      flags.reveal === true || each === 'NODE_ENV' || isEmbedded(each, frameworkNamed(job.Meta?.[META.framework]));
    const values = await readValues(
      client,
      name,
      Object.fromEntries(Object.entries(keys).filter(([each]) => isShown(each))),
    );
    const rows = Object.keys(keys)
      .toSorted()
      .map((each) => [each, values.get(each) ?? '(hidden)'] as const);
    io.writeOut(rows.length === 0 ? 'The app has no stored values.\n' : `${formatKeyValues(rows)}\n`);
    return 0;
  },
});

export const appEnvSet = defineCommand({
  flags: FLAGS,
  takes: '<name=value, or ->...',
  help: 'Stores values, and rolls them out with the running release. The other values stay. With -, it reads lines in the format of -env-file from standard input, which keeps secrets out of the history of the shell.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new UsageError('This command takes at least one argument: <name=value, or ->');
    const values = new Map<string, string>();
    for (const [at, arg] of args.entries()) {
      const [start, name] = /^([A-Za-z_][\w.-]*)=/.exec(arg) ?? [];
      if (arg === '-') for (const pair of await readLines(io)) values.set(...pair);
      // The argument may be a secret.
      else if (start === undefined || name === undefined)
        throw new UsageError(
          `argument ${at + 1} is not NAME=value, with a name that starts with a letter or an underscore`,
        );
      else values.set(name, arg.slice(start.length));
    }
    if (values.has('PORT')) throw new UsageError('The job sets PORT. `steppe deploy -port` chooses a static port');
    const app = await findApp(flags, io);
    requireUnedited(app.job);
    judgeValues(values).forEach(warnTo(io));
    return rollOut(app, { ...keysOf(app.job), ...(await storeEnv(app.client, app.name, values)) }, { flags, io });
  },
});

export const appEnvUnset = defineCommand({
  flags: FLAGS,
  takes: '<name>...',
  help: 'Removes values from an app, and rolls that out with the running release. Earlier versions keep them.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new UsageError('This command takes at least one argument: <name>');
    const app = await findApp(flags, io);
    requireUnedited(app.job);
    const keys = keysOf(app.job);
    for (const name of args)
      if (!Object.hasOwn(keys, name)) warnTo(io)(`the app has no stored value ${name.split('=')[0]}`);
    return rollOut(app, Object.fromEntries(Object.entries(keys).filter(([name]) => !args.includes(name))), {
      flags,
      io,
    });
  },
});

/** The job is about to be registered with the caller's rights, and the names of its groups become paths of variables. */
function requireUnedited(job: Job): void {
  // The cron tasks would otherwise be refused only after the rollout.
  if (Object.keys(cronTasksOf(job)).length > 0) runtimeOf(job, () => undefined);
  const odd = job.TaskGroups?.find(({ Name, Tasks }) => !PART_NAME.test(Name) || Tasks?.[0]?.Name !== 'app');
  if (odd !== undefined) throw editedJob(job, `a group "${odd.Name}" that is no process of an app`);
}

async function readLines(io: CliIo): Promise<ReadonlyMap<string, string>> {
  const text = await readText('-', io);
  return withErrorPrefix('Error reading standard input: ', () => Promise.resolve(parseDotenv(text)));
}

async function rollOut(
  { client, name, job }: Awaited<ReturnType<typeof findApp>>,
  keys: Strings,
  { flags, io }: { readonly flags: FlagValues<typeof FLAGS>; readonly io: CliIo },
): Promise<number> {
  const before = keysOf(job);
  if (isDeepStrictEqual(before, keys)) {
    // The command may be the repetition of one that was interrupted.
    if (job.Stable) await syncCronTasks(client, name, io);
    if (job.Stable || job.Stop || flags.detach === true) {
      io.writeOut('The app has these values already.\n');
      return 0;
    }
  }
  const framework = frameworkNamed(job.Meta?.[META.framework]);
  const embedded = Object.keys({ ...before, ...keys }).filter(
    (each) => before[each] !== keys[each] && isEmbedded(each, framework),
  );
  if (embedded.length > 0)
    warnTo(io)(
      `${framework?.name} embeds ${embedded.join(', ')} in the build, so pages keep the old value until the next \`steppe deploy\``,
    );
  const groups = job.TaskGroups ?? [];
  await copyItems(
    client,
    name,
    keys,
    groups.map(({ Name }) => variablePath(name, Name)),
  );
  const TaskGroups = groups.map((group) => ({
    ...group,
    Tasks:
      group.Tasks?.map((task) => (task.Name === 'app' ? withKeys(task, keys, variablePath(name, group.Name)) : task)) ??
      null,
  }));
  const written = await registerJob(client, { ...job, TaskGroups }, job.JobModifyIndex);
  printWarnings(written, io);
  if (job.Stop) io.writeOut('The app is stopped. It gets the values when it starts again.\n');
  else if (flags.detach !== true) return followRollout(client, name, written, { flags, io });
  await syncCronTasks(client, name, io);
  return job.Stop ? 0 : reportEvaluation(client, written, { flags, io });
}

const withKeys = (task: Task, keys: Strings, Path: string): Task => ({
  ...task,
  Env: withStored(splitStored(task.Env).defaults, keys),
  Secrets:
    Object.keys(keys).length === 0
      ? null
      : [{ Name: 'env', Provider: 'nomad', Path, Config: { error_on_missing_key: true }, Env: null }],
});
