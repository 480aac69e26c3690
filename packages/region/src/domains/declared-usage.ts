// Estimates from its specification how much of the ingress's quota a version of a job will use.
import type { Job, TaskGroup } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { isLaunchedOnly, isTraefikTag, servicesOfGroup } from '@steppe/domain/internal';
import {
  appItem,
  combineUsage,
  domainItem,
  instanceItem,
  NO_USAGE,
  UsageCounter,
  type QuotaItem,
  type QuotaUsage,
} from '#ingress';
import { domainsOf } from './app-claims.js';

export interface DeclaredUsage {
  /** The usage with one instance of each service. */
  readonly minimal: QuotaUsage;
  /** The usage with all instances, or with all canaries if that is more. */
  readonly full: QuotaUsage;
}

const cache = new WeakMap<Job, DeclaredUsage>();

/** What a version of a job uses once it runs, as far as that is known before its tags are interpolated. */
export function declaredUsageOf(job: Job): DeclaredUsage {
  const usage = cache.get(job) ?? {
    minimal: usageWith(job, () => 1, 'tags'),
    full: largestUsage([
      usageWith(job, ({ count }) => count ?? 1, 'tags'),
      usageWith(job, ({ update }) => update?.canary ?? 0, 'canaryTags'),
    ]),
  };
  cache.set(job, usage);
  return usage;
}

/** @param countOf - the number of instances to assume for a group */
function usageWith(job: Job, countOf: (group: TaskGroup) => number, list: 'tags' | 'canaryTags'): QuotaUsage {
  const isListedApp = isAppService(job) && (domainsOf(job).length > 0 || appTagsOf(job) !== undefined);
  const items: QuotaItem[] = isListedApp ? [appItem(job.id), ...domainsOf(job).map(domainItem)] : [];
  const groups = job.stop || isLaunchedOnly(job) ? [] : job.taskGroups;
  for (const group of groups.filter((each) => each.count !== 0 && countOf(each) !== 0)) {
    for (const service of servicesOfGroup(group)) {
      const { name, address } = service;
      const isApp = isListedApp && name === job.id;
      // A canary without tags of its own has the usual ones.
      const tags = service[list].length > 0 ? service[list] : service.tags;
      if (!isApp && !tags.some(isTraefikTag)) continue;
      const item = instanceItem({ name, address, tags, ports: countPorts(group), isApp });
      items.push({ ...item, bytes: item.bytes * countOf(group) });
    }
  }
  return new UsageCounter(items).usage;
}

/** The maximum of each amount. */
export const largestUsage = (all: readonly QuotaUsage[]): QuotaUsage =>
  all.reduce((a, b) => combineUsage(a, b, Math.max), NO_USAGE);

/** The tags of an app's own service; `undefined` if it has no such service. */
export const appTagsOf = (app: Job | undefined): readonly string[] | undefined =>
  app?.taskGroups.flatMap(({ services }) => services).find(({ name }) => name === app.id)?.tags;

export const countPorts = ({ networks, tasks }: TaskGroup): number =>
  [...networks, ...tasks.flatMap(({ resources }) => resources?.networks ?? [])].reduce(
    (sum, { dynamicPorts, reservedPorts }) => sum + dynamicPorts.length + reservedPorts.length,
    0,
  );
