import type { Job, TaskGroup } from '@steppe/api';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { basename } from 'node:path';
import { UsageError } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { withoutRouteTags } from '../ingress/routes.js';
import { isolationOf, resourcesOf } from './deployed-job.js';
import type { PackageSettings } from './package-settings.js';
import type { Package } from './packages.js';

export const MIN_HEALTHY_MS = 5_000;
const NS_PER_MS = 1e6;

/** Flags whose values last until a later deployment changes them. */
export const SETTING_FLAGS = {
  count: { kind: 'int', usage: 'number of instances; initially 1' },
  cpu: { kind: 'int', usage: 'CPU of an instance in MHz; initially 100' },
  memory: { kind: 'int', usage: 'memory of an instance in MiB; initially 256' },
  port: { kind: 'int', usage: 'static port; initially 0, which gives each instance a free one' },
  tag: { kind: 'strings', usage: 'tag of the service, as for Traefik; an empty one removes all' },
  'check-path': { kind: 'string', usage: 'path for an HTTP health check; initially empty, for a TCP check' },
  'healthy-deadline': { kind: 'string', usage: 'time for a new instance to become healthy; initially 1m' },
  heartbeat: { kind: 'string', usage: 'time for which the app may block its event loop; initially 10s' },
  canary: { kind: 'bool', usage: 'start a new instance before an old one stops; initially true without -port' },
  isolation: { kind: 'string', usage: 'sandbox, or process to run without isolation; initially sandbox' },
  run: {
    kind: 'string',
    usage:
      'program, function to call the default export, or empty to let the node decide; initially program for most apps',
  },
} as const satisfies FlagTable;

export interface Settings {
  readonly count: number;
  readonly cpu: number;
  readonly memory: number;
  readonly port: number;
  readonly tags: readonly string[];
  readonly checkPath: string;
  readonly healthyDeadlineMs: number;
  readonly heartbeat: string;
  readonly hasCanary: boolean;
  /** `undefined` leaves the choice to the nodes' abilities. */
  readonly isolation: string | undefined;
  /** `undefined` lets the node decide. Nodes of 0.3.0 refuse the setting. */
  readonly run: string | undefined;
}

type Flags = FlagValues<typeof SETTING_FLAGS>;

/** Fills in the flags that were not given from `package.json`. */
export function withPackageSettings(flags: Flags, settings: PackageSettings): Flags {
  const { count, cpu, memory, port, heartbeat, canary, isolation, run } = settings;
  const renamed = {
    tag: settings.tags,
    'check-path': settings.checkPath,
    'healthy-deadline': settings.healthyDeadline,
  };
  const all = [{ count, cpu, memory, port, heartbeat, canary, isolation, run, ...renamed }, flags];
  return Object.fromEntries(all.flatMap((each) => Object.entries(each).filter(([, value]) => value !== undefined)));
}

export const groupNamed = (job: Job | undefined, name: string): TaskGroup | undefined =>
  job?.TaskGroups?.find(({ Name }) => Name === name);

/** @throws UsageError */
export function checkSettings(flags: Flags): void {
  const { port = 0, isolation = 'sandbox', 'check-path': path = '' } = flags;
  for (const [name, least] of [
    ['count', 1],
    ['cpu', 1],
    ['memory', 64],
  ] as const) {
    if ((flags[name] ?? least) < least) throw new UsageError(`-${name} must be at least ${least}, got ${flags[name]}`);
  }
  if (port < 0 || port > 65_535) throw new UsageError(`-port must be between 0 and 65535, got ${port}`);
  if (path !== '' && !path.startsWith('/')) throw new UsageError(`-check-path must start with /, got ${path}`);
  if (!['sandbox', 'process'].includes(isolation))
    throw new UsageError(`-isolation must be sandbox or process, got ${isolation}`);
  if (!['', 'program', 'function'].includes(flags.run ?? ''))
    throw new UsageError(`-run must be program, function or empty, got ${flags.run}`);
  if (positiveDuration('-heartbeat', flags.heartbeat ?? '1s') < 1_000 * NS_PER_MS)
    throw new UsageError('-heartbeat must be at least 1s');
  if (settingsOf(flags, undefined).healthyDeadlineMs <= MIN_HEALTHY_MS)
    throw new UsageError(`-healthy-deadline must be longer than ${MIN_HEALTHY_MS / 1_000}s`);
}

/** Takes each setting from its flag, or else from the registered job. */
export function settingsOf(flags: Flags, current: Job | undefined): Settings {
  const group = current?.TaskGroups?.[0];
  const web = groupNamed(current, 'web');
  const task = group?.Tasks?.[0];
  const oldHeartbeat = task?.Config?.['heartbeat'];
  // The helper is always a program, so the first task may not have the app's setting.
  const oldRun = ['function', 'program'].find((run) =>
    current?.TaskGroups?.some(({ Tasks }) => Tasks?.[0]?.Config?.['run'] === run),
  );
  const oldPort = group?.Networks?.[0]?.ReservedPorts?.[0]?.Value ?? 0;
  const { port = oldPort, 'healthy-deadline': deadline } = flags;
  const deadlineNs =
    deadline === undefined ? group?.Update?.HealthyDeadline : positiveDuration('-healthy-deadline', deadline);
  // A canary cannot share a node with the instance that has its static port.
  const hadCanary = web === undefined || port !== oldPort ? port === 0 : web.Update?.Canary !== 0;
  return {
    count: flags.count ?? web?.Count ?? 1,
    cpu: flags.cpu ?? resourcesOf(current).cpu,
    memory: flags.memory ?? resourcesOf(current).memory,
    port,
    tags: flags.tag?.filter((tag) => tag !== '') ?? withoutRouteTags(group?.Services?.[0]?.Tags ?? []),
    checkPath: flags['check-path'] ?? group?.Services?.[0]?.Checks?.[0]?.Path ?? '',
    healthyDeadlineMs: deadlineNs === undefined ? 60_000 : deadlineNs / NS_PER_MS,
    heartbeat: flags.heartbeat ?? (typeof oldHeartbeat === 'string' ? oldHeartbeat : '10s'),
    hasCanary: flags.canary ?? hadCanary,
    isolation: flags.isolation ?? (isolationOf(current) === 'process' ? 'process' : undefined),
    run: (flags.run ?? oldRun) || undefined,
  };
}

/** The name of the job and its service, which must be a DNS label. `@acme/shop` becomes `acme-shop`. */
export function serviceName({ directory, manifest }: Package, given: string | undefined): string {
  const words = (manifest.name || basename(directory)).toLowerCase().match(/[a-z\d]+/g) ?? [];
  return given ?? words.join('-');
}

/** @throws UsageError */
export function requireName(name: string): string {
  if (/^[a-z\d][a-z\d-]{0,62}$/i.test(name) && !name.endsWith('-')) return name;
  throw new UsageError(`${goQuote(name)} cannot name a service: give -name up to 63 letters, digits and inner hyphens`);
}
