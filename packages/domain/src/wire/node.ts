import { msToNanoseconds } from '@steppe/values';
import { drainDeadlineMs } from '../node/drain-deadline.js';
import { DRAIN_STATUSES, NODE_STATUSES, SCHEDULING_ELIGIBILITIES } from '../node/node-status.js';
import type { DrainRecord, DrainStrategy, DriverInfo, HostNetwork, HostVolume, Node, NodeEvent } from '../node/node.js';
import { LEGACY_RESOURCES, NODE_RESOURCES, RESERVED_RESOURCES } from './node-resources.js';
import { GO_ZERO_TIME_MS } from './timestamp.js';
import type { WireView } from './wire-view.js';
import {
  absent,
  arrayOf,
  BOOLEAN,
  enumOf,
  field,
  fieldsOf,
  INTEGER,
  mapValues,
  nullable,
  objectView,
  plain,
  recordOf,
  STRING,
  STRING_MAP,
  TIME,
} from './wire-view.js';

const NANOSECONDS = plain<number>({ type: 'integer', format: 'int64', description: 'Nanoseconds.' });
const UNIX_SECONDS = plain<number>({ type: 'integer', description: 'Unix time in seconds.' });
const CSI_PLUGINS = plain<Record<string, unknown>>({ type: 'object', additionalProperties: {} });

const unlessEmpty = <T extends object>(map: T): T | undefined => (Object.keys(map).length === 0 ? undefined : map);

const DRIVER = objectView<DriverInfo>('DriverInfo')({
  Attributes: field(STRING_MAP, (driver) => driver.attributes),
  Detected: field(BOOLEAN, (driver) => driver.detected),
  HealthDescription: field(STRING, (driver) => driver.healthDescription),
  Healthy: field(BOOLEAN, (driver) => driver.healthy),
  UpdateTime: field(TIME, (driver) => driver.updateTimeMs),
});

const EVENT = objectView<NodeEvent>('NodeEvent')({
  CreateIndex: field(INTEGER, (event) => event.createIndex),
  Details: field(nullable(STRING_MAP), (event) => unlessEmpty(event.details)),
  Message: field(STRING, (event) => event.message),
  Subsystem: field(STRING, (event) => event.subsystem),
  Timestamp: field(TIME, (event) => event.timestampMs),
});

const HOST_VOLUME = objectView<readonly [name: string, volume: HostVolume]>('ClientHostVolume')({
  ID: field(STRING, ([, volume]) => volume.created?.id ?? ''),
  Name: field(STRING, ([name]) => name),
  Path: field(STRING, ([, volume]) => volume.path),
  ReadOnly: field(BOOLEAN, ([, volume]) => volume.readOnly),
});

/** Each volume repeats its key as its name. Nullable, because Nomad sends `null` for a node without volumes. */
const HOST_VOLUMES: WireView<Node, Record<string, ReturnType<typeof HOST_VOLUME.encode>>> = {
  schema: nullable(recordOf(HOST_VOLUME)).schema,
  encode: ({ hostVolumes = {} }) => mapValues(hostVolumes, (volume, name) => HOST_VOLUME.encode([name, volume])),
};

const HOST_NETWORK = objectView<HostNetwork>()({
  CIDR: field(STRING, (network) => network.cidr),
  Interface: field(STRING, (network) => network.interface),
  Name: field(STRING, (network) => network.name),
  ReservedPorts: field(STRING, (network) => network.reservedPorts),
});

const DRAIN_STRATEGY = objectView<DrainStrategy>('DrainStrategy')({
  Deadline: field(NANOSECONDS, ({ deadlineMs }) => (deadlineMs < 0 ? -1 : Number(msToNanoseconds(deadlineMs)))),
  ForceDeadline: field(TIME, (drain) => drainDeadlineMs(drain) ?? GO_ZERO_TIME_MS),
  IgnoreSystemJobs: field(BOOLEAN, (drain) => drain.ignoreSystemJobs),
  StartedAt: field(TIME, (drain) => drain.startedAtMs),
});

const DRAIN_RECORD = objectView<DrainRecord>('DrainMetadata')({
  AccessorID: field(STRING, (drain) => drain.accessorId),
  Meta: field(STRING_MAP, (drain) => drain.meta),
  StartedAt: field(TIME, (drain) => drain.startedAtMs),
  Status: field(enumOf(...DRAIN_STATUSES), (drain) => drain.status),
  UpdatedAt: field(TIME, (drain) => drain.updatedAtMs),
});

const COMMON = fieldsOf<Node>()({
  CreateIndex: field(INTEGER, (node) => node.createIndex),
  Datacenter: field(STRING, (node) => node.datacenter),
  Drain: field(BOOLEAN, (node) => node.drain !== undefined),
  Drivers: field(recordOf(DRIVER), (node) => node.drivers),
  HostVolumes: HOST_VOLUMES,
  ID: field(STRING, (node) => node.id),
  LastDrain: field(nullable(DRAIN_RECORD), (node) => node.lastDrain),
  ModifyIndex: field(INTEGER, (node) => node.modifyIndex),
  Name: field(STRING, (node) => node.name),
  NodeClass: field(STRING, (node) => node.nodeClass),
  NodePool: field(STRING, (node) => node.nodePool),
  SchedulingEligibility: field(enumOf(...SCHEDULING_ELIGIBILITIES), (node) => node.schedulingEligibility),
  Status: field(enumOf(...NODE_STATUSES), (node) => node.status),
  StatusDescription: field(STRING, (node) => node.statusDescription),
});

/** One row of `GET /v1/nodes`. The absent fields are filled in if the query asks for them. */
export const NODE_STUB_VIEW = objectView<Node>('NodeListStub')({
  ...COMMON,
  Address: field(STRING, (node) => node.httpAddress.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')),
  Attributes: absent(STRING_MAP),
  NodeResources: absent(NODE_RESOURCES),
  ReservedResources: absent(RESERVED_RESOURCES),
  Version: field(STRING, (node) => node.attributes['nomad.version'] ?? ''),
});

/** `GET /v1/node/:id`. A {@link Node} never contains the node's secret, so `SecretID` is always empty. */
export const NODE_VIEW = objectView<Node>('Node')({
  ...COMMON,
  Attributes: field(STRING_MAP, (node) => node.attributes),
  CSIControllerPlugins: field(CSI_PLUGINS, () => ({})),
  CSINodePlugins: field(CSI_PLUGINS, () => ({})),
  CgroupParent: field(STRING, () => ''),
  ComputedClass: field(STRING, (node) => node.computedClass),
  DrainStrategy: field(nullable(DRAIN_STRATEGY), (node) => node.drain),
  Events: field(arrayOf(EVENT), (node) => node.events),
  GCVolumesOnNodeGC: field(BOOLEAN, (node) => node.gcVolumesOnNodeGc ?? false),
  HTTPAddr: field(STRING, (node) => node.httpAddress),
  HostNetworks: field(nullable(recordOf(HOST_NETWORK)), (node) => unlessEmpty(node.hostNetworks ?? {})),
  IdentitySigningKeyID: field(STRING, (node) => node.identitySigningKeyId ?? ''),
  LastAllocUpdateIndex: field(INTEGER, (node) => node.lastAllocUpdateIndex ?? 0),
  LastMissedHeartbeatIndex: field(INTEGER, (node) => node.lastMissedHeartbeatIndex ?? 0),
  Links: field(STRING_MAP, () => ({})),
  Meta: field(STRING_MAP, (node) => node.meta),
  NodeMaxAllocs: field(INTEGER, (node) => node.maxAllocs ?? 0),
  NodeResources: field(NODE_RESOURCES, (node) => node.resources),
  Reserved: field(LEGACY_RESOURCES, (node) => node.reserved),
  ReservedResources: field(RESERVED_RESOURCES, (node) => node.reserved),
  Resources: field(LEGACY_RESOURCES, (node) => node.resources),
  SecretID: field(STRING, () => ''),
  StatusUpdatedAt: field(UNIX_SECONDS, (node) => node.statusUpdatedAt),
  TLSEnabled: field(BOOLEAN, (node) => node.tlsEnabled),
});

export const encodeNodeStub = NODE_STUB_VIEW.encode;
export const encodeNode = NODE_VIEW.encode;
