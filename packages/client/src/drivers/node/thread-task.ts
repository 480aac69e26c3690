// Thread of a `node` driver task.
import { parentPort, workerData } from 'node:worker_threads';
import { beatMs, runModule, type ModuleTask } from './module-task.js';

const task = workerData as ModuleTask;
const ending = new AbortController();
parentPort?.on('message', () => ending.abort(new Error('the task was asked to stop')));
// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
const heartbeatTimer = setInterval(() => parentPort?.postMessage('alive'), beatMs(task));
heartbeatTimer.unref();

try {
  await runModule(task, { env: process.env, signal: ending.signal });
} catch (error) {
  if (!(ending.signal.aborted && error === ending.signal.reason)) throw error;
}
parentPort?.unref();
