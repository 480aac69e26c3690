// Preload of a `node` driver task in a process.
import { Socket } from 'node:net';
import { isMainThread } from 'node:worker_threads';
import { LONG_BEAT } from '../supervisor/watchdog.js';
import { accompanyProgram, takeSettings } from './preload.js';
import { serveProfiler } from './profiler/profiler-server.js';

const HEARTBEAT_FD = 3;

const settings = takeSettings();
// A preload of the job may have started a thread before the settings were taken.
if (settings !== undefined && isMainThread) {
  if (settings.title !== undefined) process.title = settings.title;
  // A socket neither blocks nor waits for a busy thread pool.
  const pipe = new Socket({ fd: HEARTBEAT_FD, readable: false }).unref();
  // The task outlives its supervisor.
  pipe.on('error', () => undefined);
  const beat = (mark = '.'): void => {
    if (pipe.writableLength === 0) pipe.write(mark);
  };
  // Without a listener, Node.js opens an inspector port that has no authentication.
  process.on('SIGUSR1', () => undefined);
  // This comes first, so that its server does not count as one of the program.
  serveProfiler(settings.root ?? '.', () => beat(LONG_BEAT));
  accompanyProgram(settings, beat);
}
