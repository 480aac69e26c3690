import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';

export type ClientRuntime = core.ClientRuntime;
export const ClientRuntime = token<core.ClientRuntime>('@steppe/client/ClientRuntime');

export type ClientRuntimeOptions = core.ClientRuntimeOptions;
export const ClientRuntimeOptions = token<core.ClientRuntimeOptions>('@steppe/client/ClientRuntimeOptions');

/** Port: calls to servers; the application binds it. */
export type ServerLink = core.ServerLink;
export const ServerLink = token<core.ServerLink>('@steppe/client/ServerLink');

/** Port: allocation calls to servers; the application binds it. Without it, the node runs no allocations. */
export type AllocLink = core.AllocLink;
export const AllocLink = token<core.AllocLink>('@steppe/client/AllocLink');

/** Port: volume calls to servers; the application may bind it. Without it, no volumes can be created on the node. */
export type VolumeLink = core.VolumeLink;
export const VolumeLink = token<core.VolumeLink>('@steppe/client/VolumeLink');

/** Port: the HTTP API for the tasks of the node; the application binds it. */
export type TaskApi = core.TaskApi;
export const TaskApi = token<core.TaskApi>('@steppe/client/TaskApi');

/** Port: the HTTP API of the node's Consul agent; `undefined` if the configuration has none. */
export type ConsulApi = core.ConsulApi | undefined;
export const ConsulApi = token<ConsulApi>('@steppe/client/ConsulApi');

/** Replaceable: the node's id and secret, both UUIDs. By default, they are generated and kept in the state directory. */
export type NodeIdentity = core.NodeIdentity;
export const NodeIdentity = token<core.NodeIdentity>('@steppe/client/NodeIdentity');

/** Replaceable: resolves the host names of servers. The default is `systemResolver`. */
export type HostResolver = core.HostResolver;
export const HostResolver = token<core.HostResolver>('@steppe/client/HostResolver');

/** Replaceable: measures the host, for statistics, metrics and garbage collection. */
export type HostMeter = core.HostMeter;
export const HostMeter = token<core.HostMeter>('@steppe/client/HostMeter');

/** The built-in host meter, for wrapping. */
export const DefaultHostMeter = token<core.HostMeter>('@steppe/client/DefaultHostMeter');

/** Replaceable: creates the network namespaces of groups whose drivers do not. */
export type GroupNetworks = core.GroupNetworks;
export const GroupNetworks = token<core.GroupNetworks>('@steppe/client/GroupNetworks');

/** The built-in group networks, which use `ip` and `nft`, for wrapping. */
export const DefaultGroupNetworks = token<core.GroupNetworks>('@steppe/client/DefaultGroupNetworks');

/** Contribution point: task drivers. The key is the name. */
export type TaskDriver = core.TaskDriver;
export const TaskDriver = token<core.TaskDriver>('@steppe/client/TaskDriver');

/** Contribution point: lifecycle hooks of allocations and their tasks. The key is the name. */
export type AllocationHook = core.AllocationHook;
export const AllocationHook = token<core.AllocationHook>('@steppe/client/AllocationHook');

/** Options of the `raw_exec` driver; the application binds them. */
export type RawExecOptions = core.RawExecOptions;
export const RawExecOptions = token<core.RawExecOptions>('@steppe/client/RawExecOptions');

/** Replaceable: limits the resources of processes. */
export type TaskCgroups = core.TaskCgroups;
export const TaskCgroups = token<core.TaskCgroups>('@steppe/client/TaskCgroups');

/** Options of the `exec` driver; the application may bind them. */
export type ExecOptions = core.ExecOptions;
export const ExecOptions = token<core.ExecOptions>('@steppe/client/ExecOptions');

/** Options of the `node` driver; the application may bind them. */
export type NodeDriverOptions = core.NodeDriverOptions;
export const NodeDriverOptions = token<core.NodeDriverOptions>('@steppe/client/NodeDriverOptions');

/** Replaceable: the driver `exec`. */
export const ExecDriver = token<core.TaskDriver>('@steppe/client/ExecDriver');

/** The built-in driver `exec`, for wrapping. */
export const DefaultExecDriver = token<core.TaskDriver>('@steppe/client/DefaultExecDriver');

/** Replaceable: the driver `java`. */
export const JavaDriver = token<core.TaskDriver>('@steppe/client/JavaDriver');

/** The built-in driver `java`, for wrapping. */
export const DefaultJavaDriver = token<core.TaskDriver>('@steppe/client/DefaultJavaDriver');

/** Replaceable: the driver `raw_exec`. */
export const RawExecDriver = token<core.TaskDriver>('@steppe/client/RawExecDriver');

/** The built-in driver `raw_exec`, for wrapping. */
export const DefaultRawExecDriver = token<core.TaskDriver>('@steppe/client/DefaultRawExecDriver');

/** Replaceable: the driver `node`. */
export const NodeDriver = token<core.TaskDriver>('@steppe/client/NodeDriver');

/** The built-in driver `node`, for wrapping. */
export const DefaultNodeDriver = token<core.TaskDriver>('@steppe/client/DefaultNodeDriver');

/** Contribution point: detects properties of the machine. The key is the name. */
export type Fingerprinter = core.Fingerprinter;
export const Fingerprinter = token<core.Fingerprinter>('@steppe/client/Fingerprinter');

/** Options and configured overrides of the built-in fingerprinters; the application binds them. */
export type FingerprintOptions = core.FingerprintOptions;
export const FingerprintOptions = token<core.FingerprintOptions>('@steppe/client/FingerprintOptions');

/** The built-in runtime, for wrapping. */
export const DefaultClientRuntime = token<core.ClientRuntimeImpl>('@steppe/client/DefaultClientRuntime');

/** The built-in fingerprinter `arch`. */
export const ArchFingerprinter = token<core.Fingerprinter>('@steppe/client/ArchFingerprinter');

/** The built-in fingerprinter `kernel`. */
export const KernelFingerprinter = token<core.Fingerprinter>('@steppe/client/KernelFingerprinter');

/** The built-in fingerprinter `os`. */
export const OsFingerprinter = token<core.Fingerprinter>('@steppe/client/OsFingerprinter');

/** The built-in fingerprinter `signals`. */
export const SignalsFingerprinter = token<core.Fingerprinter>('@steppe/client/SignalsFingerprinter');

/** The built-in fingerprinter `cpu`. */
export const CpuFingerprinter = token<core.Fingerprinter>('@steppe/client/CpuFingerprinter');

/** The built-in fingerprinter `memory`. */
export const MemoryFingerprinter = token<core.Fingerprinter>('@steppe/client/MemoryFingerprinter');

/** The built-in fingerprinter `storage`. */
export const StorageFingerprinter = token<core.Fingerprinter>('@steppe/client/StorageFingerprinter');

/** The built-in fingerprinter `network`. */
export const NetworkFingerprinter = token<core.Fingerprinter>('@steppe/client/NetworkFingerprinter');

/** The built-in fingerprinter `bridge`. */
export const BridgeFingerprinter = token<core.Fingerprinter>('@steppe/client/BridgeFingerprinter');

/** The built-in fingerprinter `cni`. */
export const CniFingerprinter = token<core.Fingerprinter>('@steppe/client/CniFingerprinter');

/** The built-in fingerprinter `nomad`. */
export const NomadFingerprinter = token<core.Fingerprinter>('@steppe/client/NomadFingerprinter');

/** The built-in fingerprinter `steppe.private_ports`. */
export const PrivatePortsFingerprinter = token<core.Fingerprinter>('@steppe/client/PrivatePortsFingerprinter');

/** The built-in fingerprinter `host`. */
export const HostFingerprinter = token<core.Fingerprinter>('@steppe/client/HostFingerprinter');
