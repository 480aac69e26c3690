// Builds the jobs of a packaged app.
import type { Job } from '@steppe/api';
import { join, posix } from 'node:path';
import { relativeName } from '../upload/file-tree.js';
import type { AppCommands } from './app-commands.js';
import {
  artifactsOf,
  HELPER_DIRECTORY,
  inTask,
  isUpload,
  PREVIOUS_DIRECTORY,
  type Artifact,
  type Runtime,
  type Strings,
} from './app-runtime.js';
import type { VolumePlan } from './app-volumes.js';
import { IDLE_GROUP, META } from './deployed-job.js';
import { findFramework } from './frameworks.js';
import { HELPER_VERSION, servesFiles } from './helper-version.js';
import type { Process, ServiceJob } from './job-text.js';
import type { PackagedApp } from './package-app.js';
import type { Package } from './packages.js';
import {
  nodeLaunch,
  shellLaunch,
  shipped,
  siteLaunch,
  withImport,
  workDirOf,
  type Launch,
  type Layout,
} from './release-tasks.js';
import { groupNamed, type Settings } from './settings.js';

/** All that is known about a release before its files have sources. */
export interface AppPlan extends Pick<Runtime, 'name' | 'scope' | 'isolation' | 'platform' | 'storedKeys'> {
  readonly project: Package;
  readonly commands: AppCommands;
  readonly packaged: PackagedApp;
  readonly settings: Settings;
  readonly volumes: VolumePlan;
  readonly domains: readonly string[];
  /** The value of `-entry`. */
  readonly entry: string | undefined;
  /** The target that the job records. */
  readonly claimedTarget: string | undefined;
  readonly isLegacy: boolean;
  /** The wildcard address of the nodes. */
  readonly host: string;
  /** The job of that name that is registered now. */
  readonly current: Job | undefined;
}

/** Pages stay open across this many updates. */
const KEPT_RELEASES = 3;
const ASSETS = '/assets.tar.gz';
const RULES = '2';

/** The hashed files of the last releases. @param own - the source of this release's */
export function previousAssets(current: Job | undefined, own: string | undefined): readonly Artifact[] {
  const sources = artifactsOf(current)
    .filter(isUpload)
    .flatMap(({ source }) => (source.endsWith(ASSETS) && source !== own ? source : []));
  return (own === undefined ? [] : sources)
    .slice(0, KEPT_RELEASES)
    .map((source, at) => ({ source, destination: `${PREVIOUS_DIRECTORY}/${at + 1}` }));
}

/** Whether the service has a task that needs the helper. */
export const needsHelper = (
  { packaged: { entry, workers }, volumes }: AppPlan,
  previous: readonly Artifact[],
): boolean =>
  entry?.isSite === true ||
  (entry === undefined && workers.length === 0) ||
  workers.some(({ command }) => command === undefined) ||
  previous.length + Object.keys(volumes.links).length > 0;

/** @param helper - the path of its module in its upload */
export function serviceJobOf(plan: AppPlan, artifacts: readonly Artifact[], helper: string): ServiceJob {
  const { project, packaged, settings, volumes, commands } = plan;
  const { root } = packaged.release;
  const layout = { project, root, directory: packaged.directory, helper: posix.join(HELPER_DIRECTORY, helper) };
  const { name, scope, isolation, platform, storedKeys } = plan;
  const { cpu, memory, heartbeat, run } = settings;
  const workDir = workDirOf(layout);
  const runtime = {
    name,
    scope,
    isolation,
    knowsRun: run !== undefined,
    platform,
    storedKeys,
    artifacts,
    workDir,
    cpu,
    memory,
    env: sharedEnv(plan, layout),
    volumes: volumes.mounts,
  };

  const hasPrevious = artifacts.some(({ destination }) => destination.startsWith(PREVIOUS_DIRECTORY));
  const prepared = (launch: Launch, needsPreload: boolean): Launch =>
    (needsPreload || 'STEPPE_APP_LINKS' in runtime.env) && !launch.module.startsWith(HELPER_DIRECTORY)
      ? { ...launch, env: withImport(launch.env, layout.helper) }
      : launch;
  const processes: Process[] = packaged.workers.map(({ command, ...worker }) => ({
    ...prepared(command === undefined ? shellLaunch(layout, worker.run) : nodeLaunch(layout, command), false),
    name: worker.name,
    count: worker.count ?? groupNamed(plan.current, worker.name)?.Count ?? 1,
    cpu: worker.cpu ?? cpu,
    memory: worker.memory ?? memory,
    heartbeat,
  }));
  const web = webLaunch(plan, layout, hasPrevious);
  if (web !== undefined)
    processes.unshift({
      ...prepared(web, hasPrevious),
      name: 'web',
      count: settings.count,
      cpu,
      memory,
      heartbeat,
    });
  // A job needs a group, and the cron tasks follow the versions of this job.
  if (processes.length === 0)
    processes.push({ ...shellLaunch(layout, 'true'), name: IDLE_GROUP, count: 0, cpu, memory, heartbeat });

  const framework = findFramework(project);
  const meta: Strings = {
    ...(plan.entry !== undefined && { [META.entry]: plan.entry }),
    ...(!plan.isLegacy && { [META.rules]: RULES }),
    ...(plan.claimedTarget !== undefined && { [META.target]: plan.claimedTarget }),
    ...(processes.some((each) => servesFiles(each, each.env)) && { [META.helper]: `${HELPER_VERSION}` }),
    ...(framework?.publicPrefix !== undefined && { [META.framework]: framework.name }),
    ...(Object.keys(commands.cron).length > 0 && { [META.cron]: JSON.stringify(commands.cron) }),
    ...(processes[0]?.workDir !== workDir && { [META.directory]: workDir }),
    ...((processes[0]?.cpu !== cpu || processes[0].memory !== memory) && { [META.resources]: `${cpu} ${memory}` }),
  };
  // The helper has no function to call.
  const withRun = (each: Process): Process => ({
    ...each,
    run: run && (each.module === layout.helper ? 'program' : run),
  });
  return { runtime, settings, meta, domains: plan.domains, processes: processes.map(withRun) };
}

function sharedEnv({ project, volumes, isLegacy, isolation }: AppPlan, layout: Layout): Strings {
  const local = (path: string): string =>
    posix.relative('local', shipped(layout, join(project.directory, layout.directory, path)));
  const links = Object.entries(volumes.links).map(([path, target]) => [local(path), target]);
  const commands = inTask(shipped(layout, join(project.directory, 'node_modules/.bin')));
  return {
    NODE_ENV: 'production',
    npm_package_name: project.manifest.name,
    npm_package_version: project.manifest.version,
    // Without a sandbox, an app of 0.3.0 may have files in the home directory of the agent's user.
    ...((!isLegacy || isolation === 'sandbox') && { HOME: volumes.home ?? '${NOMAD_ALLOC_DIR}/data' }),
    PATH: `${commands}:\${PATH}:/usr/bin:/bin`,
    ...(links.length > 0 && { STEPPE_APP_LINKS: JSON.stringify(Object.fromEntries(links)) }),
  };
}

function webLaunch(
  { project, packaged, isLegacy, host, storedKeys }: AppPlan,
  layout: Layout,
  hasPrevious: boolean,
): Launch | undefined {
  const { entry, assets } = packaged;
  if (entry === undefined) return undefined;
  const framework = findFramework(project);
  const launch = entry.isSite ? siteLaunch(layout, entry, framework, assets) : nodeLaunch(layout, entry);
  const variables = ['HOST', 'FASTIFY_ADDRESS', ...(entry.isBuiltServer ? (framework?.addressVariables ?? []) : [])];
  const isReplaced = ([name]: readonly string[]): boolean => isLegacy && name === 'NODE_OPTIONS' && name in storedKeys;
  const env = {
    // An app of 0.3.0 runs without them, and may use these names for something else.
    ...Object.fromEntries(isLegacy ? [] : variables.map((name) => [name, host])),
    ...Object.fromEntries(Object.entries(launch.env).filter((each) => !isReplaced(each))),
    PORT: '${NOMAD_PORT_http}',
    STEPPE_LISTEN_ADDRESS: '${NOMAD_ADDR_http}',
    ...(hasPrevious && assets !== undefined && { STEPPE_APP_ASSETS: relativeName(layout.root, assets) }),
  };
  return { ...launch, env };
}
