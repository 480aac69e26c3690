import { hostsInTags, isRouteTag, isTraefikTag, type StoredService } from '@steppe/domain/internal';
import { fields, STORED_SERVICE, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

/** Identifies a service in one of the region's namespaces. */
export const serviceKey = ({ namespace, serviceName }: Pick<StoredService, 'namespace' | 'serviceName'>): string =>
  `${namespace}/${serviceName}`;

/** Instances of services, by id. */
export const SERVICE_INSTANCES = defineTable<StoredService>({
  name: 'service_instances',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(STORED_SERVICE, ['namespace', 'serviceName', 'allocId', 'address']),
  indexes: {
    allocation: { values: ({ allocId }) => allocId },
    job: { values: ({ namespace, jobId }) => `${namespace}/${jobId}` },
    service: { values: serviceKey },
    routed: { values: ({ namespace, tags }) => (tags.some(isTraefikTag) ? namespace : undefined) },
    host: { values: taggedHosts },
  },
});

const MAX_INDEXED_HOSTS = 1_000;
const knownHosts = new WeakMap<StoredService, readonly string[]>();

/**
 * The hosts in the tags of a service. The domains of an app are not indexed here, because they are found through its
 * job.
 */
function taggedHosts(row: StoredService): readonly string[] | undefined {
  const { serviceName, jobId, tags } = row;
  if (!tags.some(isTraefikTag)) return undefined;
  const hosts =
    knownHosts.get(row) ??
    hostsInTags(serviceName === jobId ? tags.filter((tag) => !isRouteTag(tag)) : tags).slice(0, MAX_INDEXED_HOSTS);
  knownHosts.set(row, hosts);
  return hosts;
}

const SERVICE_ROW = fields({
  namespace: v.string(),
  serviceName: v.string(),
  instances: v.number(),
});
/** A service with at least one instance. It changes with each of them, so that readers can wait for a single service. */
export interface ServiceRow extends Infer<typeof SERVICE_ROW>, RowIndexes {}

export const SERVICES = defineTable<ServiceRow>({
  name: 'services',
  isBuiltIn: true,
  key: serviceKey,
  codec: checkedJsonCodec(SERVICE_ROW, ['instances']),
  indexes: { name: { values: ({ serviceName }) => serviceName } },
});

const isCreatedOrDeleted = (before: RowIndexes | undefined, after: RowIndexes | undefined): boolean =>
  before?.createIndex !== after?.createIndex;

/** Narrows a watch of {@link SERVICES} to the services that appear or disappear. */
export const SERVICE_EXISTENCE = { table: SERVICES, matters: isCreatedOrDeleted, mattersName: 'existence' } as const;
