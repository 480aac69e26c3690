import type { AllocationHook, TaskHook } from '@steppe/client';
import { HOOK_ORDER } from '@steppe/client/internal';
import type { LazyCsiService } from './lazy-csi-service.js';

/** Supervises the tasks with a `csi_plugin` block. */
export const pluginHook = (service: LazyCsiService): AllocationHook => ({
  name: 'csi_plugin_supervisor',
  // Templates can read and replace `CSI_ENDPOINT`.
  order: HOOK_ORDER.templates - 1,
  onlyDeclaredTokens: true,
  attach(allocation) {
    if (allocation.current().group.tasks.every(({ csiPlugin }) => csiPlugin === undefined)) return undefined;
    return {
      stopping: async () => (await service.load()).delayPluginStop(allocation),
      tearDown: async () => (await service.load()).removePlugins(allocation),
      forTask(task) {
        const { csiPlugin } = task.task();
        return csiPlugin && lazyHook(async () => (await service.load()).pluginTask({ allocation, task, csiPlugin }));
      },
    };
  },
});

/** Mounts CSI volumes. It comes last, so that no download or template delays the start after the mounts were verified. */
export const volumeHook = (service: LazyCsiService): AllocationHook => ({
  name: 'csi_hook',
  onlyDeclaredTokens: true,
  attach(allocation) {
    if (Object.values(allocation.current().group.volumes).every(({ type }) => type !== 'csi')) return undefined;
    return {
      tearDown: async () => (await service.load()).volumes.release([allocation.id]),
      forTask: (task) => lazyHook(async () => (await service.load()).volumeTask(allocation, task)),
    };
  },
});

function lazyHook(create: () => Promise<TaskHook>): TaskHook {
  let hook: TaskHook | undefined;
  const load = async (): Promise<TaskHook> => (hook ??= await create());
  return {
    prepare: async (start) => (await load()).prepare?.(start),
    resume: async (start) => (await load()).resume?.(start),
    mounts: () => hook?.mounts?.() ?? [],
    started: async () => hook?.started?.(),
    stopping: async () => hook?.stopping?.(),
    release: () => hook?.release?.(),
  };
}
