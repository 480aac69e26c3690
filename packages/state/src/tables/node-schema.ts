import type { AnyWireSchema } from '@steppe/domain';
import {
  decimal,
  DYNAMIC_VOLUME_WIRE,
  flag,
  list,
  map,
  object,
  optional,
  text,
  textMap,
  wireSchema,
} from '@steppe/domain';
import { fieldsOf, numberList } from '../table/stored-fields.js';

const DRIVER = wireSchema({
  attributes: textMap(''),
  ...fieldsOf(flag, 'detected', 'healthy'),
  healthDescription: text(''),
  updateTimeMs: decimal(''),
});

const INTERFACE = wireSchema({
  ...fieldsOf(text, 'mode', 'device', 'macAddress'),
  speedMbits: decimal(''),
  addresses: list('', wireSchema(fieldsOf(text, 'family', 'alias', 'address', 'reservedPorts'))),
});

const RESOURCES = wireSchema({
  ...fieldsOf(decimal, 'cpuShares', 'totalCores', 'memoryMb', 'diskMb', 'minDynamicPort', 'maxDynamicPort'),
  coreMhz: optional(decimal('')),
  reservableCores: optional(numberList()),
  disabledCores: optional(numberList()),
  networks: list('', wireSchema({ ...fieldsOf(text, 'device', 'ip', 'cidr'), mbits: decimal('') })),
  interfaces: optional(list('', INTERFACE)),
});

const RESERVED = wireSchema({
  ...fieldsOf(decimal, 'cpuShares', 'memoryMb', 'diskMb'),
  cores: optional(numberList()),
  ports: text(''),
});

const { requestedCapabilities } = DYNAMIC_VOLUME_WIRE.fields;
const HOST_VOLUME = wireSchema({
  path: text(''),
  readOnly: flag(''),
  created: object(
    '',
    wireSchema({ ...fieldsOf(text, 'id', 'namespace'), ...(requestedCapabilities && { requestedCapabilities }) }),
  ),
});

const EVENT = wireSchema({
  ...fieldsOf(text, 'message', 'subsystem'),
  details: textMap(''),
  ...fieldsOf(decimal, 'timestampMs', 'createIndex'),
});

const DRAIN = wireSchema({
  ...fieldsOf(decimal, 'deadlineMs', 'startedAtMs'),
  ignoreSystemJobs: flag(''),
  updatedAtMs: optional(decimal('')),
});

const LAST_DRAIN = wireSchema({
  ...fieldsOf(text, 'status', 'accessorId'),
  ...fieldsOf(decimal, 'startedAtMs', 'updatedAtMs'),
  meta: textMap(''),
});

/** The stored form of a `Node`. Fields that earlier releases did not write are optional. */
export const STORED_NODE: AnyWireSchema = wireSchema({
  ...fieldsOf(text, 'id', 'datacenter', 'name', 'nodeClass', 'nodePool', 'httpAddress'),
  ...fieldsOf(text, 'status', 'statusDescription', 'schedulingEligibility', 'computedClass'),
  ...fieldsOf(textMap, 'attributes', 'meta'),
  tlsEnabled: flag(''),
  drivers: map('', DRIVER),
  hostVolumes: optional(map('', HOST_VOLUME)),
  hostNetworks: optional(map('', wireSchema(fieldsOf(text, 'name', 'cidr', 'interface', 'reservedPorts')))),
  maxAllocs: optional(decimal('')),
  gcVolumesOnNodeGc: optional(flag('')),
  prefersIpv6: optional(flag('')),
  resources: object('', RESOURCES),
  reserved: object('', RESERVED),
  statusUpdatedAt: decimal(''),
  drain: object('', DRAIN),
  lastDrain: object('', LAST_DRAIN),
  lastMissedHeartbeatIndex: optional(decimal('')),
  lastAllocUpdateIndex: optional(decimal('')),
  identitySigningKeyId: optional(text('')),
  introducedAs: optional(text('')),
  events: list('', EVENT),
});
