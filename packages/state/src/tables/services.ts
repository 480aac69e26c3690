import type { StoredService } from '@steppe/domain';
import {
  CONSUL_SERVICE_WIRE,
  decimal,
  flag,
  object,
  optional,
  SERVICE_REGISTRATION_WIRE,
  text,
  wireSchema,
} from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import type { RowIndexes } from '../table/table.js';
import { defineTable } from '../table/table.js';

/** Identifies a service in one of the region's namespaces. */
export const serviceKey = ({ namespace, serviceName }: Pick<StoredService, 'namespace' | 'serviceName'>): string =>
  `${namespace}/${serviceName}`;

/** Instances of services, by id. */
export const SERVICE_INSTANCES = defineTable<StoredService>({
  name: 'service_instances',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(
    wireSchema({
      ...SERVICE_REGISTRATION_WIRE.fields,
      consul: object('', CONSUL_SERVICE_WIRE),
      health: optional(text('')),
      isDeleted: flag(''),
    }),
    ['namespace', 'serviceName', 'allocId', 'address'],
  ),
  indexes: {
    allocation: { values: ({ allocId }) => allocId },
    job: { values: ({ namespace, jobId }) => `${namespace}/${jobId}` },
    service: { values: serviceKey },
  },
});

/** A service with at least one instance. It changes with each of them, so that readers can wait for a single service. */
export interface ServiceRow extends RowIndexes {
  readonly namespace: string;
  readonly serviceName: string;
  readonly instances: number;
}

export const SERVICES = defineTable<ServiceRow>({
  name: 'services',
  isBuiltIn: true,
  key: serviceKey,
  codec: checkedJsonCodec(wireSchema({ ...fieldsOf(text, 'namespace', 'serviceName'), instances: decimal('') }), [
    'instances',
  ]),
  indexes: { name: { values: ({ serviceName }) => serviceName } },
});

const isCreatedOrDeleted = (before: RowIndexes | undefined, after: RowIndexes | undefined): boolean =>
  before?.createIndex !== after?.createIndex;

/** Narrows a watch of {@link SERVICES} to the services that appear or disappear. */
export const SERVICE_EXISTENCE = { table: SERVICES, matters: isCreatedOrDeleted, mattersName: 'existence' } as const;
