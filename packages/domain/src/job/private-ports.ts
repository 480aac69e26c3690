import { isAppService } from '../apps/app-marks.js';
import { enablesTraefik, isRouteTag, servicesOfGroup } from './ingress.js';
import type { Job } from './job.js';
import type { TaskGroup } from './task-group.js';

/** The meta key of a group or a job with the labels of the ports that admit only the region's machines. */
export const PRIVATE_PORTS_META = 'steppe_private_ports';
/** `true` on a node that enforces private ports. Otherwise the reason. */
export const PRIVATE_PORTS_ATTRIBUTE = 'nomad.private_ports';
/** The type of the task event that says whether they are enforced. If not, it has the detail `problem`. */
export const PRIVATE_PORTS_EVENT = 'Private Ports';

type Strings = Readonly<Record<string, string>>;

const keyOf = (job: Job, group: TaskGroup): string | undefined =>
  group.meta[PRIVATE_PORTS_META] ?? job.meta[PRIVATE_PORTS_META];

/** The labels that the meta key lists. The key of the group replaces that of the job. */
export const listedLabels = (job: Job, group: TaskGroup): readonly string[] =>
  (keyOf(job, group) ?? '').split(',').flatMap((label) => label.trim() || []);

/**
 * The labels of a group's private ports. Without the meta key, they are those behind the ingress: that of an app with a domain,
 * and the dynamic ones that the ingress routes to. Any other static port is there to be called directly.
 * @param isServed - whether the ingress serves the namespace of the job
 */
export function privateLabels(job: Job, group: TaskGroup, isServed: boolean): readonly string[] {
  if (keyOf(job, group) !== undefined) return listedLabels(job, group);
  const isDynamic = (label: string): boolean =>
    [group, ...group.tasks.map(({ resources }) => resources)].some((owner) =>
      owner?.networks.some(({ dynamicPorts }) => dynamicPorts.some((port) => port.label === label)),
    );
  return servicesOfGroup(group).flatMap(({ provider, portLabel, tags, canaryTags }) => {
    const isRouted = provider === 'nomad' && (isAppService(job) || enablesTraefik([...tags, ...canaryTags]));
    return tags.some(isRouteTag) || (isServed && isRouted && isDynamic(portLabel)) ? portLabel : [];
  });
}

/** What the ports of a group are for, by their labels, in the JSON of the API. */
export interface PortRoles {
  /** The job that has launched the group's job, or else that job itself. */
  readonly OwnerID: string;
  readonly Private: readonly string[];
  /** The ports that services tell other nodes about. */
  readonly Services: readonly string[];
}

/** @param isServed - whether the ingress serves the namespace of the job */
export function portRolesOf(job: Job, groupName: string, isServed: boolean): PortRoles {
  const group = job.taskGroups.find(({ name }) => name === groupName);
  const services = group === undefined ? [] : servicesOfGroup(group);
  const allocated = new Set(
    [group, ...(group?.tasks ?? []).map(({ resources }) => resources)]
      .flatMap((owner) => owner?.networks ?? [])
      .flatMap(({ dynamicPorts, reservedPorts }) => [...dynamicPorts, ...reservedPorts].map(({ label }) => label)),
  );
  // The meta key can list any text.
  const existing = (labels: readonly string[]): readonly string[] =>
    [...new Set(labels)].filter((each) => allocated.has(each));
  return {
    OwnerID: job.parentId || job.id,
    Private: existing(group === undefined ? [] : privateLabels(job, group, isServed)),
    Services: existing(services.map(({ portLabel }) => portLabel)),
  };
}

/** Why the private ports on a node with these attributes are open to everybody; `undefined` if they are not. */
export function privatePortsProblem(attributes: Strings | null | undefined): string | undefined {
  const value = attributes?.[PRIVATE_PORTS_ATTRIBUTE] ?? 'its agent lacks the fingerprinter steppe.private_ports';
  return value === 'true' ? undefined : value;
}
