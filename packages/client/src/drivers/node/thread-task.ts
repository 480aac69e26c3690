// Preload of a `node` driver task in a thread.
import { readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { basename } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { accompanyProgram, takeSettings } from './preload.js';

/** Reads the ID by which the agent sees whether this thread waits for a CPU. Only Linux has one. */
function readKernelThreadId(): number | undefined {
  try {
    return Number(basename(readlinkSync('/proc/thread-self')));
  } catch {
    return undefined;
  }
}

const settings = takeSettings();
if (settings !== undefined) {
  // Threads receive no signals, so the agent sends their names.
  parentPort?.on('message', (signal: NodeJS.Signals) => {
    if (!process.emit(signal, signal)) process.exit(128 + constants.signals[signal]);
  });
  parentPort?.unref();
  const heartbeat = { kernelThreadId: readKernelThreadId() };
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
  accompanyProgram(settings, () => parentPort?.postMessage(heartbeat));
}
