import { RpcAllocLink, RpcServerLink, RpcVolumeLink, UsageReporter } from '@steppe/agent-core/internal';
import { systemResolver } from '@steppe/client';
import {
  AllocReporter,
  createServerParts,
  HostVolumeManager,
  NodeSession,
  noRegionStore,
  RegionGuard,
} from '@steppe/client/internal';
import type { RpcSecurity } from '@steppe/rpc';
import { Http2RpcClient, ReverseLink } from '@steppe/rpc';
import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { Secret } from '@steppe/values';
import { nodeDescription } from './node-description.js';
import type { AllocationCounts } from './simulated-allocations.js';
import { SimulatedAllocations } from './simulated-allocations.js';
import { simulatedSampler } from './simulated-sampler.js';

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
  const allocLink = new RpcAllocLink(rpc, logger);
  const region = new RegionGuard({ store: noRegionStore, logger });
  const settings = { seeds: () => seeds, introToken: new Secret(introToken) };
  const base = { ...deps, identity, link: new RpcServerLink(rpc) };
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
    volumes: new HostVolumeManager({ ...base, caller, link: new RpcVolumeLink(rpc), plugins: [], file: undefined }),
  });
  const reverse = new ReverseLink(REVERSE_PINGS, {
    ...deps,
    self: () => ({ identity: self, secret: identity.secret }),
    servers: () => servers.all(),
    endpoints: [],
  });
  void session.run(registration, lifetime);
  const usage = new UsageReporter({
    client: { nodeId: identity.id, nodeSecret: identity.secret, servers: () => servers.all() },
    sampler: simulatedSampler(allocations, deps),
    rpc,
    logger,
  });
  void session.registered.then(() => Promise.all([reverse.start(), usage.start()]));
  return { allocations, isReady: () => session.state.status === 'ready', server: () => servers.all()[0] };
}
