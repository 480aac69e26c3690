import type { DynamicVolume } from '../volume/dynamic-volume.js';

/** State of a client node as the servers see it. */
export type NodeStatus = 'initializing' | 'ready' | 'down' | 'disconnected';
export type SchedulingEligibility = 'eligible' | 'ineligible';

/** An event in the life of a node; the ten newest are kept. */
export interface NodeEvent {
  readonly message: string;
  readonly subsystem: string;
  readonly details: Readonly<Record<string, string>>;
  /** Unix milliseconds. */
  readonly timestampMs: number;
  readonly createIndex: number;
}

/** Whether a task driver is available and healthy on a node. */
export interface DriverInfo {
  readonly attributes: Readonly<Record<string, string>>;
  readonly detected: boolean;
  readonly healthy: boolean;
  readonly healthDescription: string;
  /** Unix milliseconds. */
  readonly updateTimeMs: number;
}

/** Resources of a node. */
export interface NodeResources {
  /** Sum over all cores, MHz. */
  readonly cpuShares: number;
  readonly totalCores: number;
  /** MHz of one core, on average; missing for nodes of earlier versions. */
  readonly coreMhz?: number;
  /**
   * Numbers of the cores that tasks can reserve, in ascending order. Missing for nodes of earlier versions, which cannot
   * keep other tasks away from them.
   */
  readonly reservableCores?: readonly number[];
  /** Numbers of the cores that no task may use; missing without any. */
  readonly disabledCores?: readonly number[];
  readonly memoryMb: number;
  readonly diskMb: number;
  /** Addresses of the node's main interface. */
  readonly networks: readonly NodeNetwork[];
  /**
   * Interfaces that groups can use: those on whose addresses they can reserve ports, and bridges. Missing in the
   * registration of earlier versions, which only offer `networks`.
   */
  readonly interfaces?: readonly NodeInterface[];
  readonly minDynamicPort: number;
  readonly maxDynamicPort: number;
}

export interface NodeNetwork {
  readonly device: string;
  readonly ip: string;
  readonly cidr: string;
  readonly mbits: number;
}

/** A directory that the node offers to jobs. */
export interface HostVolume {
  readonly path: string;
  readonly readOnly: boolean;
  /** Only for volumes that were created through the API; the others are in the node's configuration. */
  readonly created?: Pick<DynamicVolume, 'id' | 'namespace' | 'requestedCapabilities'>;
}

/** An interface with addresses of the node, or a network of which groups can be a part. */
export interface NodeInterface {
  /** `host`, `bridge` or `cni/NAME`. */
  readonly mode: string;
  readonly device: string;
  readonly macAddress: string;
  /** Mbit/s; 0 for networks of groups. */
  readonly speedMbits: number;
  /** One entry for each pair of address and host network. */
  readonly addresses: readonly NodeAddress[];
}

/** An address on which ports can be reserved. */
export interface NodeAddress {
  readonly family: 'ipv4' | 'ipv6';
  /** Host network that the address belongs to; `default` for the main interface. */
  readonly alias: string;
  readonly address: string;
  /** Port list text of ports that the host network reserves. */
  readonly reservedPorts: string;
}

/** Addresses of a node that jobs can select by a name, as configured. */
export interface HostNetwork {
  readonly name: string;
  /** One or more ranges, separated by commas; empty for all addresses. */
  readonly cidr: string;
  /** Name of an interface; empty for all interfaces. */
  readonly interface: string;
  /** Port list text. */
  readonly reservedPorts: string;
}

/** Resources that a node reserves for itself, out of its {@link NodeResources}. */
export interface ReservedResources {
  readonly cpuShares: number;
  /** Numbers of cores; missing without any. They are also among {@link NodeResources.disabledCores}. */
  readonly cores?: readonly number[];
  readonly memoryMb: number;
  readonly diskMb: number;
  /** Port list text such as `22,80,8500-8600`. */
  readonly ports: string;
}

/** How a node is drained. */
export interface DrainStrategy {
  /** Milliseconds after which remaining allocations are stopped; 0 for no deadline, below 0 for immediately. */
  readonly deadlineMs: number;
  readonly ignoreSystemJobs: boolean;
  /** Unix milliseconds. */
  readonly startedAtMs: number;
  /** When a running drain was last changed, Unix milliseconds. The deadline counts from then. */
  readonly updatedAtMs?: number;
}

/** The deadline of a drain in Unix milliseconds; `undefined` if it has none or is forced from the start. */
export const drainDeadlineMs = ({ deadlineMs, startedAtMs, updatedAtMs }: DrainStrategy): number | undefined =>
  deadlineMs > 0 ? (updatedAtMs ?? startedAtMs) + deadlineMs : undefined;

/** Whether all allocations must leave a draining node now. */
export const isDrainForced = (drain: DrainStrategy, nowMs: number): boolean =>
  drain.deadlineMs < 0 || nowMs >= (drainDeadlineMs(drain) ?? Infinity);

export type DrainStatus = 'draining' | 'complete' | 'canceled';

/** The latest drain of a node, finished or not. */
export interface DrainRecord {
  readonly status: DrainStatus;
  /** Unix milliseconds. */
  readonly startedAtMs: number;
  readonly updatedAtMs: number;
  /** Accessor ID of the token that requested it; empty if unknown. */
  readonly accessorId: string;
  readonly meta: Readonly<Record<string, string>>;
}

/** A client node, as it describes itself when it registers. */
export interface NodeRegistration {
  /** UUID. */
  readonly id: string;
  readonly datacenter: string;
  readonly name: string;
  readonly nodeClass: string;
  readonly nodePool: string;
  /** `host:port` of the node's own HTTP API. */
  readonly httpAddress: string;
  readonly tlsEnabled: boolean;
  readonly attributes: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  readonly drivers: Readonly<Record<string, DriverInfo>>;
  /** By name; missing for nodes of earlier versions. */
  readonly hostVolumes?: Readonly<Record<string, HostVolume>>;
  readonly resources: NodeResources;
  readonly reserved: ReservedResources;
  /** By name; missing without any. */
  readonly hostNetworks?: Readonly<Record<string, HostNetwork>>;
  /** Whether the node is ineligible when it first registers; default false. */
  readonly defaultIneligible?: boolean;
  /** Most allocations that the node runs at a time; missing or 0 for no limit. */
  readonly maxAllocs?: number;
  /** Whether the servers forget the node's dynamic host volumes when they collect the node; default false. */
  readonly gcVolumesOnNodeGc?: boolean;
  /** Whether ports get an IPv6 address where there are both kinds; default false. */
  readonly prefersIpv6?: boolean;
}

/** A registered node: its own description and what the servers add to it. */
export interface Node extends NodeRegistration {
  readonly status: NodeStatus;
  readonly statusDescription: string;
  /** Unix seconds. */
  readonly statusUpdatedAt: number;
  readonly schedulingEligibility: SchedulingEligibility;
  /** Set while the node is draining. */
  readonly drain?: DrainStrategy;
  readonly lastDrain?: DrainRecord;
  readonly computedClass: string;
  /** Index of the last time its heartbeats stopped, and of its last allocation update; absent if there was none. */
  readonly lastMissedHeartbeatIndex?: number;
  readonly lastAllocUpdateIndex?: number;
  /** The root key that signed identities when the node last registered; absent if it asked for none. */
  readonly identitySigningKeyId?: string;
  /** The name in the introduction token that admitted the node, which may have been renamed since. */
  readonly introducedAs?: string;
  readonly events: readonly NodeEvent[];
  readonly createIndex: number;
  readonly modifyIndex: number;
}
