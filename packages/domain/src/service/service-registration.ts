import { integer, text, textList, textMap, wireSchema, type WireField, type WireOf } from '../wire/wire-schema.js';

/** Written as `[]` if there are none, where other lists are `null`. */
const TAGS: WireField<readonly string[]> = {
  ...textList('Tags'),
  encode: (tags) => [...tags],
  write: (tags) => JSON.stringify(tags),
};

/** One instance of a service in the registry of the region, as the HTTP API shows it. */
export const SERVICE_REGISTRATION_WIRE = wireSchema('ServiceRegistration', {
  id: text('ID'),
  serviceName: text('ServiceName'),
  namespace: text('Namespace'),
  nodeId: text('NodeID'),
  datacenter: text('Datacenter'),
  jobId: text('JobID'),
  allocId: text('AllocID'),
  tags: TAGS,
  address: text('Address'),
  port: integer('Port'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});
export type ServiceRegistration = WireOf<typeof SERVICE_REGISTRATION_WIRE>;

/** The additional fields of instances with the provider `consul`. */
export const CONSUL_SERVICE_WIRE = wireSchema('ConsulService', {
  meta: textMap('Meta'),
  /** `passing`, `warning` or `critical`; empty before the first result, and without checks. */
  status: text('Status'),
});
export type ConsulServiceParts = WireOf<typeof CONSUL_SERVICE_WIRE>;
