// Stalls in the way that the first argument names, and prints the profile `block` and the log records as JSON.
// The second argument has the options of the profiler as JSON.
import { RecordingLogger } from '@steppe/runtime/simulation';
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { runInThisContext } from 'node:vm';
import { Worker } from 'node:worker_threads';
import { createProfiler } from '../create-profiler.js';

const [kind = '', options = '{}'] = process.argv.slice(2);
const logger = new RecordingLogger();
const profiler = createProfiler({ ...(JSON.parse(options) as object), logger });

const STALLS: Readonly<Record<string, () => unknown>> = {
  // It waits inside the loop, which spares the CPU of the tests.
  loop: function spin(): void {
    for (const cell = new Int32Array(new SharedArrayBuffer(4)); ; ) Atomics.wait(cell, 0, 0, 50); // spin
  },
  // The child ends when the test closes the standard input.
  spawn: function awaitChild(): void {
    spawnSync('cat', { stdio: 'inherit' }); // awaitChild
  },
  exec: function callChild(): void {
    execFileSync('sleep', ['2']); // callChild
  },
  // The reading of the stack begins with this getter, and so is still running when the script's time is over.
  timeout: function runScript(): void {
    const prepareStackTrace: unknown = Reflect.get(Error, 'prepareStackTrace');
    const get = (): never => {
      Reflect.defineProperty(Error, 'prepareStackTrace', { value: prepareStackTrace, writable: true });
      for (;;);
    };
    Reflect.defineProperty(Error, 'prepareStackTrace', { get, configurable: true });
    try {
      runInThisContext('for (;;);', { timeout: 2_000 });
    } catch (error) {
      logger.info((error as { readonly code: string }).code);
    }
  },
  suspend: function innocent(): void {
    spawnSync('sh', ['-c', 'kill -STOP $PPID; sleep 3; kill -CONT $PPID']);
  },
};

// A thread that ends during a stall makes the inspector send messages of its own.
await once(new Worker('setTimeout(() => {}, 800)', { eval: true }), 'online');
// A first stall ensures that the watching thread runs, because the profile waits for its answer.
execFileSync('sleep', ['1']);
await profiler.lookup('block');
const earlier = logger.lines.length;
STALLS[kind]?.();
const block = Buffer.from((await profiler.lookup('block', { debug: 1 })).bytes).toString();
await profiler.close();
process.stdout.write(JSON.stringify({ block, records: logger.lines.slice(earlier) }));
