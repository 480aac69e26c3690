// Stalls in a synchronous call during which a thread ends, while a CPU profile follows the threads. Prints the stalled functions.
import { silentLogger, SystemClock } from '@steppe/runtime';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { openSession } from '../inspector/inspector-session.js';
import { WorkerSessions } from '../inspector/worker-sessions.js';
import { SourcePositions } from '../stack/source-positions.js';
import { StallWatch } from '../stall/stall-watch.js';

const session = await openSession();
await new WorkerSessions(session).attach();
const deps = { clock: new SystemClock(), logger: silentLogger, positions: new SourcePositions() };
const watch = new StallWatch({ stallThresholdMs: 20 }, deps);
await watch.start();

function callSynchronously(): void {
  execFileSync(process.execPath, ['--eval', 'setTimeout(() => {}, 400)']);
}

const stalled = (): readonly string[] =>
  watch.samples().flatMap(({ stack }) => stack.map(({ functionName }) => functionName));

// The rounds repeat until the watch has seen one, because a busy machine can delay its thread.
while (!stalled().includes(callSynchronously.name)) {
  await once(new Worker('setTimeout(() => {}, 200)', { eval: true }), 'online');
  callSynchronously();
  await sleep(50);
}
await watch.stop();
session.disconnect();
process.stdout.write(stalled().join('\n'));
