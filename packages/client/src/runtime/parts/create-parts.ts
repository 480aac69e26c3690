import { collectByKey, type Clock, type Logger, type Metrics, type Random } from '@steppe/runtime';
import type { NodeNetworks } from '../../alloc/alloc-network.js';
import type { Allocations } from '../../alloc/allocations.js';
import { DriverWatch } from '../../drivers/driver-watch.js';
import type { GroupNetworks } from '../../drivers/group-networks.js';
import type { TaskDriver } from '../../drivers/task-driver.js';
import type { Fingerprinter } from '../../fingerprint/fingerprinter.js';
import { DiskPressure } from '../../gc/disk-pressure.js';
import { measureDiskUsers } from '../../gc/disk-users.js';
import { GarbageCollector, type GarbageCollectorOptions } from '../../gc/garbage-collector.js';
import type { AllocationHook } from '../../hooks/allocation-hook.js';
import { HostMeterImpl, type HostMeter } from '../../host/host-meter.js';
import { runProgram } from '../../host/run-program.js';
import { machineId } from '../../identity/node-claim.js';
import { loadNodeIdentity, type NodeIdentity } from '../../identity/node-identity.js';
import { NamespaceNetworks } from '../../networks/namespace-networks.js';
import { DEFAULT_FINGERPRINT_TIMEOUT_MS, type ClientRuntimeOptions } from '../../options.js';
import { RegionGuard } from '../../region/region-guard.js';
import { FileRegionStore, noRegionStore } from '../../region/region-record.js';
import type { AllocLink } from '../../servers/alloc-link.js';
import type { IngressLink } from '../../servers/ingress-link.js';
import type { HostResolver } from '../../servers/server-address.js';
import type { ServerFinder } from '../../servers/server-finder.js';
import type { ServerLink } from '../../servers/server-link.js';
import type { ServerList } from '../../servers/server-list.js';
import type { VolumeLink } from '../../servers/volume-link.js';
import { HostVolumeManager } from '../../volumes/host-volume-manager.js';
import { MkdirPlugin } from '../../volumes/mkdir-plugin.js';
import { VolumeHolds } from '../../volumes/transfer/volume-holds.js';
import { LocalNode } from '../local-node.js';
import { NodeSession } from '../node-session.js';
import { NodeStorage } from '../node-storage.js';
import { permittedNames } from '../permitted-names.js';
import { createAllocations } from './allocation-parts.js';
import { createServerParts } from './server-parts.js';
import { taskAbilities } from '../../drivers/task-abilities.js';
import type { CsiHost, CsiLink, CsiService } from '../../volumes/csi-service.js';

export interface ClientRuntimeDeps {
  readonly link: ServerLink;
  /** Without it, the node runs no allocations. */
  readonly allocLink?: AllocLink | undefined;
  /** Without it, stops do not wait for the ingress. */
  readonly ingressLink?: IngressLink | undefined;
  /** Without it, volumes cannot be created on the node. */
  readonly volumeLink?: VolumeLink | undefined;
  readonly drivers?: readonly TaskDriver[];
  /** Lifecycle hooks of allocations and their tasks. */
  readonly hooks?: readonly AllocationHook[];
  readonly fingerprinters: readonly Fingerprinter[];
  /** Creates networks for groups whose drivers create none; default: with the programs `ip` and `nft`. */
  readonly groupNetworks?: GroupNetworks;
  readonly resolve: HostResolver;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The parts that `clientModule` injects, because modules can replace or contribute them. */
interface InjectedParts extends Pick<NodeNetworks, 'nameServer'> {
  readonly identity?: NodeIdentity;
  readonly storage?: NodeStorage;
  readonly hostMeter?: HostMeter;
  readonly finders?: readonly ServerFinder[];
  readonly csi?: CsiService | undefined;
  readonly csiLink?: CsiLink | undefined;
}

/** The parts that the runtime itself calls. */
export interface RuntimeParts {
  readonly options: ClientRuntimeOptions;
  readonly identity: NodeIdentity;
  readonly storage: NodeStorage;
  readonly servers: ServerList;
  readonly region: RegionGuard;
  readonly localNode: LocalNode;
  readonly holds: VolumeHolds;
  readonly hostMeter: HostMeter;
  readonly allocations: Allocations;
  readonly collector: GarbageCollector;
  readonly diskPressure?: DiskPressure;
  readonly session: NodeSession;
  readonly csi?: { readonly service: CsiService; readonly host: CsiHost } | undefined;
  /** Aborted when the client stops. */
  readonly shutdown: AbortController;
  readonly clock: Clock;
}

const DEFAULT_GC: GarbageCollectorOptions = { intervalMs: 60_000, maxDiskPercent: 80, maxInodePercent: 70 };

/**
 * Wires a client, with or without a container.
 * @throws CLIENT_IDENTITY_INVALID; an `Error` if two fingerprinters, drivers or hooks have the same name
 */
export function createParts(options: ClientRuntimeOptions, deps: ClientRuntimeDeps & InjectedParts): RuntimeParts {
  const { allocLink, volumeLink, csi, csiLink, drivers = [], hooks = [], clock, logger } = deps;
  const {
    identity = loadNodeIdentity(options.stateFolder, deps),
    storage = new NodeStorage(options, { identity, clock, logger }),
    hostMeter = createHostMeter({ storage, clock }),
    groupNetworks = createGroupNetworks({ logger }),
  } = deps;
  const shutdown = new AbortController();
  const machine = machineId(storage.statePath(''), clock);
  const region = createRegionGuard(storage, machine, logger);
  const { servers, caller, discovery, rebalancer } = createServerParts(options, { ...deps, storage });
  const refresh = (): void => {
    if (localNode.registration !== undefined) session.refresh();
  };
  const holds = new VolumeHolds({ logger, onChange: refresh });
  const shared = { ...deps, allocLink, hooks, identity, storage, region, caller, holds };

  const enabledDrivers = selectDrivers(options, drivers);
  const timeoutMs = options.fingerprintTimeoutMs ?? DEFAULT_FINGERPRINT_TIMEOUT_MS;
  const driverWatch = new DriverWatch(enabledDrivers.values(), { nodeId: identity.id, timeoutMs }, deps);
  const volumes =
    volumeLink &&
    new HostVolumeManager({
      ...shared,
      link: volumeLink,
      plugins: [new MkdirPlugin(storage.volumesRoot)],
      file: storage.statePath('volumes.json'),
    });
  const disk = {
    usage: () => hostMeter.allocDisk(),
    collectOldest: (): Promise<boolean> => allocations.collectOldest(),
    clock,
    logger,
  };
  const diskPressure: DiskPressure = new DiskPressure(options.diskPressure ?? {}, {
    ...disk,
    measureUsers: (signal) => measureDiskUsers(allocations.ids(), localNode.hostVolumes.offered, storage, signal),
    runners: () => allocations.runners(),
    fingerprintStorage: (signal) => localNode.fingerprintStorage(signal),
    onChange: () => session.refresh(),
  });
  const localNode = new LocalNode(options, { ...shared, drivers, enabledDrivers, driverWatch, volumes, diskPressure });

  const allocations = createAllocations({
    ...shared,
    options,
    servers,
    shutdown,
    localNode,
    drivers,
    enabledDrivers,
    groupNetworks,
  });
  const collector = new GarbageCollector({ ...DEFAULT_GC, ...options.garbage }, disk);
  const session = new NodeSession(options, {
    ...shared,
    machine,
    discovery,
    rebalancer,
    localNode,
    allocations,
    volumes,
    diskPressure,
  });
  const host: CsiHost | undefined = csiLink && {
    nodeId: identity.id,
    directory: storage.statePath('csi'),
    claim: (query, signal) => caller.call((server) => csiLink.claim(server, identity, query, signal), { signal }),
    allocationPhase: (id) => allocations.phaseOf(id),
    abilities: (task) => taskAbilities(enabledDrivers.get(task.driver), task),
    onPluginsChanged: refresh,
  };
  return {
    options,
    identity,
    storage,
    servers,
    region,
    localNode,
    holds,
    hostMeter,
    allocations,
    collector,
    diskPressure,
    session,
    csi: csi && host && { service: csi, host },
    shutdown,
    clock,
  };
}

export const createHostMeter = ({ storage, clock }: Pick<RuntimeParts, 'storage' | 'clock'>): HostMeter =>
  new HostMeterImpl({ allocDirectory: storage.allocRoot }, { clock });

export const createGroupNetworks = ({ logger }: { readonly logger: Logger }): GroupNetworks =>
  new NamespaceNetworks({ run: runProgram, logger: logger.named('network') });

function createRegionGuard(storage: NodeStorage, machine: string, logger: Logger): RegionGuard {
  const file = storage.statePath('region.json');
  return new RegionGuard({
    store: file === undefined ? noRegionStore : new FileRegionStore(file, { logger }),
    machine,
    logger,
  });
}

function selectDrivers(
  { lists = {} }: ClientRuntimeOptions,
  drivers: readonly TaskDriver[],
): ReadonlyMap<string, TaskDriver> {
  const isAllowed = permittedNames('driver', lists);
  const allowed = drivers.filter(({ name }) => isAllowed(name));
  return collectByKey('TaskDriver', allowed, ({ name }) => name);
}
