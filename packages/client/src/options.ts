import type { HostNetwork, HostVolume, ReservedResources } from '@steppe/domain';
import type { Secret } from '@steppe/values';
import type { PidsLimits } from './cgroups/pids-limits.js';
import type { DiskPressureOptions } from './gc/disk-pressure.js';
import type { GarbageCollectorOptions } from './gc/garbage-collector.js';
import type { TaskCgroups } from './cgroups/task-cgroups.js';
import type { BridgeOptions } from './networks/bridge-options.js';
import type { CniOptions } from './networks/cni/cni-port.js';

/** Node settings from the configuration. */
export interface NodeDescription {
  readonly datacenter: string;
  /** Node name; never empty. */
  readonly name: string;
  /** Empty if the node has no class. */
  readonly nodeClass: string;
  readonly nodePool: string;
  readonly meta: Readonly<Record<string, string>>;
  readonly reserved: ReservedResources;
  /** By name; default: none. */
  readonly hostVolumes?: Readonly<Record<string, HostVolume>>;
  /** First port of the range for dynamic ports. */
  readonly minDynamicPort: number;
  /** Last port of that range, inclusive. */
  readonly maxDynamicPort: number;
  /** Advertised `host:port` of this agent's HTTP API. */
  readonly httpAddress: string;
  readonly tlsEnabled: boolean;
  /** Configured host networks, by name; default: none. */
  readonly hostNetworks?: Readonly<Record<string, HostNetwork>>;
  /** Whether the node is ineligible when it first registers; default false. */
  readonly defaultIneligible?: boolean;
  /** Maximum number of allocations that schedulers place on the node; default 0: no limit. */
  readonly maxAllocs?: number;
  /** Whether the servers delete the node's dynamic host volumes when they garbage-collect the node; default false. */
  readonly gcVolumesOnNodeGc?: boolean;
  /** Whether ports get an IPv6 address where there are both kinds; default false. */
  readonly prefersIpv6?: boolean;
}

/** Options of the built-in fingerprinters, including values that override detected ones. */
export interface FingerprintOptions {
  /** Directory whose file system is the node's storage. If it does not exist, its nearest existing parent is used. */
  readonly storageFolder: string;
  /** Value of the `nomad.version` attribute. */
  readonly version: string;
  /** Value of the `nomad.revision` attribute; default `''` omits it. */
  readonly revision?: string;
  /** Whether task services can be registered with the cluster itself; default true. */
  readonly serviceDiscovery?: boolean;
  /** Advertised `host:port` of this agent's HTTP API; default `''` omits the attribute. */
  readonly httpAddress?: string;
  /** IP address at which hosts outside the node's network reach it; default `''`: not reported. */
  readonly outerAddress?: string;
  /**
   * Interface that provides the node's address; default `''`: the interface of the default route, otherwise the first
   * with an address.
   */
  readonly networkInterface?: string;
  /** The first of these that the interface has is its only default address of that family; default: none. */
  readonly ownAddresses?: readonly string[];
  /** Whether IPv6 addresses come before IPv4 ones; default false. */
  readonly prefersIpv6?: boolean;
  /** Speed of the node's interface in Mbit/s; default 0: detected, or 1000 if unknown. */
  readonly networkSpeed?: number;
  /** Names for addresses of the machine, which jobs can select for their ports; default: none. */
  readonly hostNetworks?: readonly HostNetwork[];
  /** Settings of bridge networking. */
  readonly bridge?: BridgeOptions;
  /** Default: the node has no CNI networks. */
  readonly cni?: CniOptions;
  /** MHz over all cores; default 0: measured. */
  readonly cpuTotalCompute?: number;
  /** Numbers of the processor cores that tasks may use; default: all. */
  readonly usableCores?: readonly number[] | undefined;
  /** CPU shares and cores reserved for the host, as in {@link NodeDescription}; default: none. */
  readonly reserved?: Partial<Pick<ReservedResources, 'cpuShares' | 'cores'>>;
  /** Pins tasks to their cores; without it, none can be reserved. */
  readonly cgroups?: Pick<TaskCgroups, 'cores'>;
  /** Mebibytes; default 0: measured. */
  readonly memoryTotalMb?: number;
  /** Mebibytes; default 0: measured. */
  readonly diskTotalMb?: number;
  /** Mebibytes; default 0: measured. Never more than the total. */
  readonly diskFreeMb?: number;
}

/** Options of a client node's runtime. */
export interface ClientRuntimeOptions {
  readonly node: NodeDescription;
  /**
   * Returns the initial servers, `host` or `host:port` (default port 4647). Called whenever they are needed,
   * because ports may not be known before the start.
   */
  readonly seeds: () => readonly string[];
  /** Describes other configured sources of servers, without secrets. A change discards the saved server list. */
  readonly seedQueries?: readonly string[];
  /** Development agent: is ready at once and retries every second. Default false. */
  readonly devMode?: boolean;
  /** Directory for the node's identity and records, which survive restarts; without it, the node is new each time. */
  readonly stateFolder?: string;
  /** The agent's data directory, which usually contains `stateFolder`. */
  readonly dataFolder?: string;
  /** How long a call is retried while the region has no leader, milliseconds; default 5000, like `rpc_hold_timeout`. */
  readonly rpcHoldTimeoutMs?: number;
  /** How long the start waits for a fingerprinter, and when it counts as failed, milliseconds; default 10 000. */
  readonly fingerprintTimeoutMs?: number;
  /**
   * Parent of the allocation directories; default: `alloc` in `dataFolder`, or else in `stateFolder`. Without
   * `stateFolder`, it is a temporary directory that is removed at stop.
   */
  readonly allocFolder?: string;
  /** Contains the volumes that are created on the node; default: a temporary directory. */
  readonly volumesFolder?: string;
  /** Name of the parent cgroup of all tasks, like `client.cgroup_parent`; default `nomad`. */
  readonly cgroupParent?: string;
  readonly pidsLimits?: PidsLimits;
  /**
   * `client.options`: `driver.allowlist`, `driver.denylist`, `fingerprint.allowlist` and `fingerprint.denylist` select the
   * drivers and fingerprinters of the node. `user.denylist`, `user.checked_drivers` and `env.*` restrict tasks, and
   * `alloc_dir.mounts = "false"` keeps the agent from creating mounts for them.
   */
  readonly lists?: Readonly<Record<string, string>>;
  /** Upper limit for kill timeouts, milliseconds; default 30 000, like `client.max_kill_timeout`. */
  readonly maxKillTimeoutMs?: number;
  /**
   * Whether an allocation keeps running until the drivers have prefetched the images of its replacement on this node;
   * default true, like `client.prefetch_images`.
   */
  readonly prefetchImages?: boolean;
  /**
   * Above this number of allocations, the oldest that have ended are removed; default 50, like `client.gc_max_allocs`.
   */
  readonly maxAllocs?: number;
  /**
   * When ended allocations are removed to free disk space; by default above 80 % of bytes or 70 % of inodes, checked
   * every minute.
   */
  readonly garbage?: Partial<GarbageCollectorOptions>;
  /** When the disk is too full for new allocations. Like `client.disk_pressure`, with the same defaults. */
  readonly diskPressure?: Partial<DiskPressureOptions>;
  /**
   * Whether restarts for changed templates and tokens take turns within their group, default true, and how long they wait
   * for servers that do not answer, default 60 000 milliseconds. Like `client.rolling_restart`.
   */
  readonly rollingRestart?: { readonly enabled?: boolean; readonly unreachableTimeoutMs?: number };
  /** Settings of bridge networking. */
  readonly bridge?: BridgeOptions;
  /** Default: the node has no CNI networks. */
  readonly cni?: CniOptions;
  /** Introduces a new node to the servers; default, also if empty: the file `intro_token.jwt` in the state directory. */
  readonly introToken?: Secret;
  /** The agent's environment. Tasks see it without secrets and agent settings; default: empty. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
}

export const DEFAULT_FINGERPRINT_TIMEOUT_MS = 10_000;
