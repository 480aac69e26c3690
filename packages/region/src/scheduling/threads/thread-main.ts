// Runs in a separate thread, started by `spawnSchedulerThread`.
import { SystemClock, SystemRandom } from '@steppe/runtime';
import { LiveHeap } from '@steppe/runtime/internal';
import { parentPort, workerData } from 'node:worker_threads';
import { SchedulerThread } from './scheduler-thread.js';
import type { ToThread } from './thread-messages.js';

const port = parentPort;
if (port === null) throw new Error('this module must run in a worker thread of a server');
new LiveHeap(workerData as SharedArrayBuffer).measure();
const thread = new SchedulerThread({
  clock: new SystemClock(),
  random: new SystemRandom(),
  // Threads without rules load neither extensions nor a container.
  loadRules: async (...args) => (await import('./load-thread-rules.js')).loadThreadRules(...args),
  post: (message) => port.postMessage(message),
});
port.on('message', (message: ToThread) => thread.receive(message));
