import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import type { GroupNetworks } from '../../drivers/group-networks.js';
import type { TaskDriver } from '../../drivers/task-driver.js';
import type { Fingerprinter } from '../../fingerprint/fingerprinter.js';
import type { AllocationHook } from '../../hooks/allocation-hook.js';
import type { ClientRuntimeOptions } from '../../options.js';
import type { AllocLink } from '../../servers/alloc-link.js';
import type { HostResolver } from '../../servers/server-address.js';
import type { ServerLink } from '../../servers/server-link.js';
import type { VolumeLink } from '../../servers/volume-link.js';
import { createAllocations, createCollector, createGroupNetworks } from './allocation-parts.js';
import type { RuntimeParts } from './client-parts.js';
import {
  createDriverWatch,
  createHostMeter,
  createIdentity,
  createLocalNode,
  createRegionGuard,
  createStorage,
  createVolumeManager,
  selectDrivers,
} from './node-parts.js';
import { createCaller, createDiscovery, createRebalancer, createServerList, createSession } from './server-parts.js';

export interface ClientRuntimeDeps {
  readonly link: ServerLink;
  /** Without it, the node runs no allocations. */
  readonly allocLink?: AllocLink | undefined;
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

/**
 * Creates the default parts for programs without a container. It calls the same factories as `clientModule`, and only
 * adds their order, which the compiler checks: each factory receives all parts above it.
 */
export function createParts(options: ClientRuntimeOptions, deps: ClientRuntimeDeps): RuntimeParts {
  const { allocLink, volumeLink, drivers = [], hooks = [], groupNetworks = createGroupNetworks(deps) } = deps;
  const shutdown = new AbortController();
  return chain({ ...deps, options, allocLink, volumeLink, drivers, hooks, groupNetworks, shutdown })
    .add('servers', createServerList)
    .add('caller', createCaller)
    .add('rebalancer', createRebalancer)
    .add('identity', createIdentity)
    .add('storage', createStorage)
    .add('discovery', createDiscovery)
    .add('region', createRegionGuard)
    .add('enabledDrivers', selectDrivers)
    .add('driverWatch', createDriverWatch)
    .add('volumes', createVolumeManager)
    .add('localNode', createLocalNode)
    .add('hostMeter', createHostMeter)
    .add('allocations', createAllocations)
    .add('collector', createCollector)
    .add('session', createSession).parts;
}

interface Chain<Known> {
  readonly parts: Known;
  add<Name extends string, Part>(name: Name, create: (parts: Known) => Part): Chain<Known & Record<Name, Part>>;
}

function chain<Known>(parts: Known): Chain<Known> {
  return {
    parts,
    add: <Name extends string, Part>(name: Name, create: (parts: Known) => Part) =>
      chain({ ...parts, ...({ [name]: create(parts) } as Record<Name, Part>) }),
  };
}
