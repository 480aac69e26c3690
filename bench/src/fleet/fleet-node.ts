import { RpcAllocLink, RpcServerLink, RpcVolumeLink, UsageReporter, VolumeChanges } from '@steppe/agent-core/internal';
import {
  AllocReporter,
  createServerParts,
  HostVolumeManager,
  NodeSession,
  noRegionStore,
  RegionGuard,
  systemResolver,
  type UsageSampler,
} from '@steppe/client/internal';
import type { NodeRegistration } from '@steppe/domain';
import { USAGE_INTERVAL_MS } from '@steppe/domain/internal';
import { Http2RpcClient, ReverseLink, type RpcSecurity } from '@steppe/rpc';
import { sleep, type Clock, type Logger, type Metrics, type Random } from '@steppe/runtime';
import { Secret } from '@steppe/values';
import { SimulatedAllocations, type AllocationCounts } from './simulated-allocations.js';

export interface FleetNodeDeps {
  /** RPC addresses of the servers. */
  readonly seeds: readonly string[];
  readonly security: RpcSecurity;
  readonly counts: AllocationCounts;
  readonly isReportingUsage: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

export interface FleetNode {
  readonly allocations: Pick<SimulatedAllocations, 'has' | 'toggle'>;
  isReady(): boolean;
  /** RPC address of the server that it calls. */
  server(): string | undefined;
}

/** As a client agent pings on its reverse link. */
const REVERSE_PINGS = { keepAliveIntervalMs: 5_000, keepAliveTimeoutMs: 5_000 };

const RACKS = 20;

const ATTRIBUTES = {
  'cpu.arch': 'amd64',
  'cpu.frequency': '3000',
  'cpu.modelname': 'Simulated processor',
  'cpu.numcores': '16',
  'cpu.reservablecores': '16',
  'cpu.totalcompute': '48000',
  'cpu.usablecompute': '48000',
  'driver.raw_exec': '1',
  'kernel.arch': 'x86_64',
  'kernel.name': 'linux',
  'kernel.version': '6.1.0',
  'memory.totalbytes': `${4 * 2 ** 30}`,
  'nomad.service_discovery': 'true',
  'nomad.version': '2.0.6',
  'os.cgroups.version': '2',
  'os.name': 'debian',
  'os.version': '12',
};

interface SimulatedSamplerDeps {
  readonly isReportingUsage: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Starts a node that runs until the process ends. Its connections, heartbeats, polls, reports and retries are those of
 * a client agent; only its machine and tasks are simulated.
 */
export function startFleetNode(number: number, deps: FleetNodeDeps, introToken = ''): FleetNode {
  const { seeds, counts, random, logger } = deps;
  const identity = { id: random.uuid(), secret: new Secret(random.uuid()) };
  const self = { role: 'client', region: 'global', id: identity.id } as const;
  const registration = nodeDescription(identity.id, number);
  const lifetime = { signal: new AbortController().signal };
  const rpc = new Http2RpcClient({}, { ...deps, self: () => self });
  const volumeChanges = new VolumeChanges(deps.clock);
  const allocLink = new RpcAllocLink(rpc, logger, volumeChanges);
  const region = new RegionGuard({ store: noRegionStore, machine: identity.id, logger });
  const settings = { seeds: () => seeds, introToken: new Secret(introToken) };
  const base = { ...deps, identity, link: new RpcServerLink(rpc, logger) };
  const { servers, caller, discovery, rebalancer } = createServerParts(settings, { ...base, resolve: systemResolver });
  const reporter = new AllocReporter({
    ...deps,
    send: async (reports) => {
      const options = { ...lifetime, epoch: region.epoch };
      await caller.call((server) => allocLink.updateAllocs(server, identity, reports, options), lifetime);
      allocations.acknowledge(reports);
    },
    onAcknowledged: () => undefined,
  });
  const allocations: SimulatedAllocations = new SimulatedAllocations(reporter, counts);
  const unchanging = async (): Promise<void> => undefined;
  const session = new NodeSession(settings, {
    ...base,
    machine: identity.id,
    allocLink,
    caller,
    region,
    allocations,
    hooks: [],
    discovery,
    rebalancer,
    localNode: {
      refresh: () => registration,
      whyNotReady: undefined,
      watchFingerprints: unchanging,
      watchDrivers: unchanging,
    },
    volumes: new HostVolumeManager({
      ...base,
      caller,
      link: new RpcVolumeLink(rpc, volumeChanges),
      holds: { hold: unchanging, load: () => Promise.resolve(false) },
      plugins: [],
      file: undefined,
    }),
  });
  const reverse = new ReverseLink(REVERSE_PINGS, {
    ...deps,
    self: () => ({ identity: self, secret: identity.secret }),
    servers: () => servers.all(),
    endpoints: [],
  });
  void session.run(registration, lifetime);
  const usage = new UsageReporter({
    client: {
      nodeId: identity.id,
      nodeSecret: identity.secret,
      servers: () => servers.all(),
      pendingRegistration: () => undefined,
    },
    sampler: simulatedSampler(allocations, deps),
    rpc,
    logger,
  });
  void session.registered.then(() => Promise.all([reverse.start(), usage.start()]));
  return { allocations, isReady: () => session.state.status === 'ready', server: () => servers.all()[0] };
}

/** A Linux machine with room for 32 tasks of 128 MiB. */
function nodeDescription(id: string, number: number): NodeRegistration {
  const name = `node-${number}`;
  const ip = `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`;
  return {
    id,
    name,
    datacenter: 'dc1',
    nodeClass: '',
    nodePool: 'default',
    httpAddress: `${ip}:4646`,
    tlsEnabled: false,
    attributes: { ...ATTRIBUTES, 'unique.hostname': name, 'unique.network.ip-address': ip },
    meta: { rack: `r${number % RACKS}` },
    drivers: {
      raw_exec: { detected: true, healthy: true, healthDescription: 'Healthy', attributes: {}, updateTimeMs: 0 },
    },
    resources: {
      cpuShares: 48_000,
      totalCores: 16,
      memoryMb: 4_096,
      diskMb: 500_000,
      networks: [{ device: 'eth0', ip, cidr: `${ip}/32`, mbits: 1_000 }],
      minDynamicPort: 20_000,
      maxDynamicPort: 32_000,
    },
    reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  };
}

/** Makes up the usage of a node and its allocations, as often as a client agent samples it. */
const simulatedSampler = (
  allocations: SimulatedAllocations,
  { isReportingUsage, clock, random }: SimulatedSamplerDeps,
): Pick<UsageSampler, 'run'> => ({
  run: async (onSample) => {
    const amounts = () => ({ cpuMhz: Math.round(100 * random.next()), memoryBytes: Math.round(1e8 * random.next()) });
    await sleep(clock, USAGE_INTERVAL_MS * random.next());
    clock.setTicker(USAGE_INTERVAL_MS, () => {
      if (!isReportingUsage()) return;
      onSample({ host: amounts(), allocations: allocations.ids().map((id) => ({ id, ...amounts() })) });
    });
  },
});
