import { Clock, many, optional, provide } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { Allocations } from '../alloc/allocations.js';
import { GarbageCollector } from '../gc/garbage-collector.js';
import { RunTimeLimit } from '../hooks/run-time-limit.js';
import { RegionGuard } from '../region/region-guard.js';
import { LocalNode } from '../runtime/local-node.js';
import { NodeStorage } from '../runtime/node-storage.js';
import { createAllocations, createCollector, createGroupNetworks } from '../runtime/parts/allocation-parts.js';
import { ServerCaller } from '../servers/server-caller.js';
import { ServerList } from '../servers/server-list.js';
import { COMMON, EnabledDrivers, Shutdown } from './internal-tokens.js';
import { TaskNameServer } from './task-name-server.js';
import { AllocationHook, AllocLink, DefaultGroupNetworks, GroupNetworks, HostMeter, NodeIdentity } from './tokens.js';

/** Binds the parts that run allocations and garbage-collect them. */
export function bindAllocations(bind: Bind): void {
  provide(bind(RunTimeLimit), { clock: Clock }, (deps) => new RunTimeLimit(deps));
  bind(AllocationHook).toService(RunTimeLimit);
  provide(bind(DefaultGroupNetworks), { logger: COMMON.logger }, createGroupNetworks);
  bind(GroupNetworks).toService(DefaultGroupNetworks);
  provide(
    bind(Allocations),
    {
      ...COMMON,
      allocLink: optional(AllocLink),
      identity: NodeIdentity,
      servers: ServerList,
      caller: ServerCaller,
      region: RegionGuard,
      shutdown: Shutdown,
      localNode: LocalNode,
      storage: NodeStorage,
      enabledDrivers: EnabledDrivers,
      hooks: many(AllocationHook),
      groupNetworks: GroupNetworks,
      nameServer: optional(TaskNameServer),
    },
    createAllocations,
  );
  provide(bind(GarbageCollector), { ...COMMON, hostMeter: HostMeter, allocations: Allocations }, createCollector);
}
