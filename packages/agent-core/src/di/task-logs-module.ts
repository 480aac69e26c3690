import { AllocationHook, NodeIdentity } from '@steppe/client/di';
import { NodeStorage, privateDirectory } from '@steppe/client/internal';
import { TaskLogSink } from '@steppe/extension';
import { collectByKey } from '@steppe/runtime';
import { Clock, many, Metrics, namedLogger, provide, Random, Startable, token } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import type { TaskLogShipper } from '../task-logs/task-log-shipper.js';

/** Has a shipper once the agent starts, and only with a sink, so that other agents never load its code. */
const Slot = token<{ shipper?: TaskLogShipper }>('@steppe/agent-core/TaskLogShipperSlot');

/** Connects the task log sinks to the allocations of the node. */
export const taskLogsModule = new ContainerModule(({ bind }) => {
  provide(bind(Slot), {}, () => ({}));
  provide(
    bind(AllocationHook),
    { slot: Slot },
    ({ slot }): AllocationHook => ({
      name: 'task-logs',
      onlyDeclaredTokens: true,
      attach: (allocation) => slot.shipper?.attach(allocation),
    }),
  );
  provide(
    bind(Startable),
    {
      slot: Slot,
      sinks: many(TaskLogSink),
      storage: NodeStorage,
      identity: NodeIdentity,
      clock: Clock,
      random: Random,
      logger: namedLogger('client.task_logs'),
      metrics: Metrics,
    },
    ({ slot, storage, identity, ...deps }): Startable => {
      collectByKey('TaskLogSink', deps.sinks, ({ name }) => name);
      return {
        name: 'task-log-cursors',
        // Before the client restores allocations, and until it removes no more.
        phase: 'membership',
        start: async () => {
          if (deps.sinks.length === 0) return;
          const options = {
            cursorFile: storage.statePath('task-logs.json'),
            // Agents may share the directory of allocations.
            retainedDirectory: join(privateDirectory(storage.allocRoot), 'logs', identity.id),
            rootOf: (allocId: string) => storage.directories.root(allocId),
          };
          const shipper = new (await import('../task-logs/task-log-shipper.js')).TaskLogShipper(options, deps);
          await shipper.load();
          slot.shipper = storage.reader = shipper;
        },
        stop: async () => slot.shipper?.close(),
      };
    },
  );
  provide(
    bind(Startable),
    { slot: Slot, storage: NodeStorage },
    ({ slot, storage }): Startable => ({
      name: 'task-log-delivery',
      // While the services that a sink may use are running.
      phase: 'listen',
      start: async () => slot.shipper?.start(),
      // A transient node kills its tasks first, and then closes the shipper.
      stop: async () => (storage.isTransient ? undefined : slot.shipper?.finish()),
    }),
  );
});
