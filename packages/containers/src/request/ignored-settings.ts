import { durationMs, type TaskSettings } from '../settings/task-settings.js';

export interface NameContext {
  /** Whether the container joins the network of its group. */
  readonly isOfGroup: boolean;
  /** Whether the group has a `dns` block. */
  readonly hasDns: boolean;
}

/** Warnings about the settings of a task that do not reach the engine. */
export function ignoredSettings(settings: TaskSettings, { isOfGroup, hasDns }: NameContext): readonly string[] {
  const { auth, cpuCfsPeriod, cpuHardLimit, cpusetCpus, hostname, imagePullTimeout } = settings;
  const resolver = {
    dns_servers: settings.dnsServers,
    dns_search_domains: settings.dnsSearchDomains,
    dns_options: settings.dnsOptions,
  };
  const rules: readonly (readonly [isIgnored: boolean, key: string, advice: string])[] = [
    [cpusetCpus !== '', 'cpuset_cpus', 'use resources { cores } instead'],
    [cpuCfsPeriod !== 0 && !cpuHardLimit, 'cpu_cfs_period', 'it needs cpu_hard_limit'],
    [auth.email !== '', 'auth.email', 'registries do not use it'],
    [auth.serverAddress !== '', 'auth.server_address', 'the credentials go to the registry of the image'],
    [
      imagePullTimeout !== '' && durationMs(imagePullTimeout) === undefined,
      'image_pull_timeout',
      'it is not a duration',
    ],
    [hostname !== '' && isOfGroup, 'hostname', 'use network { hostname } of the group instead'],
    ...Object.entries(resolver).map(
      ([key, values]) =>
        [values.length > 0 && (isOfGroup || hasDns), key, 'use network { dns } of the group instead'] as const,
    ),
  ];
  return rules.filter(([isIgnored]) => isIgnored).map(([, key, advice]) => `${key} has no effect; ${advice}`);
}
