import type { Allocation, Job, ReportedService } from '@steppe/domain';

/** Prefix of the service IDs that nodes generate; the allocation ID follows. */
const ID_PREFIX = '_nomad-task-';
const MAX_SERVICE_BYTES = 256 * 1_024;

/**
 * Selects the reported services that an allocation may register: one for each service that its group declares. Otherwise
 * a node could receive the traffic of any service in the namespace.
 */
export function permittedServices(
  { id: allocId, taskGroup }: Pick<Allocation, 'id' | 'taskGroup'>,
  job: Job | undefined,
  reported: readonly ReportedService[],
): readonly ReportedService[] {
  const group = job?.taskGroups.find(({ name }) => name === taskGroup);
  const declared = group === undefined ? [] : [group, ...group.tasks].flatMap(({ services }) => services);
  const names = declared.map(({ name }) => name);
  const literal = new Set(names);
  const patterns = [...literal].filter((name) => name.includes('${')).map(literalAffixes);
  const isDeclared = (name: string): boolean =>
    literal.has(name) || patterns.some(([start, end]) => name.startsWith(start) && name.endsWith(end));
  // Taking the ID of another allocation's service would block that service's registration.
  const isOwn = (id: string): boolean => !id.startsWith(ID_PREFIX) || id.startsWith(`${ID_PREFIX}${allocId}-`);
  return reported
    .filter((service) => isOwn(service.id) && isDeclared(service.serviceName))
    .slice(0, names.length)
    .filter((service) => Buffer.byteLength(JSON.stringify(service)) <= MAX_SERVICE_BYTES);
}

/** The literal prefix and suffix around the interpolations, whose values only the node knows. */
const literalAffixes = (name: string): readonly [start: string, end: string] => [
  name.slice(0, name.indexOf('${')),
  name.slice(name.lastIndexOf('}') + 1),
];
