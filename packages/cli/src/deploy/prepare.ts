import { ConnectionFailed, type Job } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import { realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { oneLine } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { readText } from '../shared/read-input.js';
import { unlessDenied } from '../shared/unless-denied.js';
import { readCommands } from './app-commands.js';
import type { AppIdentity } from './app-identity.js';
import type { AppPlan } from './app-jobs.js';
import type { Strings } from './app-runtime.js';
import { planVolumes } from './app-volumes.js';
import { runBuilds } from './build.js';
import { isFromDeploy, META, taskOf, unlessMissing, variablePath } from './deployed-job.js';
import { parseDotenv } from './dotenv.js';
import { findFramework } from './frameworks.js';
import { ensureIgnored } from './ignore-file.js';
import { findNativeModules } from './native-modules.js';
import { isFile } from './node-command.js';
import { packageApp } from './package-app.js';
import { readInstallation, type Installation, type Package } from './packages.js';
import { describeRelease, PORT_IGNORED, warnTo } from './release-notices.js';
import { hasLegacyStaging } from './release.js';
import { checkSettings, SETTING_FLAGS, settingsOf, withPackageSettings, type Settings } from './settings.js';
import { readValues, storeEnv } from './stored-env.js';
import { checkEngine, checkPlatforms, findTargets, withRunSetting, type Targets } from './target-nodes.js';
import { splitStored } from './task-env.js';
import { judgeEnvFiles, judgeValues } from './value-warnings.js';

export const PROJECT_FLAGS = {
  ...SETTING_FLAGS,
  entry: {
    kind: 'string',
    value: 'file',
    usage: 'module to run, or directory of a site; initially empty, for what the project names or builds',
  },
  legacy: {
    kind: 'bool',
    usage: 'choose the entry point and the files as 0.3.0 did; initially true for an app that it has deployed',
  },
  'env-file': { kind: 'string', value: 'file', usage: 'file of NAME=value lines to store for the environment, or -' },
  'skip-build': { kind: 'bool', usage: 'do not run build scripts' },
  force: { kind: 'bool', usage: 'replace a job that this command did not create' },
  output: { kind: 'bool', usage: 'copy the files to .steppe-release, and print the jobs instead of running them' },
} as const satisfies FlagTable;

interface Context extends AppIdentity {
  readonly flags: FlagValues<typeof PROJECT_FLAGS>;
  readonly io: CliIo;
}

/** Builds a project, lists its files, and stores its environment. None of that affects a running service. */
export async function prepareApp(project: Package, context: Context): Promise<AppPlan> {
  const { client, name, scope, flags, io, settings: written } = context;
  const warn = warnTo(io);
  const chosen = withPackageSettings(flags, written);
  checkSettings(chosen);
  const volumes = planVolumes(name, written.volumes ?? {});
  const file = Object.keys(volumes.links).find((path) => isFile(join(project.directory, path)));
  if (file !== undefined)
    throw new Error(`A volume is a directory, but ${file} is a file. Move it into a directory, and name that.`);
  const installation = readInstallation(project);
  const given = await readEnvFile(installation, context);
  const { current, targets } = await readRegion((job) => settingsOf(chosen, job), context);
  if (volumes.mounts.length > 0 && targets.isolation !== 'sandbox')
    throw new Error('Volumes need the sandbox. Without it, the app can use any directory of its node.');
  checkEngine(project, targets, warn);

  // A job that -force replaces is another app, but one from -output is this one.
  const earlier = flags.output === true ? current : ownJob(current);
  const wasLegacy =
    earlier === undefined
      ? flags.output === true && hasLegacyStaging(project.directory)
      : earlier.Meta?.[META.rules] === undefined;
  const isLegacy = flags.legacy ?? written.legacy ?? wasLegacy;
  const entry =
    (flags.entry ?? written.entry ?? (written.web === undefined ? ownJob(current)?.Meta?.[META.entry] : '')) ||
    undefined;
  const commands = readCommands(project, written, { hasEntry: entry !== undefined, isLegacy });
  const domains = [written.domain ?? []].flat();
  if (domains.length > 0 && !commands.hasWeb) throw new Error('A domain needs a web process.');
  const before = storedKeysOf(current, name);
  const values = given ?? (await unlessDenied(readValues(client, name, before)));
  if (values === undefined)
    warn(`the build lacks the stored values, because the token may not read the variable ${variablePath(name)}`);
  const notes = [
    ...commands.warnings,
    ...judgeValues(given ?? new Map()),
    ...(values === undefined ? [] : judgeEnvFiles(project.directory, values, findFramework(project))),
  ];
  notes.forEach(warn);
  if (flags['skip-build'] !== true)
    await runBuilds(installation, { values: values ?? new Map(), steps: commands.buildSteps, io });

  const hasNodeOptions = given?.has('NODE_OPTIONS') ?? 'NODE_OPTIONS' in before;
  const packaged = packageApp(installation, commands, {
    entry,
    isLegacy,
    replaced: Object.keys(volumes.links),
    hasNodeOptions,
  });
  const settings = settingsOf(chosen, ownJob(current));
  describeRelease(
    { project, packaged, commands, settings, volumes, isLegacy, hasNodeOptions, isNew: earlier === undefined },
    io,
  );
  const platform = await checkPlatforms(client, targets, { modules: findNativeModules(packaged.release), warn });
  const storedKeys = await updateEnv(before, given, context);
  for (const { Volume } of taskOf(ownJob(current))?.VolumeMounts ?? []) {
    if (!volumes.mounts.some(({ source }) => source === Volume))
      warn(
        `the app no longer mounts the volume ${Volume}. Its data stays until you delete it with \`steppe volume delete\``,
      );
  }
  if (earlier !== undefined && wasLegacy && !isLegacy && packaged.release.localData.length > 0)
    warn('earlier releases had the files that are now left out, so the app may fail or start with an empty database');
  const host = targets.nodes.some(({ Address }) => Address?.includes(':')) ? '::' : '0.0.0.0';
  const { isolation } = targets;
  return {
    name,
    scope,
    isolation,
    platform,
    storedKeys,
    project,
    commands,
    packaged,
    settings,
    volumes,
    domains,
    entry,
    isLegacy,
    host,
    current,
  };
}

/** @param values - `undefined` keeps those of the current job */
async function updateEnv(
  before: Strings,
  values: ReadonlyMap<string, string> | undefined,
  { client, name, io }: Context,
): Promise<Strings> {
  const keys = values === undefined ? before : await storeEnv(client, name, values);
  const names = oneLine(Object.keys(keys).join(', '));
  if (names !== '')
    io.writeError(`${values === undefined ? 'Keeping' : 'Stored'} ${names} in the variable ${variablePath(name)}\n`);
  const removed = Object.keys(before).filter((each) => !Object.hasOwn(keys, each));
  if (removed.length > 0) warnTo(io)(`the service loses ${removed.join(', ')}, which the file does not set`);
  return keys;
}

const ownJob = (job: Job | undefined): Job | undefined => (job !== undefined && isFromDeploy(job) ? job : undefined);

/** A job file of the user's may have further tasks. */
function storedKeysOf(job: Job | undefined, name: string): Strings {
  const tasks = job?.TaskGroups?.flatMap(({ Tasks }) => Tasks ?? []) ?? [];
  const task =
    ownJob(job) === undefined
      ? tasks.find(({ Secrets }) => Secrets?.some(({ Path }) => Path === variablePath(name)))
      : taskOf(job);
  return splitStored(task?.Env).keys;
}

async function readEnvFile({ local }: Installation, { flags, io }: Context): Promise<Map<string, string> | undefined> {
  const path = flags['env-file'];
  if (path === undefined) return undefined;
  const text = await readText(path, io);
  const values = await withErrorPrefix(`Error reading ${path}: `, () => Promise.resolve(parseDotenv(text)));
  if (path !== '-' && statSync(path).isFile()) {
    const changed = local.flatMap(({ directory }) => ensureIgnored(directory, realpathSync(path)) ?? []);
    for (const file of changed) io.writeError(`Added ${path} to ${file}, so that no release includes it\n`);
  }
  if (values.delete('PORT')) warnTo(io)(PORT_IGNORED);
  return values;
}

async function readRegion(
  settingsFor: (job: Job | undefined) => Settings,
  { client, name, flags, io }: Context,
): Promise<{ readonly current: Job | undefined; readonly targets: Targets }> {
  try {
    const current = await unlessMissing(client.get('/v1/job/{id}', { id: name }));
    if (current !== ownJob(current) && flags.force !== true && flags.output !== true) {
      throw new Error(
        `The job "${name}" exists, and \`steppe deploy\` did not create it. Choose another -name, or replace it with -force.`,
      );
    }
    const { isolation, run } = settingsFor(ownJob(current));
    const targets = await findTargets(client, isolation, warnTo(io));
    return { current, targets: run === undefined ? targets : withRunSetting(targets) };
  } catch (error) {
    if (!(error instanceof ConnectionFailed) || flags.output !== true || flags['env-file'] !== undefined) throw error;
    warnTo(io)('no agent answers, so the job lacks the settings of earlier deployments');
    return { current: undefined, targets: { isolation: settingsFor(undefined).isolation ?? 'sandbox', nodes: [] } };
  }
}
