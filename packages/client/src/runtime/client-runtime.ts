import type { CheckResult, NodeRegistration, NodeStatus, SchedulingEligibility } from '@steppe/domain';
import type { DiskExport } from '@steppe/domain/internal';
import type { Secret } from '@steppe/values';
import type { Socket } from 'node:net';
import type { TaskRestart, TaskSignal } from '../alloc/alloc-runner.js';
import type { AllocationState } from '../alloc/allocations.js';
import type { AllocationUsage } from '../alloc/allocation-usage.js';
import type { HostedTask } from '../task/hosted-task.js';
import type { AllocFiles } from '../files/alloc-files.js';
import type { FingerprintProblem } from '../fingerprint/readiness.js';
import type { HostUsage } from '../host/host-meter.js';
import type { NodeRegion } from '../region/node-region.js';

/** A node from its own point of view. */
export interface OwnNode extends NodeRegistration {
  readonly status: NodeStatus;
  readonly schedulingEligibility: SchedulingEligibility;
}

/** The client role of an agent: its node and its connection to the servers. */
export interface ClientRuntime {
  /** UUID of this node, available from construction. */
  readonly nodeId: string;
  /** Secret that the node registers with and later authenticates with. */
  readonly nodeSecret: Secret;
  readonly region: NodeRegion;
  /** The node as it registered, and its state as of the last heartbeat; `undefined` before the start. */
  node(): OwnNode | undefined;
  /** Fingerprints that still fail, or resources of which nothing is left; `undefined` if there are none. */
  fingerprintProblem(): FingerprintProblem | undefined;
  /** `undefined` once the node has registered since its start. Until then, why the last attempt failed, if one has. */
  pendingRegistration(): { readonly failure: string | undefined } | undefined;
  /** Why no server has accepted the heartbeat that is due; `undefined` if none is due, or the node has not registered. */
  heartbeatProblem(): string | undefined;
  /** Why the node can take no work: its thread pool, its disk or its stream of allocations has stopped. */
  stall(): { readonly code: string; readonly message: string } | undefined;
  /** Calls `listener` whenever a server has accepted a registration or heartbeat. Returns a function that removes it. */
  onDidContact(listener: () => void): () => void;
  /** The servers that this client knows, as `ip:port` in calling order, the current one first. */
  servers(): readonly string[];
  /** The last list that the servers gave, even to an earlier agent with the same configured servers. Works before the start. */
  rememberedServers(): Promise<readonly string[]>;
  /**
   * Pings the given servers (`host` or `host:port`, port 4647 by default) and uses those that answer, until a heartbeat
   * returns the region's own list.
   * @throws CLIENT_SERVERS_UNREACHABLE if none answers; the old list stays
   */
  setServers(addresses: readonly string[]): Promise<void>;
  /** All allocations on this node and their status, including those that have ended. */
  allocations(): readonly AllocationState[];
  /** Files of an allocation. @throws CLIENT_ALLOC_UNKNOWN */
  files(allocId: string): AllocFiles;
  /** Current resource usage of an allocation's tasks. Rejects with CLIENT_ALLOC_UNKNOWN. */
  usage(allocId: string): Promise<AllocationUsage>;
  /**
   * A task of an allocation, to exec commands in it.
   * @throws CLIENT_ALLOC_UNKNOWN, CLIENT_TASK_UNKNOWN
   */
  task(allocId: string, name: string): HostedTask;
  /**
   * Opens a half-closable TCP connection to a declared port of an allocation. It is destroyed when the allocation ends.
   * Rejects with CLIENT_ALLOC_UNKNOWN, CLIENT_ALLOC_NOT_RUNNING, CLIENT_PORT_UNAVAILABLE.
   * @param options - `signal`: cancels the attempt
   */
  connect(allocId: string, label: string, options: { readonly signal: AbortSignal }): Promise<Socket>;
  /** The latest results of an allocation's health checks. @throws CLIENT_ALLOC_UNKNOWN */
  checks(allocId: string): readonly CheckResult[];
  /**
   * Restarts tasks of an allocation regardless of their restart policies. Resolves when the running tasks have ended.
   * Rejects with CLIENT_ALLOC_UNKNOWN, CLIENT_ALLOC_NOT_RUNNING, CLIENT_TASK_UNKNOWN, CLIENT_TASK_NOT_RUNNING.
   */
  restart(allocId: string, restart: TaskRestart): Promise<void>;
  /** Sends a signal to tasks of an allocation. Rejects like `restart`, and with DRIVER_SIGNAL_INVALID. */
  signal(allocId: string, signal: TaskSignal): Promise<void>;
  /** The configured metadata of the node. */
  metadata(): Readonly<Record<string, string>>;
  /** What `applyMetadata` has set on top of it; `null` hides a configured key. */
  dynamicMetadata(): Readonly<Record<string, string | null>>;
  /**
   * Sets keys of the metadata, or unsets them with `null`. Resolves when the node has stored them; the servers learn of
   * them afterwards. Rejects with CLIENT_METADATA_INVALID.
   */
  applyMetadata(changes: Readonly<Record<string, string | null>>): Promise<void>;
  /** The claims of the node's signed identity. If it has none, asks the servers, and waits a few seconds at most. */
  identityClaims(): Promise<Readonly<Record<string, unknown>> | undefined>;
  /** Asks the servers for a new identity, without waiting for it. */
  renewIdentity(): void;
  /** Whether the servers demand a valid introduction token, which the node lacks. */
  isRefused(): boolean;
  /** Why this machine must not act as its node: another one with the same identity may still run. */
  heldBack(): string | undefined;
  /** Resource usage of the machine. Rejects with system errors. */
  hostUsage(): Promise<HostUsage>;
  /** Removes an allocation that has ended. Rejects with CLIENT_ALLOC_UNKNOWN, CLIENT_ALLOC_NOT_ENDED. */
  collect(allocId: string): Promise<void>;
  /** Removes all allocations that have ended. */
  collectAll(): Promise<void>;
  /**
   * Streams the ephemeral disk of an allocation that has ended, for a replacement on another node. The iteration throws
   * CLIENT_ALLOC_NOT_ENDED, CLIENT_DISK_UNREADABLE.
   */
  exportDisk(order: DiskExport): AsyncIterable<Uint8Array>;
  /** Resolves when other nodes have fetched the disks that they wait for, make no attempt, or the signal aborts. */
  deliverDisks(options: { readonly signal: AbortSignal }): Promise<void>;
  /**
   * Stops all tasks for a shutdown of the machine, and starts none from then on. They run again under the next agent.
   * On a client that has not been started, this stops the tasks that an earlier agent has left running.
   * @returns whether all of them stopped in time
   */
  stopTasks(): Promise<boolean>;
  /** The `client` section of the agent's statistics. */
  stats(): Readonly<Record<string, string>>;
}
