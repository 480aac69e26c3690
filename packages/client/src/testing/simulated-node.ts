import type { NodeRegistration } from '@steppe/domain';
import type { Clock, Logger, Random } from '@steppe/runtime';
import type { Secret } from '@steppe/values';
import { AllocWatch } from '../alloc/alloc-watch.js';
import { Allocations } from '../alloc/allocations.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import type { AllocLink } from '../servers/alloc-link.js';
import { ServerCaller } from '../servers/server-caller.js';
import { ServerList } from '../servers/server-list.js';
import { MemoryAllocDirs } from './memory-alloc-dirs.js';
import { MemoryAllocStore } from './memory-alloc-store.js';
import { textFiles } from './text-files.js';

export interface SimulatedNodeDeps {
  readonly link: AllocLink;
  readonly drivers: readonly TaskDriver[];
  readonly hooks: readonly AllocationHook[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const SERVER = 'server';

/**
 * A client node without disk and network: it fetches, runs and reports allocations as a real one does. The servers must
 * know it already, and it sends no heartbeats.
 */
export class SimulatedNode {
  readonly #allocations: Allocations;
  readonly #watch: AllocWatch;
  readonly #end = new AbortController();
  #running: Promise<void> = Promise.resolve();

  constructor(registration: NodeRegistration, secret: Secret, deps: SimulatedNodeDeps) {
    const { link, drivers } = deps;
    const identity = { id: registration.id, secret };
    const { signal } = this.#end;
    this.#allocations = new Allocations(
      { maxKillTimeoutMs: 30_000, maxAllocs: 1_000 },
      {
        ...deps,
        drivers: new Map(drivers.map((driver) => [driver.name, driver])),
        directories: new MemoryAllocDirs(),
        networks: { own: undefined, bridge: {}, hasHostNetworks: false },
        read: textFiles({}),
        store: new MemoryAllocStore(),
        node: () => registration,
        host: {},
        send: (reports) => link.updateAllocs(SERVER, identity, reports, { signal }),
        signIdentities: async () => [],
      },
    );
    const servers = new ServerList(deps);
    servers.replace([SERVER]);
    const caller = new ServerCaller({ holdTimeoutMs: 5_000 }, { ...deps, servers });
    this.#watch = new AllocWatch({ ...deps, identity, caller, allocations: this.#allocations });
  }

  async start(): Promise<void> {
    await this.#allocations.restore();
    this.#allocations.contact({ isHeartbeat: true, isReconnect: false });
    this.#running = this.#watch.run({ signal: this.#end.signal });
  }

  /** Leaves its tasks running. */
  async stop(): Promise<void> {
    this.#end.abort(new Error('the node stops'));
    await this.#running;
    await this.#allocations.stop({ killTasks: false });
  }
}
