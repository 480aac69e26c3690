import type { Node, NodeAddress, NodeInterface, NodeNetwork, NodeResources, ReservedResources } from '../node/node.js';
import { absent, computed, field, nested, type ComputedField } from './computed-object.js';
import { encoderOf, FLAG, INTEGER, listOf, orNull, TEXT, type JsonType } from './json-schema.js';

type Sizes = Pick<NodeResources, 'cpuShares' | 'diskMb' | 'memoryMb'>;

const INTEGERS: JsonType<readonly number[]> = listOf(INTEGER);
const FAMILY: JsonType<NodeAddress['family']> = TEXT;

const DISK = computed<Sizes>()({ DiskMB: field(INTEGER, ({ diskMb }) => diskMb) });
const MEMORY = computed<Sizes>()({ MemoryMB: field(INTEGER, ({ memoryMb }) => memoryMb) });

/** The totals that older API clients read. */
export const LEGACY_RESOURCES = computed<Sizes>()({
  CPU: field(INTEGER, ({ cpuShares }) => cpuShares),
  DiskMB: field(INTEGER, ({ diskMb }) => diskMb),
  MemoryMB: field(INTEGER, ({ memoryMb }) => memoryMb),
});

const NETWORK = computed<NodeNetwork>()({
  CIDR: field(TEXT, ({ cidr }) => cidr),
  Device: field(TEXT, ({ device }) => device),
  IP: field(TEXT, ({ ip }) => ip),
  MBits: field(INTEGER, ({ mbits }) => mbits),
  Mode: field(TEXT, () => 'host'),
});
const encodeNetwork = encoderOf(NETWORK);

/** Bridge and CNI networks have only a mode. */
const NETWORKS: ComputedField<NodeResources, { Mode: string }[]> = {
  schema: { type: 'array', items: { ...NETWORK, required: ['Mode'] } },
  encode: ({ networks, interfaces = [] }) => [
    ...interfaces.filter(({ mode }) => mode !== 'host').map(({ mode }) => ({ Mode: mode })),
    ...networks.map((network) => encodeNetwork(network)),
  ],
};

const ADDRESS = computed<NodeAddress>()({
  Address: field(TEXT, ({ address }) => address),
  Alias: field(TEXT, ({ alias }) => alias),
  Family: field(FAMILY, ({ family }) => family),
  Gateway: field(TEXT, () => ''),
  ReservedPorts: field(TEXT, ({ reservedPorts }) => reservedPorts),
});

const INTERFACE = computed<NodeInterface>()({
  Addresses: field(orNull(listOf(ADDRESS)), ({ addresses }) => (addresses.length === 0 ? undefined : addresses)),
  Device: field(TEXT, ({ device }) => device),
  MacAddress: field(TEXT, ({ macAddress }) => macAddress),
  Mode: field(TEXT, ({ mode }) => mode),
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
const CORE = computed<NodeResources>()({
  BaseSpeed: field(INTEGER, ({ coreMhz, cpuShares, totalCores }) => coreMhz ?? Math.round(cpuShares / totalCores)),
  Disable: field(FLAG, () => false),
  Grade: field(FLAG, () => true),
  GuessSpeed: field(INTEGER, () => 0),
  ID: field(INTEGER, () => 0),
  MaxSpeed: field(INTEGER, () => 0),
  NodeID: field(INTEGER, () => 0),
  SocketID: field(INTEGER, () => 0),
});
const encodeCore = encoderOf(CORE);

/** A node may have hundreds of cores, and copying one is much faster than encoding each. */
const CORES: ComputedField<NodeResources, ReturnType<typeof encodeCore>[]> = {
  schema: listOf(CORE),
  encode: (resources) => {
    const core = encodeCore(resources);
    const disabled = new Set(resources.disabledCores);
    const cores: (typeof core)[] = [];
    for (let id = 0; id < resources.totalCores; id += 1) cores.push({ ...core, Disable: disabled.has(id), ID: id });
    return cores;
  },
};

/** Steppe does not detect the NUMA topology, so it reports a single NUMA node. */
const TOPOLOGY = computed<NodeResources>()({
  Cores: CORES,
  Distances: absent(),
  Nodes: field(listOf(INTEGER), () => [0]),
  OverrideTotalCompute: field(INTEGER, () => 0),
  OverrideWitholdCompute: field(INTEGER, () => 0),
});

export const NODE_RESOURCES = computed<NodeResources>('NodeResources')({
  Cpu: nested(
    computed<NodeResources>()({
      CpuShares: field(INTEGER, ({ cpuShares }) => cpuShares),
      ReservableCpuCores: field(INTEGERS, ({ reservableCores }) => reservableCores ?? []),
      TotalCpuCores: field(INTEGER, ({ totalCores, disabledCores }) => totalCores - (disabledCores?.length ?? 0)),
    }),
  ),
  Devices: absent(),
  Disk: nested(DISK),
  MaxDynamicPort: field(INTEGER, ({ maxDynamicPort }) => maxDynamicPort),
  Memory: nested(MEMORY),
  MinDynamicPort: field(INTEGER, ({ minDynamicPort }) => minDynamicPort),
  Networks: NETWORKS,
  NodeNetworks: field(listOf(INTERFACE), ({ interfaces, networks }) => interfaces ?? networks.map(interfaceOf)),
  Processors: nested(computed<NodeResources>()({ Topology: nested(TOPOLOGY) })),
});

export const RESERVED_RESOURCES = computed<ReservedResources>('NodeReservedResources')({
  Cpu: nested(
    computed<ReservedResources>()({
      CpuShares: field(INTEGER, ({ cpuShares }) => cpuShares),
      ReservedCpuCores: field(orNull(INTEGERS), ({ cores }) => cores),
    }),
  ),
  Disk: nested(DISK),
  Memory: nested(MEMORY),
  Networks: nested(computed<ReservedResources>()({ ReservedHostPorts: field(TEXT, ({ ports }) => ports) })),
});

/** The fields that `?resources=true` adds to the node list. */
export const encodeNodeResources = ({ resources, reserved }: Node) => ({
  NodeResources: encoderOf(NODE_RESOURCES)(resources),
  ReservedResources: encoderOf(RESERVED_RESOURCES)(reserved),
});
