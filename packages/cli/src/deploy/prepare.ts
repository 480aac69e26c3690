import { ConnectionFailed, type Job } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { oneLine } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { readText } from '../shared/read-input.js';
import { unlessDenied } from '../shared/unless-denied.js';
import { readCommands } from './app-commands.js';
import { checkOwnData, requireTarget, type AppIdentity } from './app-identity.js';
import type { AppPlan } from './app-jobs.js';
import type { Strings } from './app-runtime.js';
import { planVolumes } from './app-volumes.js';
import { runBuilds } from './build.js';
import { isFromDeploy, isLegacyJob, META, taskOf, unlessMissing, variablePath } from './deployed-job.js';
import { parseDotenv } from './dotenv.js';
import type { Start } from './entry-point.js';
import { findFramework } from './frameworks.js';
import { ensureIgnored } from './ignore-file.js';
import { findNativeModules } from './native-modules.js';
import { isFile } from './node-command.js';
import { packageApp, type PackagedApp } from './package-app.js';
import { readInstallation, type Installation, type Package } from './packages.js';
import { ownVolumesOf } from './registered-runtime.js';
import { describeRelease, PORT_IGNORED, warnTo } from './release-notices.js';
import { hasLegacyStaging } from './release.js';
import { checkSettings, SETTING_FLAGS, settingsOf, withPackageSettings, type Settings } from './settings.js';
import { readValues, storeEnv } from './stored-env.js';
import { checkEngine, checkPlatforms, findTargets, knowsRun, withRunSetting, type Targets } from './target-nodes.js';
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
  force: { kind: 'bool', usage: 'replace a job that this command did not create, or not for this -target' },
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
    earlier === undefined ? flags.output === true && hasLegacyStaging(project.directory) : isLegacyJob(earlier);
  const isLegacy = flags.legacy ?? written.legacy ?? wasLegacy;
  checkOwnData(context, isLegacy, io);
  const entry =
    (flags.entry ?? written.entry ?? (written.web === undefined ? ownJob(current)?.Meta?.[META.entry] : '')) ||
    undefined;
  const commands = readCommands(project, written, { hasEntry: entry !== undefined, isLegacy });
  const domains = [written.domain ?? []].flat();
  if (domains.length > 0 && !commands.hasWeb) throw new Error('A domain needs a web process.');
  const before = storedKeysOf(current, name);
  const values = given ?? (await unlessDenied(readValues(client, name, before)));
  const allowed = written.buildEnv ?? (isLegacy ? [] : ['*']);
  if (values === undefined && allowed.length > 0)
    warn(`the build lacks the stored values, because the token may not read the variable ${variablePath(name)}`);
  const notes = [
    ...commands.warnings,
    ...judgeValues(given ?? new Map()),
    ...(values === undefined ? [] : judgeEnvFiles(project.directory, values, findFramework(project))),
  ];
  notes.forEach(warn);
  if (flags['skip-build'] !== true)
    await runBuilds(installation, { values: values ?? new Map(), allowed, steps: commands.buildSteps, io });

  const hasNodeOptions = given?.has('NODE_OPTIONS') ?? 'NODE_OPTIONS' in before;
  const packaged = packageApp(installation, commands, {
    entry,
    isLegacy,
    replaced: Object.keys(volumes.links),
    hasNodeOptions,
  });
  if (isLegacy && earlier !== undefined && (flags.legacy ?? written.legacy) === undefined)
    await requireLegacyHistory(packaged, context);
  const isProgram =
    earlier === undefined && !isLegacy && isKnownProgram(packaged, entry === undefined ? commands.start : undefined);
  const setsRun = isProgram && targets.nodes.length > 0 && targets.nodes.every(knowsRun);
  const settings = settingsOf({ ...(setsRun && { run: 'program' }), ...chosen }, ownJob(current));
  if (settings.isolation === 'process' && chosen.isolation === undefined)
    warn('the app keeps running without isolation, as its job does; -isolation=sandbox changes that');
  describeRelease(
    { project, packaged, commands, settings, volumes, isLegacy, hasNodeOptions, isNew: earlier === undefined },
    io,
  );
  const platform = await checkPlatforms(client, targets, { modules: findNativeModules(packaged.release), warn });
  const storedKeys = await updateEnv(before, given, context);
  for (const old of current !== undefined && isFromDeploy(current) ? ownVolumesOf(current) : []) {
    if (!volumes.mounts.some(({ source }) => source === old.source))
      warn(
        `the app no longer mounts the volume ${old.source}. Its data stays until you delete it with \`steppe volume delete\``,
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
    claimedTarget: context.claimedTarget,
    isLegacy,
    host,
    current,
  };
}

/** Whoever may submit the job can make it look like one of 0.3.0, whose releases include the keys and databases of this machine. */
async function requireLegacyHistory({ release }: PackagedApp, { client, name }: Context): Promise<void> {
  if (release.localData.length === 0) return;
  const history = await unlessMissing(client.get('/v1/job/{id}/versions', { id: name }));
  if ((history?.Versions ?? []).every(isLegacyJob)) return;
  throw new Error(
    `The job "${name}" has gone back to the rules of 0.3.0, which would upload keys or databases such as ${release.localData[0]?.path}. Pass -legacy=false to leave them out, or -legacy to upload them.`,
  );
}

/** A module that no command starts may be written for the node driver, and rely on the call of its default export. */
const isKnownProgram = ({ entry }: PackagedApp, start: Start | undefined): boolean =>
  entry === undefined ||
  entry.isSite ||
  entry.isBuiltServer ||
  start !== undefined ||
  !readFileSync(entry.module).includes('export');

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
  context: Context,
): Promise<{ readonly current: Job | undefined; readonly targets: Targets }> {
  const { client, name, flags, io } = context;
  try {
    const current = await unlessMissing(client.get('/v1/job/{id}', { id: name }));
    if (current !== ownJob(current) && flags.force !== true && flags.output !== true) {
      throw new Error(
        `The job "${name}" exists, and \`steppe deploy\` did not create it. Choose another -name, or replace it with -force.`,
      );
    }
    if (ownJob(current) !== undefined && flags.force !== true) requireTarget(context, current);
    const { isolation, run } = settingsFor(ownJob(current));
    const targets = await findTargets(client, isolation, warnTo(io));
    return { current, targets: run === undefined ? targets : withRunSetting(targets) };
  } catch (error) {
    if (!(error instanceof ConnectionFailed) || flags.output !== true || flags['env-file'] !== undefined) throw error;
    warnTo(io)('no agent answers, so the job lacks the settings of earlier deployments');
    return { current: undefined, targets: { isolation: settingsFor(undefined).isolation ?? 'sandbox', nodes: [] } };
  }
}
