// Stalls in the way that the first argument names, and prints the profile `block` and the log records as JSON.
// The second argument has the options of the profiler as JSON.
import { RecordingLogger } from '@steppe/runtime/simulation';
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { createProfiler } from '../create-profiler.js';

const [kind = '', options = '{}'] = process.argv.slice(2);
const logger = new RecordingLogger();
const profiler = createProfiler({ ...(JSON.parse(options) as object), logger });

const STALLS: Readonly<Record<string, () => unknown>> = {
  loop: function spin(): void {
    for (;;);
  },
  spawn: function awaitChild(): void {
    // The child ends with its parent.
    spawnSync('sh', ['-c', 'while kill -0 $PPID; do sleep 0.2; done']);
  },
  exec: function callChild(): void {
    execFileSync('sleep', ['1.5']);
  },
  suspend: () =>
    new Promise((resolve) => {
      const worker = `require('node:child_process').spawnSync('sh', ['-c', 'kill -STOP $PPID; sleep 2; kill -CONT $PPID'])`;
      new Worker(worker, { eval: true }).on('exit', resolve);
    }),
};

// A thread that ends during a stall makes the inspector send messages of its own.
await once(new Worker('setTimeout(() => {}, 800)', { eval: true }), 'online');
await STALLS[kind]?.();
const block = Buffer.from((await profiler.lookup('block', { debug: 1 })).bytes).toString();
await profiler.close();
process.stdout.write(JSON.stringify({ block, records: logger.lines }));
