import type { Job, Service } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { NODES } from '@steppe/state';

/** Settings of a service that Steppe's own registry does not have. */
const ONLY_IN_CONSUL: readonly (readonly [key: string, isIn: (service: Service) => boolean])[] = [
  ['tagged_addresses', ({ taggedAddresses }) => Object.keys(taggedAddresses).length > 0],
  ['weights', ({ weights }) => weights !== undefined],
  ['enable_tag_override', ({ enableTagOverride }) => enableTagOverride],
  ['kind', ({ kind }) => kind !== ''],
];

/** Consul is the default service provider, so a job gets a warning, not an error, if no node has Consul. */
export function consulWarnings(reader: StateReader, { taskGroups }: Job): readonly string[] {
  const services = taskGroups
    .flatMap((group) => [...group.services, ...group.tasks.flatMap((task) => task.services)])
    .filter(({ provider }) => provider === 'consul');
  if (services.length === 0) return [];
  const [withConsul] = reader.find(NODES, 'consul', 'true');
  if (withConsul !== undefined) return [];
  const ignored = ONLY_IN_CONSUL.filter(([, isIn]) => services.some(isIn)).map(([key]) => key);
  return [
    'no Consul is configured: services of this job are registered with Steppe itself',
    ...(ignored.length === 0 ? [] : [`without Consul, these settings of services are ignored: ${ignored.join(', ')}`]),
  ];
}
