import { msToNanoseconds } from '@steppe/values';
import type {
  DrainRecord,
  DrainStrategy,
  DriverInfo,
  Node,
  NodeEvent,
  NodeNetwork,
  NodeResources,
} from '../node/node.js';
import { drainDeadlineMs } from '../node/node.js';
import { encodeTimestamp } from './timestamp.js';

const encodeDriver = (driver: DriverInfo) => ({
  Attributes: driver.attributes,
  Detected: driver.detected,
  HealthDescription: driver.healthDescription,
  Healthy: driver.healthy,
  UpdateTime: encodeTimestamp(driver.updateTimeMs),
});

const encodeDrivers = (node: Node) =>
  Object.fromEntries(Object.entries(node.drivers).map(([name, driver]) => [name, encodeDriver(driver)]));

const encodeEvent = (event: NodeEvent) => ({
  CreateIndex: event.createIndex,
  Details: Object.keys(event.details).length === 0 ? null : event.details,
  Message: event.message,
  Subsystem: event.subsystem,
  Timestamp: encodeTimestamp(event.timestampMs),
});

const encodeHostVolumes = ({ hostVolumes = {} }: Node) =>
  Object.fromEntries(
    Object.entries(hostVolumes).map(([name, { path, readOnly, created }]) => [
      name,
      { ID: created?.id ?? '', Name: name, Path: path, ReadOnly: readOnly },
    ]),
  );

/** Go's zero time, Unix milliseconds. */
const NO_TIME_MS = -62_135_596_800_000;

const encodeDrainStrategy = (drain: DrainStrategy) => ({
  Deadline: drain.deadlineMs < 0 ? -1 : Number(msToNanoseconds(drain.deadlineMs)),
  ForceDeadline: encodeTimestamp(drainDeadlineMs(drain) ?? NO_TIME_MS),
  IgnoreSystemJobs: drain.ignoreSystemJobs,
  StartedAt: encodeTimestamp(drain.startedAtMs),
});

const encodeDrainRecord = (drain: DrainRecord) => ({
  AccessorID: drain.accessorId,
  Meta: drain.meta,
  StartedAt: encodeTimestamp(drain.startedAtMs),
  Status: drain.status,
  UpdatedAt: encodeTimestamp(drain.updatedAtMs),
});

/** One row of `GET /v1/nodes`. */
export function encodeNodeStub(node: Node) {
  return {
    Address: node.httpAddress.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1'),
    Attributes: null,
    CreateIndex: node.createIndex,
    Datacenter: node.datacenter,
    Drain: node.drain !== undefined,
    Drivers: encodeDrivers(node),
    HostVolumes: encodeHostVolumes(node),
    ID: node.id,
    LastDrain: node.lastDrain === undefined ? null : encodeDrainRecord(node.lastDrain),
    ModifyIndex: node.modifyIndex,
    Name: node.name,
    NodeClass: node.nodeClass,
    NodePool: node.nodePool,
    NodeResources: null,
    ReservedResources: null,
    SchedulingEligibility: node.schedulingEligibility,
    Status: node.status,
    StatusDescription: node.statusDescription,
    Version: node.attributes['nomad.version'] ?? '',
  };
}

const encodeNetworks = ({ networks, interfaces = [] }: NodeResources) => [
  ...interfaces.filter(({ mode }) => mode !== 'host').map(({ mode }) => ({ Mode: mode })),
  ...networks.map(({ cidr, device, ip, mbits }) => ({
    CIDR: cidr,
    Device: device,
    IP: ip,
    MBits: mbits,
    Mode: 'host',
  })),
];

/** Nodes of earlier versions have only the addresses of their main interface. */
const encodeInterfaces = ({ interfaces, networks }: NodeResources) =>
  interfaces?.map(({ mode, device, macAddress, speedMbits, addresses }) => ({
    Addresses:
      addresses.length === 0
        ? null
        : addresses.map(({ family, alias, address, reservedPorts }) => ({
            Address: address,
            Alias: alias,
            Family: family,
            Gateway: '',
            ReservedPorts: reservedPorts,
          })),
    Device: device,
    MacAddress: macAddress,
    Mode: mode,
    Speed: speedMbits,
  })) ?? networks.map(encodeNodeNetwork);

const encodeHostNetworks = ({ hostNetworks = {} }: Node) => {
  const entries = Object.entries(hostNetworks);
  if (entries.length === 0) return null;
  return Object.fromEntries(
    entries.map(([key, { name, cidr, interface: device, reservedPorts }]) => [
      key,
      { CIDR: cidr, Interface: device, Name: name, ReservedPorts: reservedPorts },
    ]),
  );
};

/** Resource totals, as included in both the list entry and the full node. */
export function encodeNodeResources(node: Node) {
  const { resources, reserved } = node;
  return {
    NodeResources: {
      Cpu: {
        CpuShares: resources.cpuShares,
        ReservableCpuCores: resources.reservableCores ?? [],
        TotalCpuCores: resources.totalCores - (resources.disabledCores?.length ?? 0),
      },
      Devices: null,
      Disk: { DiskMB: resources.diskMb },
      MaxDynamicPort: resources.maxDynamicPort,
      Memory: { MemoryMB: resources.memoryMb },
      MinDynamicPort: resources.minDynamicPort,
      Networks: encodeNetworks(resources),
      NodeNetworks: encodeInterfaces(resources),
      Processors: { Topology: encodeTopology(resources) },
    },
    ReservedResources: {
      Cpu: { CpuShares: reserved.cpuShares, ReservedCpuCores: reserved.cores ?? null },
      Disk: { DiskMB: reserved.diskMb },
      Memory: { MemoryMB: reserved.memoryMb },
      Networks: { ReservedHostPorts: reserved.ports },
    },
  };
}

const encodeNodeNetwork = ({ device, ip, mbits }: NodeNetwork) => ({
  Addresses: [
    { Address: ip, Alias: 'default', Family: ip.includes(':') ? 'ipv6' : 'ipv4', Gateway: '', ReservedPorts: '' },
  ],
  Device: device,
  MacAddress: '',
  Mode: 'host',
  Speed: mbits,
});

/** Steppe does not detect where cores are, so it shows them as one NUMA node. */
const encodeTopology = (
  { totalCores, cpuShares, coreMhz, disabledCores }: NodeResources,
  disabled = new Set(disabledCores),
) => ({
  Cores: Array.from({ length: totalCores }, (_, id) => ({
    BaseSpeed: coreMhz ?? Math.round(cpuShares / totalCores),
    Disable: disabled.has(id),
    Grade: true,
    GuessSpeed: 0,
    ID: id,
    MaxSpeed: 0,
    NodeID: 0,
    SocketID: 0,
  })),
  Distances: null,
  Nodes: [0],
  OverrideTotalCompute: 0,
  OverrideWitholdCompute: 0,
});

/** `GET /v1/node/:id`. A {@link Node} never contains the node's secret, so `SecretID` is always empty. */
export function encodeNode(node: Node) {
  const { resources, reserved } = node;
  return {
    ...encodeNodeResources(node),
    Attributes: node.attributes,
    CSIControllerPlugins: {},
    CSINodePlugins: {},
    CgroupParent: '',
    ComputedClass: node.computedClass,
    CreateIndex: node.createIndex,
    Datacenter: node.datacenter,
    Drain: node.drain !== undefined,
    DrainStrategy: node.drain === undefined ? null : encodeDrainStrategy(node.drain),
    Drivers: encodeDrivers(node),
    Events: node.events.map(encodeEvent),
    GCVolumesOnNodeGC: node.gcVolumesOnNodeGc ?? false,
    HTTPAddr: node.httpAddress,
    HostNetworks: encodeHostNetworks(node),
    HostVolumes: encodeHostVolumes(node),
    ID: node.id,
    IdentitySigningKeyID: '',
    LastAllocUpdateIndex: node.lastAllocUpdateIndex ?? 0,
    LastDrain: node.lastDrain === undefined ? null : encodeDrainRecord(node.lastDrain),
    LastMissedHeartbeatIndex: node.lastMissedHeartbeatIndex ?? 0,
    Links: {},
    Meta: node.meta,
    ModifyIndex: node.modifyIndex,
    Name: node.name,
    NodeClass: node.nodeClass,
    NodeMaxAllocs: node.maxAllocs ?? 0,
    NodePool: node.nodePool,
    Reserved: {
      CPU: reserved.cpuShares,
      DiskMB: reserved.diskMb,
      MemoryMB: reserved.memoryMb,
    },
    Resources: {
      CPU: resources.cpuShares,
      DiskMB: resources.diskMb,
      MemoryMB: resources.memoryMb,
    },
    SchedulingEligibility: node.schedulingEligibility,
    SecretID: '',
    Status: node.status,
    StatusDescription: node.statusDescription,
    StatusUpdatedAt: node.statusUpdatedAt,
    TLSEnabled: node.tlsEnabled,
  };
}
