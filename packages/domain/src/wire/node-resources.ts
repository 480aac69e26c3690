import type { Node, NodeAddress, NodeInterface, NodeNetwork, NodeResources, ReservedResources } from '../node/node.js';
import type { WireView } from './wire-view.js';
import {
  absent,
  arrayOf,
  BOOLEAN,
  field,
  INTEGER,
  INTEGERS,
  nullable,
  objectView,
  plain,
  STRING,
} from './wire-view.js';

type Sizes = Pick<NodeResources, 'cpuShares' | 'diskMb' | 'memoryMb'>;

const DISK = objectView<Sizes>()({ DiskMB: field(INTEGER, ({ diskMb }) => diskMb) });
const MEMORY = objectView<Sizes>()({ MemoryMB: field(INTEGER, ({ memoryMb }) => memoryMb) });

/** The totals that older API clients read. */
export const LEGACY_RESOURCES = objectView<Sizes>()({
  CPU: field(INTEGER, ({ cpuShares }) => cpuShares),
  DiskMB: field(INTEGER, ({ diskMb }) => diskMb),
  MemoryMB: field(INTEGER, ({ memoryMb }) => memoryMb),
});

const NETWORK = objectView<NodeNetwork>()({
  CIDR: field(STRING, ({ cidr }) => cidr),
  Device: field(STRING, ({ device }) => device),
  IP: field(STRING, ({ ip }) => ip),
  MBits: field(INTEGER, ({ mbits }) => mbits),
  Mode: field(STRING, () => 'host'),
});

/** Bridge and CNI networks have only a mode. */
const NETWORKS: WireView<NodeResources, { Mode: string }[]> = {
  schema: { type: 'array', items: { ...NETWORK.schema, required: ['Mode'] } },
  encode: ({ networks, interfaces = [] }) => [
    ...interfaces.filter(({ mode }) => mode !== 'host').map(({ mode }) => ({ Mode: mode })),
    ...networks.map((network) => NETWORK.encode(network)),
  ],
};

const ADDRESS = objectView<NodeAddress>()({
  Address: field(STRING, ({ address }) => address),
  Alias: field(STRING, ({ alias }) => alias),
  Family: field(plain<NodeAddress['family']>(STRING.schema), ({ family }) => family),
  Gateway: field(STRING, () => ''),
  ReservedPorts: field(STRING, ({ reservedPorts }) => reservedPorts),
});

const INTERFACE = objectView<NodeInterface>()({
  Addresses: field(nullable(arrayOf(ADDRESS)), ({ addresses }) => (addresses.length === 0 ? undefined : addresses)),
  Device: field(STRING, ({ device }) => device),
  MacAddress: field(STRING, ({ macAddress }) => macAddress),
  Mode: field(STRING, ({ mode }) => mode),
  Speed: field(INTEGER, ({ speedMbits }) => speedMbits),
});

/** Nodes of earlier versions report only the addresses of their main interface. */
const interfaceOf = ({ device, ip, mbits }: NodeNetwork): NodeInterface => ({
  mode: 'host',
  device,
  macAddress: '',
  speedMbits: mbits,
  addresses: [{ address: ip, alias: 'default', family: ip.includes(':') ? 'ipv6' : 'ipv4', reservedPorts: '' }],
});

/** What all cores of a node have in common; {@link CORES} sets `Disable` and `ID`. */
const CORE = objectView<NodeResources>()({
  BaseSpeed: field(INTEGER, ({ coreMhz, cpuShares, totalCores }) => coreMhz ?? Math.round(cpuShares / totalCores)),
  Disable: field(BOOLEAN, () => false),
  Grade: field(BOOLEAN, () => true),
  GuessSpeed: field(INTEGER, () => 0),
  ID: field(INTEGER, () => 0),
  MaxSpeed: field(INTEGER, () => 0),
  NodeID: field(INTEGER, () => 0),
  SocketID: field(INTEGER, () => 0),
});

/** A node may have hundreds of cores, and copying one is much faster than encoding each. */
const CORES: WireView<NodeResources, ReturnType<typeof CORE.encode>[]> = {
  schema: arrayOf(CORE).schema,
  encode: (resources) => {
    const core = CORE.encode(resources);
    const disabled = new Set(resources.disabledCores);
    const cores: (typeof core)[] = [];
    for (let id = 0; id < resources.totalCores; id += 1) cores.push({ ...core, Disable: disabled.has(id), ID: id });
    return cores;
  },
};

/** Steppe does not detect the NUMA topology, so it reports a single NUMA node. */
const TOPOLOGY = objectView<NodeResources>()({
  Cores: CORES,
  Distances: absent(),
  Nodes: field(arrayOf(INTEGER), () => [0]),
  OverrideTotalCompute: field(INTEGER, () => 0),
  OverrideWitholdCompute: field(INTEGER, () => 0),
});

export const NODE_RESOURCES = objectView<NodeResources>('NodeResources')({
  Cpu: objectView<NodeResources>()({
    CpuShares: field(INTEGER, ({ cpuShares }) => cpuShares),
    ReservableCpuCores: field(INTEGERS, ({ reservableCores }) => reservableCores ?? []),
    TotalCpuCores: field(INTEGER, ({ totalCores, disabledCores }) => totalCores - (disabledCores?.length ?? 0)),
  }),
  Devices: absent(),
  Disk: DISK,
  MaxDynamicPort: field(INTEGER, ({ maxDynamicPort }) => maxDynamicPort),
  Memory: MEMORY,
  MinDynamicPort: field(INTEGER, ({ minDynamicPort }) => minDynamicPort),
  Networks: NETWORKS,
  NodeNetworks: field(arrayOf(INTERFACE), ({ interfaces, networks }) => interfaces ?? networks.map(interfaceOf)),
  Processors: objectView<NodeResources>()({ Topology: TOPOLOGY }),
});

export const RESERVED_RESOURCES = objectView<ReservedResources>('NodeReservedResources')({
  Cpu: objectView<ReservedResources>()({
    CpuShares: field(INTEGER, ({ cpuShares }) => cpuShares),
    ReservedCpuCores: field(nullable(INTEGERS), ({ cores }) => cores),
  }),
  Disk: DISK,
  Memory: MEMORY,
  Networks: objectView<ReservedResources>()({ ReservedHostPorts: field(STRING, ({ ports }) => ports) }),
});

/** The fields that `?resources=true` adds to the node list. */
export const encodeNodeResources = ({ resources, reserved }: Node) => ({
  NodeResources: NODE_RESOURCES.encode(resources),
  ReservedResources: RESERVED_RESOURCES.encode(reserved),
});
