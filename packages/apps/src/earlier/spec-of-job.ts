import type { Job, TaskGroup } from '@steppe/api';
import { APP_META, splitStored } from '@steppe/domain/apps/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { domainsInTags } from '@steppe/domain/internal';
import { isSticky, withoutRouteTags } from '#ingress';
import { CRON_TASKS } from '../project/package-settings.js';
import type { AppSpec, Process } from '../record/app-spec.js';
import { taskOf } from '../record/deployed-job.js';
import { rightsOf } from '../record/job-rights.js';
import { STOP_TIMEOUT_MS } from '../record/settings.js';

const SHARED_ENV = /^(?:NODE_ENV|HOME|PATH|STEPPE_APP_LINKS|npm_package_\w+)$/;
const NS_PER_MS = 1e6;

/** Recovers a release that has no recorded specification: 0.3.0 or 0.4.0 has deployed it, or somebody has edited its job. */
export function specOfJob(job: Job): AppSpec {
  const meta = job.Meta ?? {};
  const task = taskOf(job);
  const groups = job.TaskGroups ?? [];
  const processes = groups.map(processOf);
  const web = groups.find(({ Name }) => Name === 'web');
  const tags = web?.Services?.[0]?.Tags ?? [];
  const [kernel, arch, libc, abi] = ['kernel.name', 'cpu.arch', 'driver.node.libc', 'driver.node.modules'].map(
    (name) => job.Constraints?.find(({ LTarget }) => LTarget === `\${attr.${name}}`)?.RTarget,
  );
  const [cpu = processes[0]?.cpu ?? 100, memory = processes[0]?.memory ?? 256] =
    /^(\d{1,9}) (\d{1,9})$/
      .exec(meta[APP_META.resources] ?? '')
      ?.slice(1)
      .map(Number) ?? [];
  return {
    format: 1,
    runtime: {
      ...rightsOf(job),
      platform: kernel === undefined || arch === undefined ? undefined : `${kernel}/${arch}`,
      libc,
      abi,
      workDir: meta[APP_META.directory] ?? processes[0]?.workDir ?? '',
      env: Object.fromEntries(
        Object.entries(splitStored(task?.Env).defaults).filter(([name]) => SHARED_ENV.test(name)),
      ),
      stopTimeoutMs: (task?.KillTimeout ?? 0) / NS_PER_MS || STOP_TIMEOUT_MS,
      cpu,
      memory,
    },
    settings: {
      port: web?.Networks?.[0]?.ReservedPorts?.[0]?.Value ?? 0,
      tags: withoutRouteTags(tags),
      checkPath: web?.Services?.[0]?.Checks?.[0]?.Path ?? '',
      healthyDeadlineMs: (groups[0]?.Update?.HealthyDeadline ?? 0) / NS_PER_MS || 60_000,
      heartbeat: processes[0]?.heartbeat ?? '10s',
      hasCanary: web?.Update?.Canary !== 0,
      workersWait: groups.some(({ Meta }) => Meta?.[APP_META.updateAfter] !== undefined),
      ...(isSticky(tags) && { sticky: true }),
      // The helper is always a program, so the first task may not have the app's setting.
      run: ['function', 'program'].find((run) => processes.some((each) => each.run === run)),
    },
    domains: domainsInTags(tags),
    processes,
    cron: tryDecodeJson(CRON_TASKS, meta[APP_META.cron] ?? '{}') ?? {},
    entry: meta[APP_META.entry],
    nodeSetting: meta[APP_META.node],
    target: meta[APP_META.target],
    framework: meta[APP_META.framework],
  };
}

function processOf({ Name, Count, Tasks }: TaskGroup): Process {
  const { Config, Env, Resources } = Tasks?.[0] ?? {};
  const text = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
  return {
    name: Name,
    count: Count ?? 1,
    module: text(Config?.['module']) ?? '',
    args: [Config?.['args'] ?? []].flat().map(String),
    env: splitStored(Env).defaults,
    workDir: text(Config?.['work_dir']) ?? '',
    heartbeat: text(Config?.['heartbeat']) ?? '10s',
    run: text(Config?.['run']),
    cpu: Resources?.CPU ?? 100,
    memory: Resources?.MemoryMB ?? 256,
  };
}
