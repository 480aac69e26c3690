import { HOST_VOLUMES, SERVICE_INSTANCES, SERVICES } from '@steppe/state';
import { joinHostPort } from '@steppe/values/internal';
import { Scan } from './scan.js';
import type { SearchContext } from './search-context.js';
import type { SearchScope } from './search-scope.js';

const READ_VOLUME = 'host-volume-read';

const coversVolumesOf = (namespace: string, scope: SearchScope): boolean =>
  scope.namespace === '*' ? scope.acl.allowNamespaceOperation(namespace, READ_VOLUME) : namespace === scope.namespace;

/** Contexts that a request must name. `all` omits them, because clients may fail on kinds that they do not know. */
export const EXTRA_CONTEXTS = {
  services: {
    name: 'services',
    table: SERVICES,
    isOpen: ({ hasJobs }) => hasJobs,
    ids: (reader, prefix, scope) =>
      Scan.of(reader.range(SERVICES), ({ namespace, serviceName }) =>
        serviceName.startsWith(prefix) && scope.isWithin(namespace) ? serviceName : undefined,
      ),
    names: (reader, scope) =>
      Scan.of(reader.range(SERVICES), ({ namespace, serviceName }) =>
        scope.isWithin(namespace) ? [{ kind: 'services', id: serviceName, scope: [namespace] }] : undefined,
      ),
  },
  /** Its ids have the form `address:port/namespace/service`. */
  serviceAddresses: {
    name: 'service_addresses',
    table: SERVICE_INSTANCES,
    isOpen: ({ hasJobs }) => hasJobs,
    ids: (reader, prefix, scope) =>
      Scan.of(reader.range(SERVICE_INSTANCES), ({ address, port, namespace, serviceName, isDeleted }) => {
        const id = `${joinHostPort(address, port)}/${namespace}/${serviceName}`;
        const isMatch = id.startsWith(prefix) || address.startsWith(prefix);
        return isMatch && !isDeleted && scope.isWithin(namespace) ? id : undefined;
      }),
  },
  hostVolumes: {
    name: 'host_volumes',
    table: HOST_VOLUMES,
    isOpen: ({ acl, namespace }) => acl.allowNamespaceOperation(namespace, READ_VOLUME),
    ids: (reader, prefix, scope) =>
      Scan.of(reader.range(HOST_VOLUMES), ({ id, namespace }) =>
        id.startsWith(prefix.toLowerCase()) && coversVolumesOf(namespace, scope) ? id : undefined,
      ),
    names: (reader, scope) =>
      Scan.of(reader.range(HOST_VOLUMES), ({ id, name, namespace }) =>
        coversVolumesOf(namespace, scope) ? [{ kind: 'host_volumes', id: name, scope: [namespace, id] }] : undefined,
      ),
  },
} satisfies Readonly<Record<string, SearchContext>>;
