// Takes each kind of profile in a worker thread, and prints them as JSON.
import { silentLogger, SystemClock } from '@steppe/runtime';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, Worker } from 'node:worker_threads';
import { createProfiler } from '../create-profiler.js';
import { factsOf } from '../profiler/process-facts.js';
import { SourcePositions } from '../stack/source-positions.js';
import { StallWatch } from '../stall/stall-watch.js';
import { ThreadcreateProfile } from '../threads/threadcreate-profile.js';

const kept: unknown[] = [];
function work(): void {
  kept.push(Array.from({ length: 400_000 }, (_, n) => n));
  kept.splice(0, kept.length - 3);
}

if (isMainThread) new Worker(new URL(import.meta.url)).ref();
else {
  const clock = new SystemClock();
  const format = 'collapsed';
  const profiler = createProfiler({ profiles: [new ThreadcreateProfile({ clock, process: factsOf(process) })] });
  const threads = await profiler.lookup('threadcreate', { format });
  for (let n = 0; n < 3; n += 1) work();
  const heap = await profiler.lookup('heap', { format, gc: 1 });
  const timer = setInterval(work, 100);
  const timed = await Promise.all([
    profiler.profile({ seconds: 1, format }),
    profiler.lookup('allocs', { deltaSeconds: 1, format }),
    profiler.trace({ seconds: 1 }),
  ]);
  // This ends only if the watch samples this thread.
  const watch = new StallWatch({ stallThresholdMs: 20 }, { logger: silentLogger, positions: new SourcePositions() });
  await watch.start();
  for (let rounds = 4; !JSON.stringify(await watch.samples()).includes('"work"'); rounds += 4) {
    for (let n = 0; n < rounds; n += 1) work();
    await sleep(50);
  }
  clearInterval(timer);
  await Promise.all([watch.stop(), profiler.close()]);
  process.stdout.write(JSON.stringify([threads, heap, ...timed].map(({ bytes }) => Buffer.from(bytes).toString())));
}
