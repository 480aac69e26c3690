import { CSI_VOLUMES, csiVolumeKey, HOST_VOLUMES, NODES, SERVICE_INSTANCES, SERVICES } from '@steppe/state/internal';
import { joinHostPort } from '@steppe/values/internal';
import { csiPlugins } from '../csi/plugins.js';
import { Scan } from './scan.js';
import type { SearchContext } from './search-context.js';
import type { SearchScope } from './search-scope.js';

const READ_VOLUME = 'host-volume-read';
const LIST_CSI_VOLUMES = ['csi-list-volume', 'csi-read-volume', 'csi-mount-volume', 'list-jobs', 'read-job'];

const coversVolumesOf = (namespace: string, scope: SearchScope): boolean =>
  scope.namespace === '*' ? scope.acl.allowNamespaceOperation(namespace, READ_VOLUME) : namespace === scope.namespace;

const mayListCsiVolumes = ({ acl }: SearchScope, namespace: string): boolean =>
  acl.allowNamespaceOperationAnyOf(namespace, LIST_CSI_VOLUMES);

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
  csiVolumes: {
    name: 'volumes',
    table: CSI_VOLUMES,
    isOpen: (scope) => mayListCsiVolumes(scope, scope.namespace),
    ids: (reader, prefix, scope) =>
      Scan.of(
        reader.range(CSI_VOLUMES, scope.namespace === '*' ? {} : { prefix: csiVolumeKey(scope.namespace, prefix) }),
        ({ id, namespace }) => (id.startsWith(prefix) && mayListCsiVolumes(scope, namespace) ? id : undefined),
      ),
  },
  csiPlugins: {
    name: 'plugins',
    table: NODES,
    isOpen: ({ acl }) => acl.allowPluginList(),
    ids: (reader, prefix) => csiPlugins(reader, prefix).map(({ id }) => id),
    names: (reader) => csiPlugins(reader, '').map(({ id }) => [{ kind: 'plugins', id, scope: [] }]),
  },
} satisfies Readonly<Record<string, SearchContext>>;
