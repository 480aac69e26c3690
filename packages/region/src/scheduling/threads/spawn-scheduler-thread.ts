import { spawnThread } from '../../threads/spawn-thread.js';
import type { SchedulerThreadPort } from './thread-messages.js';

/** Starts the schedulers in a worker thread. */
export const spawnSchedulerThread = (): SchedulerThreadPort => spawnThread('scheduler');
