import { msToNanoseconds } from '@steppe/values';
import { INSTALLED_VERSION } from '../member/installed-version.js';
import { drainDeadlineMs } from '../node/drain-deadline.js';
import { DRAIN_STATUSES, NODE_STATUSES, SCHEDULING_ELIGIBILITIES } from '../node/node-status.js';
import type { DrainRecord, DrainStrategy, DriverInfo, HostNetwork, HostVolume, Node, NodeEvent } from '../node/node.js';
import { isUnheard } from '../node/unheard-node.js';
import { absent, computed, field, optionalField, sharedFields, type ComputedField } from './computed-object.js';
import { CSI_INFO_JSON } from './csi-plugin.js';
import {
  described,
  encoderOf,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  mapValues,
  NANOSECONDS,
  oneOf,
  orNull,
  TEXT,
  TIME,
  type JsonType,
} from './json-schema.js';
import { LEGACY_RESOURCES, NODE_RESOURCES, RESERVED_RESOURCES } from './node-resources.js';
import { GO_ZERO_TIME_MS } from './timestamp.js';

const UNIX_SECONDS = described(INTEGER, 'Unix time in seconds.');
const TEXT_MAP: JsonType<Readonly<Record<string, string>>> = mapOf(TEXT);

const unlessEmpty = <T extends object>(map: T): T | undefined => (Object.keys(map).length === 0 ? undefined : map);

const DRIVER = computed<DriverInfo>('DriverInfo')({
  Attributes: field(TEXT_MAP, (driver) => driver.attributes),
  Detected: field(FLAG, (driver) => driver.detected),
  HealthDescription: field(TEXT, (driver) => driver.healthDescription),
  Healthy: field(FLAG, (driver) => driver.healthy),
  UpdateTime: field(TIME, (driver) => driver.updateTimeMs),
});

const EVENT = computed<NodeEvent>('NodeEvent')({
  CreateIndex: field(INTEGER, (event) => event.createIndex),
  Details: field(orNull(TEXT_MAP), (event) => unlessEmpty(event.details)),
  Message: field(TEXT, (event) => event.message),
  Subsystem: field(TEXT, (event) => event.subsystem),
  Timestamp: field(TIME, (event) => event.timestampMs),
});

const HOST_VOLUME = computed<readonly [name: string, volume: HostVolume]>('ClientHostVolume')({
  ID: field(TEXT, ([, volume]) => volume.created?.id ?? ''),
  Name: field(TEXT, ([name]) => name),
  Path: field(TEXT, ([, volume]) => volume.path),
  ReadOnly: field(FLAG, ([, volume]) => volume.readOnly),
});
const encodeHostVolume = encoderOf(HOST_VOLUME);

/** Each volume repeats its key as its name. Nullable, because Nomad sends `null` for a node without volumes. */
const HOST_VOLUMES: ComputedField<Node, Record<string, ReturnType<typeof encodeHostVolume>>> = {
  schema: orNull(mapOf(HOST_VOLUME)),
  encode: ({ hostVolumes = {} }) => mapValues(hostVolumes, (volume, name) => encodeHostVolume([name, volume])),
};

const csiPlugins = (key: 'csiControllerPlugins' | 'csiNodePlugins') =>
  field(mapOf(CSI_INFO_JSON), (node: Node) => mapValues(node[key] ?? {}, (plugin, id) => [id, plugin] as const));

const HOST_NETWORK = computed<HostNetwork>()({
  CIDR: field(TEXT, (network) => network.cidr),
  Interface: field(TEXT, (network) => network.interface),
  Name: field(TEXT, (network) => network.name),
  ReservedPorts: field(TEXT, (network) => network.reservedPorts),
});

const DRAIN_STRATEGY = computed<DrainStrategy>('DrainStrategy')({
  Deadline: field(NANOSECONDS, ({ deadlineMs }) => (deadlineMs < 0 ? -1 : Number(msToNanoseconds(deadlineMs)))),
  ForceDeadline: field(TIME, (drain) => drainDeadlineMs(drain) ?? GO_ZERO_TIME_MS),
  IgnoreSystemJobs: field(FLAG, (drain) => drain.ignoreSystemJobs),
  StartedAt: field(TIME, (drain) => drain.startedAtMs),
});

const DRAIN_RECORD = computed<DrainRecord>('DrainMetadata')({
  AccessorID: field(TEXT, (drain) => drain.accessorId),
  Meta: field(TEXT_MAP, (drain) => drain.meta),
  StartedAt: field(TIME, (drain) => drain.startedAtMs),
  Status: field(oneOf(...DRAIN_STATUSES), (drain) => drain.status),
  UpdatedAt: field(TIME, (drain) => drain.updatedAtMs),
});

const COMMON = sharedFields<Node>()({
  CreateIndex: field(INTEGER, (node) => node.createIndex),
  Datacenter: field(TEXT, (node) => node.datacenter),
  Drain: field(FLAG, (node) => node.drain !== undefined),
  Drivers: field(mapOf(DRIVER), (node) => node.drivers),
  HostVolumes: HOST_VOLUMES,
  ID: field(TEXT, (node) => node.id),
  LastDrain: field(orNull(DRAIN_RECORD), (node) => node.lastDrain),
  ModifyIndex: field(INTEGER, (node) => node.modifyIndex),
  Name: field(TEXT, (node) => node.name),
  NodeClass: field(TEXT, (node) => node.nodeClass),
  NodePool: field(TEXT, (node) => node.nodePool),
  SchedulingEligibility: field(oneOf(...SCHEDULING_ELIGIBILITIES), (node) => node.schedulingEligibility),
  Status: field(oneOf(...NODE_STATUSES), (node) => node.status),
  StatusDescription: field(TEXT, (node) => node.statusDescription),
  Unheard: optionalField(
    described(FLAG, 'Set if the node is `ready`, but its first heartbeat to this leader is overdue.'),
    (node) => isUnheard(node) || undefined,
  ),
});

/** One row of `GET /v1/nodes`. The absent fields are filled in if the query asks for them. */
export const NODE_STUB_JSON = computed<Node>('NodeListStub')({
  ...COMMON,
  Address: field(TEXT, (node) => node.httpAddress.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')),
  Attributes: absent(TEXT_MAP),
  InstalledVersion: optionalField(
    described(TEXT, 'The version of Steppe that is installed on the node, if another one runs.'),
    (node) => node.attributes[INSTALLED_VERSION.attribute],
  ),
  NodeResources: absent(NODE_RESOURCES),
  ReservedResources: absent(RESERVED_RESOURCES),
  Version: field(TEXT, (node) => node.attributes['nomad.version'] ?? ''),
});

/** `GET /v1/node/:id`. A {@link Node} never contains the node's secret, so `SecretID` is always empty. */
export const NODE_JSON = computed<Node>('Node')({
  ...COMMON,
  Attributes: field(TEXT_MAP, (node) => node.attributes),
  CSIControllerPlugins: csiPlugins('csiControllerPlugins'),
  CSINodePlugins: csiPlugins('csiNodePlugins'),
  CgroupParent: field(TEXT, () => ''),
  ComputedClass: field(TEXT, (node) => node.computedClass),
  DrainStrategy: field(orNull(DRAIN_STRATEGY), (node) => node.drain),
  Events: field(listOf(EVENT), (node) => node.events),
  GCVolumesOnNodeGC: field(FLAG, (node) => node.gcVolumesOnNodeGc ?? false),
  HTTPAddr: field(TEXT, (node) => node.httpAddress),
  HostNetworks: field(orNull(mapOf(HOST_NETWORK)), (node) => unlessEmpty(node.hostNetworks ?? {})),
  IdentitySigningKeyID: field(TEXT, (node) => node.identitySigningKeyId ?? ''),
  JoinTokenID: optionalField(TEXT, (node) => node.admission?.joinTokenId || undefined),
  LastAllocUpdateIndex: field(INTEGER, (node) => node.lastAllocUpdateIndex ?? 0),
  LastMissedHeartbeatIndex: field(INTEGER, (node) => node.lastMissedHeartbeatIndex ?? 0),
  Links: field(TEXT_MAP, () => ({})),
  Meta: field(TEXT_MAP, (node) => node.meta),
  NodeMaxAllocs: field(INTEGER, (node) => node.maxAllocs ?? 0),
  NodeResources: field(NODE_RESOURCES, (node) => node.resources),
  Reserved: field(LEGACY_RESOURCES, (node) => node.reserved),
  ReservedResources: field(RESERVED_RESOURCES, (node) => node.reserved),
  Resources: field(LEGACY_RESOURCES, (node) => node.resources),
  SecretID: field(TEXT, () => ''),
  StatusUpdatedAt: field(UNIX_SECONDS, (node) => node.statusUpdatedAt),
  TLSEnabled: field(FLAG, (node) => node.tlsEnabled),
});

export const encodeNodeStub = encoderOf(NODE_STUB_JSON);
export const encodeNode = encoderOf(NODE_JSON);
