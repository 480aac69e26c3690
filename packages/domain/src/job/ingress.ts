import { hasAppMark } from '../apps/app-marks.js';
import type { Job } from './job.js';
import type { Service } from './service.js';
import type { TaskGroup } from './task-group.js';

/** Whether `steppe deploy` has written the tag of a service, to route the domains of an app. */
export const isRouteTag = (tag: string): boolean =>
  /^traefik\.http\.(?:routers|middlewares|services)\.steppe_/.test(tag);

export const isTraefikTag = (tag: string): boolean => tag.startsWith('traefik.');

export const enablesTraefik = (tags: readonly string[]): boolean =>
  tags.some((tag) => /^traefik\.enable *= *true *$/i.test(tag));

/** The host names in the rules among Traefik's tags. */
export function hostsInTags(tags: readonly string[]): readonly string[] {
  const matches = tags
    .filter(isTraefikTag)
    .flatMap((tag) => [...tag.matchAll(/Host(?:SNI)?\([`"]([a-z\d.-]{1,253})[`"]\)/gi)]);
  const hosts = matches.map(([, host = '']) => host.toLowerCase().replace(/\.$/, ''));
  // Traefik ignores a final dot, so a name with two would be a second spelling of another's domain.
  return [...new Set(hosts)].filter((host) => !host.split('.').includes(''));
}

export const domainsInTags = (tags: readonly string[]): readonly string[] => hostsInTags(tags.filter(isRouteTag));

export const servicesOfGroup = (group: TaskGroup): readonly Service[] =>
  [group, ...group.tasks].flatMap(({ services }) => services);

export const tagsOfJob = ({ taskGroups }: Job): readonly string[] =>
  taskGroups.flatMap(servicesOfGroup).flatMap(({ tags }) => tags);

const knownDomains = new WeakMap<Job['taskGroups'], readonly string[]>();

export function domainsOfJob(job: Job): readonly string[] {
  let domains = knownDomains.get(job.taskGroups);
  if (domains === undefined) knownDomains.set(job.taskGroups, (domains = domainsInTags(tagsOfJob(job))));
  return domains;
}

/** Whether the ingress may route to one of these services of a job. */
export const hasRoutedService = (job: Job, services: readonly Service[]): boolean =>
  services.some(
    ({ name, tags, canaryTags }) => (hasAppMark(job) && name === job.id) || [...tags, ...canaryTags].some(isTraefikTag),
  );

/** Whether a job may be an app, or has tags for Traefik. The mark is enough, because this defines an index, whose readers narrow it. */
export const isRoutedJob = (job: Job): boolean =>
  hasAppMark(job) ||
  job.taskGroups.flatMap(servicesOfGroup).some(({ tags, canaryTags }) => [...tags, ...canaryTags].some(isTraefikTag));
