import {
  CONSUL_SERVICE_WIRE,
  isHealthyService,
  SERVICE_REGISTRATION_WIRE,
  serviceHealth,
  withoutSpared,
  type StoredService,
} from '@steppe/domain/internal';
import { eachInSteps, filterInSteps, type Steps } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';
import { NODES, SERVICE_INSTANCES, serviceKey, SERVICES } from '@steppe/state/internal';
import { arrayField } from '../shared/json-steps.js';
import { rowsWhere, shownAs, type Listing } from '../shared/listing.js';

type ServiceName = Pick<StoredService, 'namespace' | 'serviceName'>;

const isLive = ({ isDeleted }: StoredService): boolean => !isDeleted;

/** What a request may see, and asks for. */
interface Selection {
  readonly isVisible: (namespace: string) => boolean;
  readonly onlyHealthy: boolean;
}

const healthOf = (reader: StateReader, row: StoredService): string => serviceHealth(row, reader.get(NODES, row.nodeId));

function* instancesOf(
  reader: StateReader,
  service: ServiceName,
  onlyHealthy: boolean,
): Steps<readonly StoredService[]> {
  const rows = yield* filterInSteps(
    reader.find(SERVICE_INSTANCES, 'service', serviceKey(service)),
    (row) => isLive(row) && (!onlyHealthy || isHealthyService(healthOf(reader, row))),
  );
  return onlyHealthy ? withoutSpared(rows) : rows;
}

/** The services of each visible namespace, with the tags of their instances. */
export function* serviceList(
  reader: StateReader,
  { isVisible, onlyHealthy, withTags }: Selection & { readonly withTags: boolean },
): Steps<Listing> {
  const namespaces = new Map<string, object[]>();
  for (const service of yield* filterInSteps(reader.range(SERVICES), ({ namespace }) => isVisible(namespace))) {
    const instances = withTags || onlyHealthy ? yield* instancesOf(reader, service, onlyHealthy) : [];
    if (onlyHealthy && instances.length === 0) continue;
    const tags = new Set<string>();
    yield* eachInSteps(withTags ? instances : [], (instance) => {
      for (const tag of instance.tags) tags.add(tag);
    });
    const services = namespaces.get(service.namespace) ?? [];
    services.push({ ServiceName: service.serviceName, Tags: [...tags] });
    namespaces.set(service.namespace, services);
    yield;
  }
  return yield* shownAs({ rows: [...namespaces] }, ([Namespace, services]) => ({
    Namespace,
    Services: arrayField(services, (service) => service),
  }));
}

/** Instances of a service in one namespace, or in all visible ones with `*`. */
export function* instancesNamed(
  reader: StateReader,
  { namespace, serviceName }: ServiceName,
  { isVisible, onlyHealthy }: Selection,
): Steps<readonly StoredService[]> {
  const services =
    namespace === '*'
      ? yield* filterInSteps(reader.range(SERVICES), (row) => row.serviceName === serviceName)
      : [{ namespace, serviceName }];
  let instances: readonly StoredService[] = [];
  for (const service of services) {
    if (isVisible(service.namespace)) instances = instances.concat(yield* instancesOf(reader, service, onlyHealthy));
  }
  return instances;
}

/** The instances of a job's services. */
export const servicesOfJob = (
  reader: StateReader,
  job: { readonly namespace: string; readonly id: string },
): Steps<Listing> =>
  shownAs(rowsWhere(reader.find(SERVICE_INSTANCES, 'job', `${job.namespace}/${job.id}`), isLive), encodeInstance);

export const encodeInstance = (row: StoredService) => ({
  ...SERVICE_REGISTRATION_WIRE.encode(row),
  ...(row.consul === undefined ? {} : CONSUL_SERVICE_WIRE.encode(row.consul)),
});

export const encodeWithHealth = (reader: StateReader) => (row: StoredService) => ({
  ...encodeInstance(row),
  Health: healthOf(reader, row),
});
