/**
 * The client role of an agent: fingerprints, node identity, registration, heartbeats, server list and running
 * allocations.
 * @packageDocumentation
 */
export type { ClientRuntime, OwnNode } from './runtime/client-runtime.js';
export { ClientRuntimeImpl } from './runtime/client-runtime-impl.js';
export type { ClientRuntimeDeps } from './runtime/parts/create-parts.js';
export type { NodeIdentity } from './identity/node-identity.js';
export type { BridgeOptions } from './networks/bridge-options.js';
export type { CniOptions } from './networks/cni/cni-port.js';
export type { ClientRuntimeOptions, FingerprintOptions, NodeDescription } from './options.js';

export type { ServerCallOptions, ServerLink } from './servers/server-link.js';
export type { HostResolver } from './servers/server-address.js';

export type { Fingerprint, Fingerprinter } from './fingerprint/fingerprinter.js';

export type { ClientErrorDetail } from './errors.js';

export type { BridgeSettings, GroupNetworkRequest, GroupNetworks } from './drivers/group-networks.js';
export type {
  DnsSettings,
  DriverAbilities,
  DriverNetwork,
  GroupNetwork,
  TaskMount,
  TaskOrigin,
  AllocContext,
} from './drivers/alloc-context.js';
export type {
  ContainerReadings,
  RunningCommand,
  RunningTask,
  TaskCommand,
  TaskDriver,
  TaskExit,
  TaskPrefetch,
  TaskStart,
  TaskUsage,
  TaskUsageOptions,
  TaskProfileRequest,
  RuntimeReadings,
} from './drivers/task-driver.js';
export { TaskCgroups } from './cgroups/task-cgroups.js';
export type { TaskCgroupsOptions } from './cgroups/task-cgroups.js';
export { ExecDriver } from './drivers/exec/exec-driver.js';
export type { ExecDriverDeps } from './drivers/exec/sandbox-driver.js';
export type { ExecOptions } from './drivers/exec/exec-options.js';
export { RawExecDriver } from './drivers/raw-exec-driver.js';
export type { ProcessUser } from './drivers/process-user.js';
export type { DeniedIds } from './drivers/denied-ids.js';
export type { ProcessDriverDeps, RawExecOptions } from './drivers/raw-exec-driver.js';
export type { FilePosition } from './drivers/supervisor/rotating-file.js';
export type { IsolationMode, NodeDriverOptions } from './drivers/node/node-options.js';
export { NodeDriver } from './drivers/node-driver.js';
export type { NodeDriverDeps, NodePrograms } from './drivers/node-driver.js';
export type { HostedTask } from './task/hosted-task.js';
export type {
  AllocationHook,
  AttachedHook,
  CurrentAllocation,
  RollingRestartOptions,
  ServicesHealth,
  TaskHookContext,
  AllocHookContext,
  TaskStartContext,
  TaskHook,
  Variables,
} from './hooks/allocation-hook.js';
export { hookFailure } from './hooks/hook-failure.js';
export type { HookFailure } from './hooks/hook-failure.js';
export type { UntimedEvent } from './task-events.js';
export type { TaskFolders } from './alloc-fs/alloc-dirs.js';
export { wrapDriver } from './drivers/wrap-driver.js';
export { AllocFiles } from './files/alloc-files.js';
export type { AllocFile, ReadRange, StreamQuery } from './files/alloc-files.js';
export type { FileFrame } from './files/file-frames.js';
export type { LogQuery } from './files/log-reader.js';
export type { TaskRestart, TaskSignal } from './alloc/alloc-runner.js';
export type { AllocationState } from './alloc/allocations.js';
export type { AllocationUsage, TaskLoad } from './alloc/allocation-usage.js';
export type { AllocLink } from './servers/alloc-link.js';
export type { ConsulApi, TaskApi, TaskApiReply } from './servers/task-api.js';
export type { VolumeLink } from './servers/volume-link.js';
export type { GarbageCollectorOptions } from './gc/garbage-collector.js';
export type { CpuLoad } from './host/cpu-load.js';
export type { FileSystemUsage } from './host/file-systems.js';
export type { HostMeter, HostUsage } from './host/host-meter.js';
export type { MemoryUsage } from './host/memory-usage.js';
