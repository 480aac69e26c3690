import * as v from 'valibot';
import { CSI_CONTROLLER_PLUGIN, CSI_NODE_PLUGIN } from '../csi/plugin-instance.js';
import {
  amount,
  count,
  fields,
  fieldsFor,
  integer,
  list,
  name,
  record,
  text,
  time,
  type Infer,
  type Schema,
} from '../schema/schema-parts.js';
import { distinctCapabilities, type VolumeCapability } from '../volume/dynamic-volume.js';
import { DRAIN_STATUSES, NODE_STATUSES, SCHEDULING_ELIGIBILITIES } from './node-status.js';

// Nodes are not trusted, so everything that they say about themselves has a limit.

/** Half of what etcd accepts, so that servers can still write the row to drain the node or mark it down. */
export const MAX_REGISTRATION_BYTES = 512 * 1_024;
/** Highest number of processors that Linux supports. */
const MAX_CORES = 8_192;
const MAX_ADDRESSES = 4_096;
const MAX_PORT = 65_535;

/** Ids are keys of the state, and appear in URLs. The registry rejects an empty one with Nomad's message. */
export const nodeId: Schema<string> = v.pipe(v.string(), v.regex(/^[\w-]{0,128}$/, 'Invalid node ID'));

/** Only limited by the size of the registration. */
const longText = text(MAX_REGISTRATION_BYTES);
const cores = list(integer(0, MAX_CORES - 1), MAX_CORES);

const DRIVER = fields({
  attributes: record(longText),
  detected: v.boolean(),
  healthy: v.boolean(),
  healthDescription: longText,
  /** Unix milliseconds. */
  updateTimeMs: time,
});
/** Whether a task driver is available and healthy on a node. */
export interface DriverInfo extends Infer<typeof DRIVER> {}

const CAPABILITIES: Schema<readonly VolumeCapability[]> = v.pipe(
  v.array(fieldsFor<VolumeCapability>({ accessMode: name, attachmentMode: name })),
  v.transform((all) => distinctCapabilities(all)),
);

export const HOST_VOLUME = fields({
  // `fitRegistration` leaves out a volume whose path is too long.
  path: text(Number.POSITIVE_INFINITY),
  readOnly: v.boolean(),
  /** Only for volumes that were created through the API; the others are in the node's configuration. */
  created: v.exactOptional(fields({ id: name, namespace: name, requestedCapabilities: CAPABILITIES })),
});
/** A directory that the node offers to jobs. */
export interface HostVolume extends Infer<typeof HOST_VOLUME> {}

const NETWORK = fields({
  device: name,
  ip: name,
  cidr: name,
  mbits: amount,
});
export interface NodeNetwork extends Infer<typeof NETWORK> {}

const ADDRESS = fields({
  family: v.picklist(['ipv4', 'ipv6']),
  /** Host network that the address belongs to; `default` for the main interface. */
  alias: name,
  address: name,
  /** Port list text of ports that the host network reserves. */
  reservedPorts: longText,
});
/** An address on which ports can be reserved. */
export interface NodeAddress extends Infer<typeof ADDRESS> {}

const INTERFACE = fields({
  /** `host`, `bridge` or `cni/NAME`. */
  mode: name,
  device: name,
  macAddress: name,
  /** Mbit/s; 0 for networks of groups. */
  speedMbits: amount,
  /** One entry for each pair of address and host network. */
  addresses: list<NodeAddress>(ADDRESS, MAX_ADDRESSES),
});
/** An interface with addresses of the node, or a network of which groups can be a part. */
export interface NodeInterface extends Infer<typeof INTERFACE> {}

const HOST_NETWORK = fields({
  name,
  /** One or more ranges, separated by commas; empty for all addresses. */
  cidr: longText,
  /** Name of an interface; empty for all interfaces. */
  interface: name,
  /** Port list text. */
  reservedPorts: longText,
});
/** Addresses of a node that jobs can select by a name, as configured. */
export interface HostNetwork extends Infer<typeof HOST_NETWORK> {}

export const NODE_RESOURCES = fields({
  /** Sum over all cores, MHz. */
  cpuShares: amount,
  totalCores: integer(0, MAX_CORES),
  /** MHz of one core, on average; missing for nodes of earlier versions. */
  coreMhz: v.exactOptional(amount),
  /**
   * Numbers of the cores that tasks can reserve, in ascending order. Missing for nodes of earlier versions, which cannot
   * keep other tasks away from them.
   */
  reservableCores: v.exactOptional(cores),
  /** Numbers of the cores that no task may use; missing without any. */
  disabledCores: v.exactOptional(cores),
  memoryMb: amount,
  diskMb: amount,
  /** Addresses of the node's main interface. */
  networks: list<NodeNetwork>(NETWORK, MAX_ADDRESSES),
  /**
   * Interfaces that groups can use: those on whose addresses they can reserve ports, and bridges. Missing in the
   * registration of earlier versions, which only offer `networks`.
   */
  interfaces: v.exactOptional(list<NodeInterface>(INTERFACE, MAX_ADDRESSES)),
  minDynamicPort: integer(0, MAX_PORT),
  maxDynamicPort: integer(0, MAX_PORT),
});
/** Resources of a node. */
export interface NodeResources extends Infer<typeof NODE_RESOURCES> {}

const RESERVED_RESOURCES = fields({
  cpuShares: amount,
  /** Numbers of cores; missing without any. They are also among {@link NodeResources.disabledCores}. */
  cores: v.exactOptional(cores),
  memoryMb: amount,
  diskMb: amount,
  /** Port list text such as `22,80,8500-8600`. */
  ports: longText,
});
/** Resources that a node reserves for itself, out of its {@link NodeResources}. */
export interface ReservedResources extends Infer<typeof RESERVED_RESOURCES> {}

/** A registration can create the pool. */
const nodePool: Schema<string> = v.pipe(v.string(), v.regex(/^[\w-]{1,128}$/, 'Invalid node pool name'));

export const DESCRIPTION = fields({
  /** UUID. */
  id: nodeId,
  datacenter: name,
  name,
  nodeClass: name,
  nodePool,
  /** `host:port` of the node's own HTTP API. */
  httpAddress: name,
  tlsEnabled: v.boolean(),
  attributes: record(longText),
  meta: record(longText),
  drivers: record<DriverInfo>(DRIVER),
  /** By name; missing for nodes of earlier versions. */
  hostVolumes: v.exactOptional(record<HostVolume>(HOST_VOLUME)),
  resources: NODE_RESOURCES,
  reserved: RESERVED_RESOURCES,
  /** Whether the node is ineligible when it first registers; default false. */
  defaultIneligible: v.exactOptional(v.boolean()),
  /** Most allocations that the node runs at a time; missing or 0 for no limit. */
  maxAllocs: v.exactOptional(count),
  /** Whether the servers forget the node's dynamic host volumes when they collect the node; default false. */
  gcVolumesOnNodeGc: v.exactOptional(v.boolean()),
  /** Whether ports get an IPv6 address where there are both kinds; default false. */
  prefersIpv6: v.exactOptional(v.boolean()),
  /** By name; missing without any. */
  hostNetworks: v.exactOptional(record<HostNetwork>(HOST_NETWORK)),
  /** By plugin ID; missing without any. */
  csiControllerPlugins: v.exactOptional(record(CSI_CONTROLLER_PLUGIN)),
  csiNodePlugins: v.exactOptional(record(CSI_NODE_PLUGIN)),
});
/** A client node, as it describes itself when it registers. */
export interface NodeRegistration extends Infer<typeof DESCRIPTION> {}

const EVENT = fields({
  message: v.string(),
  subsystem: v.string(),
  details: record(v.string()),
  /** Unix milliseconds. */
  timestampMs: v.number(),
  createIndex: v.number(),
});
/** An event in the life of a node; the ten newest are kept. */
export interface NodeEvent extends Infer<typeof EVENT> {}

const DRAIN_STRATEGY = fields({
  /** Milliseconds after which remaining allocations are stopped; 0 for no deadline, below 0 for immediately. */
  deadlineMs: v.number(),
  ignoreSystemJobs: v.boolean(),
  /** Unix milliseconds. */
  startedAtMs: v.number(),
  /** When a running drain was last changed, Unix milliseconds. The deadline counts from then. */
  updatedAtMs: v.exactOptional(v.number()),
});
/** How a node is drained. */
export interface DrainStrategy extends Infer<typeof DRAIN_STRATEGY> {}

const DRAIN_RECORD = fields({
  status: v.picklist(DRAIN_STATUSES),
  /** Unix milliseconds. */
  startedAtMs: v.number(),
  updatedAtMs: v.number(),
  /** Accessor ID of the token that requested it; empty if unknown. */
  accessorId: v.string(),
  meta: record(v.string()),
});
/** The latest drain of a node, finished or not. */
export interface DrainRecord extends Infer<typeof DRAIN_RECORD> {}

/** The record of a node's admission, from its introduction tokens. */
export const NODE_ADMISSION = fields({
  /** The join token that admitted the node; empty if an operator created its introduction token. */
  joinTokenId: v.string(),
  /** Other join tokens that the machine has used. */
  otherJoinTokenIds: list<string>(v.string()),
  /** Empty unless its join token fixes them. */
  nodeClass: v.string(),
  datacenter: v.string(),
});

export const NODE = fields({
  ...DESCRIPTION.entries,
  status: v.picklist(NODE_STATUSES),
  statusDescription: v.string(),
  /** Unix seconds. */
  statusUpdatedAt: v.number(),
  schedulingEligibility: v.picklist(SCHEDULING_ELIGIBILITIES),
  /** Set while the node is draining. */
  drain: v.exactOptional(DRAIN_STRATEGY),
  lastDrain: v.exactOptional(DRAIN_RECORD),
  computedClass: v.string(),
  /** Index of the last time its heartbeats stopped, and of its last allocation update; absent if there was none. */
  lastMissedHeartbeatIndex: v.exactOptional(v.number()),
  lastAllocUpdateIndex: v.exactOptional(v.number()),
  /** The root key that signed identities when the node last registered; absent if it asked for none. */
  identitySigningKeyId: v.exactOptional(v.string()),
  /** The name in the introduction token that admitted the node, which may have been renamed since. */
  introducedAs: v.exactOptional(v.string()),
  /** Absent if the node has shown no token, or only to an earlier release. */
  admission: v.exactOptional(NODE_ADMISSION),
  events: list<NodeEvent>(EVENT),
});
/** A registered node: its own description and what the servers add to it. */
export interface Node extends Infer<typeof NODE> {
  readonly createIndex: number;
  readonly modifyIndex: number;
}
