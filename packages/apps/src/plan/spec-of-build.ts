import { APP_META } from '@steppe/domain/apps/internal';
import { join, posix } from 'node:path';
import { relativeName } from '#workstation';
import { APP_DIRECTORY, HELPER_DIRECTORY, inTask, NODE_DIRECTORY } from '../jobs/app-runtime.js';
import { serviceJob } from '../jobs/service-job.js';
import type { ProjectBuild } from '../project/project-build.js';
import {
  nodeLaunch,
  shellLaunch,
  shipped,
  siteLaunch,
  withImport,
  workDirOf,
  type Launch,
  type Layout,
} from '../project/release-tasks.js';
import { needsHelper } from '../project/ship-files.js';
import { processNamed, type AppSpec, type Process, type Strings } from '../record/app-spec.js';
import { IDLE_GROUP } from '../record/deployed-job.js';
import type { ReleaseAction } from './plan.js';

/**
 * Turns a build into the specification and the service job of a release.
 * @param storedKeys - maps the name of each value to the key of its item
 */
export function releaseOf(build: ProjectBuild, storedKeys: Strings): Pick<ReleaseAction, 'job' | 'spec'> {
  const spec = specOfBuild(build, storedKeys);
  const restarted = build.app.job?.Meta?.[APP_META.restarted];
  const marks = { [APP_META.owner]: 'true', ...(restarted !== undefined && { [APP_META.restarted]: restarted }) };
  // An exported job is not marked as an app, because the user manages it.
  return { spec, job: serviceJob(spec, build.isStaged ? {} : marks) };
}

function specOfBuild(build: ProjectBuild, storedKeys: Strings): AppSpec {
  const { app, project, packaged, volumes, helper, previous, scope, isolation, placement, node, nodeSource } = build;
  const { root } = packaged.release;
  const layout = { project, root, directory: packaged.directory, helper: posix.join(HELPER_DIRECTORY, helper.module) };
  const { count, cpu, memory, stopTimeoutMs, isolation: _, ...settings } = build.settings;
  const { heartbeat, run } = settings;
  const artifacts = [
    ...[...build.sources, ...build.compiled].map((source) => ({ source, destination: APP_DIRECTORY })),
    ...(nodeSource === undefined ? [] : [{ source: nodeSource, destination: NODE_DIRECTORY }]),
    ...previous,
    ...(needsHelper(build, previous) ? [{ source: helper.source, destination: HELPER_DIRECTORY }] : []),
  ];
  const workDir = workDirOf(layout);
  const runtime = {
    name: app.name,
    stopTimeoutMs,
    scope,
    isolation,
    ...placement,
    node: node?.version,
    storedKeys,
    artifacts,
    workDir,
    cpu,
    memory,
    env: sharedEnv(build, layout),
    volumes: volumes.mounts,
  };

  const hasPrevious = previous.length > 0;
  const prepared = (launch: Launch, needsPreload: boolean): Launch =>
    (needsPreload || 'STEPPE_APP_LINKS' in runtime.env) && !launch.module.startsWith(HELPER_DIRECTORY)
      ? { ...launch, env: withImport(launch.env, layout.helper) }
      : launch;
  const processes: Process[] = packaged.workers.map(({ command, ...worker }) => ({
    ...prepared(command === undefined ? shellLaunch(layout, worker.run) : nodeLaunch(layout, command), false),
    name: worker.name,
    count: worker.count ?? processNamed(app.spec, worker.name)?.count ?? 1,
    cpu: worker.cpu ?? cpu,
    memory: worker.memory ?? memory,
    heartbeat,
  }));
  const web = webLaunch(build, layout);
  if (web !== undefined)
    processes.unshift({
      ...prepared(web, hasPrevious),
      name: 'web',
      count,
      cpu,
      memory,
      heartbeat,
    });
  // An app without processes gets an idle group, because a job needs one, and the cron tasks follow this job's
  // versions.
  if (processes.length === 0)
    processes.push({ ...shellLaunch(layout, 'true'), name: IDLE_GROUP, count: 0, cpu, memory, heartbeat });

  // The helper always runs as a program, because it exports no function.
  const withRun = (each: Process): Process => ({
    ...each,
    run: run && (each.module === layout.helper ? 'program' : run),
  });
  const { domains, entry, target, lineage, givenNames } = build;
  const framework = build.framework?.publicPrefix === undefined ? undefined : build.framework.name;
  return {
    format: 1,
    runtime,
    settings,
    domains,
    processes: processes.map(withRun),
    cron: build.commands.cron,
    ...(build.commands.backup !== undefined && { backup: build.commands.backup }),
    entry,
    nodeSetting: build.nodeSetting,
    target,
    framework,
    lineage,
    givenNames,
  };
}

function sharedEnv({ project, volumes }: ProjectBuild, layout: Layout): Strings {
  const local = (path: string): string =>
    posix.relative('local', shipped(layout, join(project.directory, layout.directory, path)));
  const links = Object.entries(volumes.links).map(([path, target]) => [local(path), target]);
  const commands = inTask(shipped(layout, join(project.directory, 'node_modules/.bin')));
  return {
    NODE_ENV: 'production',
    npm_package_name: project.manifest.name,
    npm_package_version: project.manifest.version,
    HOME: volumes.home ?? '${NOMAD_ALLOC_DIR}/data',
    PATH: `${commands}:\${PATH}:/usr/bin:/bin`,
    ...(links.length > 0 && { STEPPE_APP_LINKS: JSON.stringify(Object.fromEntries(links)) }),
  };
}

function webLaunch({ framework, packaged, host, previous }: ProjectBuild, layout: Layout): Launch | undefined {
  const { entry, assets } = packaged;
  if (entry === undefined) return undefined;
  const launch = entry.isSite ? siteLaunch(layout, entry, framework, assets) : nodeLaunch(layout, entry);
  const variables = ['HOST', 'FASTIFY_ADDRESS', ...(entry.isBuiltServer ? (framework?.addressVariables ?? []) : [])];
  const env = {
    ...Object.fromEntries(variables.map((name) => [name, host])),
    ...launch.env,
    PORT: '${NOMAD_PORT_http}',
    STEPPE_LISTEN_ADDRESS: '${NOMAD_ADDR_http}',
    ...(previous.length > 0 && assets !== undefined && { STEPPE_APP_ASSETS: relativeName(layout.root, assets) }),
  };
  return { ...launch, env };
}
