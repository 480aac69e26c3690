import type { SchedulerThreadPort } from '@steppe/region';
import { SchedulerThread } from '@steppe/region/internal';
import type { SchedulerDeps } from '@steppe/scheduler';

/** The scheduler's thread, within this one. It gets only the parts of the state that its messages carry. */
export function inProcessThread(deps: SchedulerDeps): SchedulerThreadPort {
  const listeners: ((message: unknown) => void)[] = [];
  const thread = new SchedulerThread({
    ...deps,
    loadRules: async () => [],
    post: (message) => queueMicrotask(() => listeners.forEach((listener) => listener(message))),
  });
  return {
    post: (message: Parameters<SchedulerThread['receive']>[0]) => queueMicrotask(() => thread.receive(message)),
    onMessage: (listener) => void listeners.push(listener),
    onExit: () => undefined,
    end: async () => undefined,
  };
}
