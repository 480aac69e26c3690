import { ConnectionFailed, type ApiClient, type Job } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import { realpathSync, statSync } from 'node:fs';
import { oneLine } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { readText } from '../shared/read-input.js';
import { relativeName } from '../upload/file-tree.js';
import { findCredentials } from '../upload/find-credentials.js';
import { listingText } from '../upload/listing-text.js';
import { runBuilds } from './build.js';
import { ENTRY_KEY, isFromDeploy, storedKeysOf, taskOf, unlessMissing } from './deployed-job.js';
import { parseDotenv } from './dotenv.js';
import { findEntryPoint } from './entry-point.js';
import { ensureIgnored } from './ignore-file.js';
import { variablePath, type ServiceJob } from './job-text.js';
import { findNativeModules } from './native-modules.js';
import { readInstallation, type Package } from './packages.js';
import { listRelease, type Release } from './release.js';
import { checkSettings, serviceName, SETTING_FLAGS, settingsOf } from './settings.js';
import { requireItems, storeEnv } from './stored-env.js';
import { checkEngine, checkPlatforms, findTargets, withRunSetting, type Targets } from './target-nodes.js';

export const PROJECT_FLAGS = {
  ...SETTING_FLAGS,
  name: { kind: 'string', usage: 'name of the job and its service; default the name of the package' },
  entry: {
    kind: 'string',
    value: 'file',
    usage: 'module to run; initially empty, for that of the start script, or main',
  },
  'env-file': { kind: 'string', value: 'file', usage: 'file of NAME=value lines to store for the environment, or -' },
  'skip-build': { kind: 'bool', usage: 'do not run build scripts' },
  force: { kind: 'bool', usage: 'replace a job that this command did not create' },
  output: { kind: 'bool', usage: 'copy the files to .steppe-release, and print the job instead of running it' },
} as const satisfies FlagTable;

interface Context {
  readonly client: ApiClient;
  readonly flags: FlagValues<typeof PROJECT_FLAGS>;
  readonly io: CliIo;
}

interface Prepared {
  readonly job: Omit<ServiceJob, 'sources' | 'scope'>;
  readonly release: Release;
  /** The job of that name that is registered now. */
  readonly current: Job | undefined;
}

/** Builds a project, lists its files, and stores its environment. None of that affects a running service. */
export async function prepareService(project: Package, context: Context): Promise<Prepared> {
  const { client, flags, io } = context;
  const warn = warnTo(io);
  checkSettings(flags);
  const name = serviceName(project, flags.name);
  const envFile = flags['env-file'];
  const values = envFile === undefined ? undefined : await readEnvFile(envFile, io);
  const installation = readInstallation(project);
  if (envFile !== undefined && envFile !== '-' && statSync(envFile).isFile()) {
    const changed = installation.local.flatMap(
      ({ directory }) => ensureIgnored(directory, realpathSync(envFile)) ?? [],
    );
    for (const file of changed) io.writeError(`Added ${envFile} to ${file}, so that no release includes it\n`);
  }
  const { current, targets } = await readRegion(name, context);
  checkEngine(project, targets, warn);
  if (flags['skip-build'] !== true) await runBuilds(installation, io);

  const entry = (flags.entry ?? ownJob(current)?.Meta?.[ENTRY_KEY]) || undefined;
  const { module, args, env, warnings } = findEntryPoint(project, entry);
  io.writeError(`Entry point: ${oneLine(relativeName(project.directory, module))}\n`);
  for (const warning of warnings) warn(warning);
  const release = listRelease(installation, { module });
  for (const [part, listing] of release.parts)
    io.writeError(listingText(part, listing) + (part === 'app' ? findCredentials(listing) : ''));
  const platform = await checkPlatforms(client, targets, { modules: findNativeModules(installation, release), warn });
  if (values?.delete('PORT') === true || /^\d/.test(env['PORT'] ?? ''))
    warn('the value for PORT is ignored, because the job sets it; -port chooses a static port');
  const keys = await updateEnv({ name, values, current }, context);
  if ('NODE_OPTIONS' in keys && 'NODE_OPTIONS' in env)
    warn('the stored NODE_OPTIONS replaces the options of the start script');

  const job = {
    ...settingsOf(flags, ownJob(current)),
    name,
    meta: entry === undefined ? {} : { [ENTRY_KEY]: entry },
    isolation: targets.isolation,
    platform,
    module: relativeName(release.root, module),
    workDir: relativeName(release.root, project.directory),
    args,
    env: { npm_package_name: project.manifest.name, npm_package_version: project.manifest.version, ...env },
    storedKeys: keys,
  };
  if (!job.hasCanary && job.count === 1)
    warn('with one instance and no canary, the service is down during each update');
  return { job, release, current };
}

const warnTo =
  (io: CliIo) =>
  (text: string): void =>
    io.writeError(`Warning: ${oneLine(text)}\n`);

const ownJob = (job: Job | undefined): Job | undefined => (job !== undefined && isFromDeploy(job) ? job : undefined);

async function readEnvFile(path: string, io: CliIo): Promise<Map<string, string>> {
  const text = await readText(path, io);
  return withErrorPrefix(`Error reading ${path}: `, () => Promise.resolve(parseDotenv(text)));
}

async function readRegion(
  name: string,
  { client, flags, io }: Context,
): Promise<Pick<Prepared, 'current'> & { readonly targets: Targets }> {
  try {
    const current = await unlessMissing(client.get('/v1/job/{id}', { id: name }));
    if (current !== ownJob(current) && flags.force !== true && flags.output !== true) {
      throw new Error(
        `The job "${name}" exists, and \`steppe deploy\` did not create it. Choose another -name, or replace it with -force.`,
      );
    }
    const { isolation, run } = settingsOf(flags, ownJob(current));
    const targets = await findTargets(client, isolation, warnTo(io));
    return { current, targets: run === undefined ? targets : withRunSetting(targets) };
  } catch (error) {
    if (!(error instanceof ConnectionFailed) || flags.output !== true || flags['env-file'] !== undefined) throw error;
    warnTo(io)('no agent answers, so the job lacks the settings of earlier deployments');
    return { current: undefined, targets: { isolation: flags.isolation ?? 'sandbox', nodes: [] } };
  }
}

interface EnvUpdate extends Pick<Prepared, 'current'> {
  readonly name: string;
  /** `undefined` keeps those of the current job. */
  readonly values: ReadonlyMap<string, string> | undefined;
}

async function updateEnv(
  { name, values, current }: EnvUpdate,
  { client, io }: Context,
): Promise<ServiceJob['storedKeys']> {
  const path = variablePath(name);
  const isStored = taskOf(current)?.Secrets?.some(({ Path }) => Path === path) === true;
  const before = isStored ? storedKeysOf(taskOf(current)) : {};
  if (values === undefined) await requireItems(client, name, before);
  const keys =
    values === undefined
      ? before
      : await withErrorPrefix(`Error storing the variable ${path}: `, () => storeEnv(client, name, values));
  const names = Object.keys(keys).join(', ');
  if (names !== '') io.writeError(`${values === undefined ? 'Keeping' : 'Stored'} ${names} in the variable ${path}\n`);
  const removed = Object.keys(before).filter((each) => !Object.hasOwn(keys, each));
  if (removed.length > 0) warnTo(io)(`the service loses ${removed.join(', ')}, which the file does not set`);
  return keys;
}
