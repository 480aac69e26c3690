import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import type { Allocations } from '../../alloc/allocations.js';
import type { DriverWatch } from '../../drivers/driver-watch.js';
import type { GroupNetworks } from '../../drivers/group-networks.js';
import type { TaskDriver } from '../../drivers/task-driver.js';
import type { Fingerprinter } from '../../fingerprint/fingerprinter.js';
import type { GarbageCollector } from '../../gc/garbage-collector.js';
import type { AllocationHook } from '../../hooks/allocation-hook.js';
import type { HostMeter } from '../../host/host-meter.js';
import type { NodeIdentity } from '../../identity/node-identity.js';
import type { ClientRuntimeOptions } from '../../options.js';
import type { RegionGuard } from '../../region/region-guard.js';
import type { AllocLink } from '../../servers/alloc-link.js';
import type { HostResolver } from '../../servers/server-address.js';
import type { ServerCaller } from '../../servers/server-caller.js';
import type { ServerDiscovery } from '../../servers/server-discovery.js';
import type { ServerLink } from '../../servers/server-link.js';
import type { ServerList } from '../../servers/server-list.js';
import type { ServerRebalancer } from '../../servers/server-rebalancer.js';
import type { VolumeLink } from '../../servers/volume-link.js';
import type { HostVolumeManager } from '../../volumes/host-volume-manager.js';
import type { LocalNode } from '../local-node.js';
import type { NodeSession } from '../node-session.js';
import type { NodeStorage } from '../node-storage.js';

/** Everything that a client runtime is made of, by the names under which its factories receive it. */
interface ClientParts {
  readonly options: ClientRuntimeOptions;
  readonly link: ServerLink;
  readonly allocLink: AllocLink | undefined;
  readonly volumeLink: VolumeLink | undefined;
  readonly drivers: readonly TaskDriver[];
  readonly hooks: readonly AllocationHook[];
  readonly fingerprinters: readonly Fingerprinter[];
  readonly resolve: HostResolver;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;

  /** Aborted when the client stops. */
  readonly shutdown: AbortController;
  readonly servers: ServerList;
  readonly caller: ServerCaller;
  readonly discovery: ServerDiscovery;
  readonly rebalancer: ServerRebalancer;
  readonly identity: NodeIdentity;
  readonly storage: NodeStorage;
  readonly region: RegionGuard;
  /** The drivers that the configuration allows, by name. */
  readonly enabledDrivers: ReadonlyMap<string, TaskDriver>;
  readonly driverWatch: DriverWatch;
  readonly volumes: HostVolumeManager | undefined;
  readonly localNode: LocalNode;
  readonly hostMeter: HostMeter;
  readonly groupNetworks: GroupNetworks;
  readonly allocations: Allocations;
  readonly collector: GarbageCollector;
  readonly session: NodeSession;
}

/** The parts that a factory needs. */
export type Parts<Name extends keyof ClientParts> = Pick<ClientParts, Name>;

/** The parts that the runtime itself calls. */
export type RuntimeParts = Parts<
  | 'options'
  | 'identity'
  | 'storage'
  | 'servers'
  | 'region'
  | 'localNode'
  | 'hostMeter'
  | 'allocations'
  | 'collector'
  | 'session'
  | 'shutdown'
  | 'clock'
>;
