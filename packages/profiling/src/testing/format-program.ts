// Runs the module of its argument in this thread and in a worker, and prints the frames of each kind of profile.
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { createProfiler, decodePprof, trackOrigins, type ProfileResult } from '../index.js';

interface Subject {
  run(): void;
}

const url = pathToFileURL(process.argv[2] ?? '').href;
trackOrigins();
const profiler = createProfiler();
await profiler.lookup('heap');
await import(url);
const subject = Reflect.get(globalThis, 'subject') as Subject;
const code = `import(${JSON.stringify(url)}).then(() => { require('node:worker_threads').parentPort.postMessage(0); subject.spin(); })`;
await once(new Worker(code, { eval: true }), 'message');
subject.run();

const framesOf = ({ bytes }: ProfileResult): string[] =>
  decodePprof(bytes).samples.flatMap(({ stack }) =>
    stack.map(({ functionName, file, line }) => `${functionName} ${file.split('/').at(-1)}:${line}`),
  );
const cpu = new Set<string>();
// On a busy machine, one short capture can miss a thread.
for (
  let left = 50;
  left > 0 && [...cpu].filter((frame) => /^(spin|\(anon).* subject/.test(frame)).length < 2;
  left -= 1
) {
  for (const frame of framesOf(await profiler.profile({ seconds: 0.1 }))) cpu.add(frame);
}
const frames = {
  cpu: [...cpu],
  heap: framesOf(await profiler.lookup('heap')),
  goroutine: framesOf(await profiler.lookup('goroutine')),
};
process.stdout.write(JSON.stringify(frames), () => process.exit(0));
