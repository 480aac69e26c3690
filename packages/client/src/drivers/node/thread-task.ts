// Preload of a `node` driver task in a thread.
import { constants } from 'node:os';
import { parentPort } from 'node:worker_threads';
import { accompanyProgram, takeSettings } from './preload.js';

const settings = takeSettings();
if (settings !== undefined) {
  // Threads receive no signals, so the agent sends their names.
  parentPort?.on('message', (signal: NodeJS.Signals) => {
    if (!process.emit(signal, signal)) process.exit(128 + constants.signals[signal]);
  });
  parentPort?.unref();
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
  accompanyProgram(settings, () => parentPort?.postMessage('alive'));
}
