// Preload of a `node` driver task in a process.
import { Socket } from 'node:net';
import { isMainThread } from 'node:worker_threads';
import { accompanyProgram, takeSettings } from './preload.js';

const HEARTBEAT_FD = 3;

const settings = takeSettings();
// A preload of the job may have started a thread before the settings were taken.
if (settings !== undefined && isMainThread) {
  if (settings.title !== undefined) process.title = settings.title;
  // A socket neither blocks nor waits for a busy thread pool.
  const pipe = new Socket({ fd: HEARTBEAT_FD, readable: false }).unref();
  // The task outlives its supervisor.
  pipe.on('error', () => undefined);
  accompanyProgram(settings, () => {
    if (pipe.writableLength === 0) pipe.write('.');
  });
}
