import type { StoredService } from '@steppe/domain';
import { CONSUL_SERVICE_WIRE, SERVICE_REGISTRATION_WIRE } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { SERVICE_INSTANCES, serviceKey, SERVICES } from '@steppe/state';

type ServiceName = Pick<StoredService, 'namespace' | 'serviceName'>;

export const instancesOf = (reader: StateReader, service: ServiceName): readonly StoredService[] =>
  [...reader.find(SERVICE_INSTANCES, 'service', serviceKey(service))].filter(({ isDeleted }) => !isDeleted);

/** Instances of a service in one namespace, or in all with `*`. */
export const instancesNamed = (
  reader: StateReader,
  { namespace, serviceName }: ServiceName,
): readonly StoredService[] =>
  namespace === '*'
    ? [...reader.range(SERVICES, {})]
        .filter((row) => row.serviceName === serviceName)
        .flatMap((row) => instancesOf(reader, row))
    : instancesOf(reader, { namespace, serviceName });

/** The instances of a job's services. */
export const encodeServicesOfJob = (reader: StateReader, job: { readonly namespace: string; readonly id: string }) =>
  [...reader.find(SERVICE_INSTANCES, 'job', `${job.namespace}/${job.id}`)]
    .filter(({ isDeleted }) => !isDeleted)
    .map(encodeInstance);

export const encodeInstance = (row: StoredService) => ({
  ...SERVICE_REGISTRATION_WIRE.encode(row),
  ...(row.consul === undefined ? {} : CONSUL_SERVICE_WIRE.encode(row.consul)),
});
