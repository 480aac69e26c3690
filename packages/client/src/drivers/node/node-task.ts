// Process of a `node` driver task: runs a module and sends heartbeats on file descriptor 3.
import { write } from 'node:fs';
import { inspect } from 'node:util';
import { beatMs, runModule, type ModuleTask } from './module-task.js';

const LIFE = 3;
const task = JSON.parse(process.argv[2] ?? '{}') as ModuleTask;
if (task.title !== undefined) process.title = task.title;
// Gives the module its own arguments in `process.argv`.
process.argv.splice(2, 1, ...task.args);

const ending = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => ending.abort(new Error(`the task was asked to stop: ${signal}`)));
}
const beat = (): void => write(LIFE, '.', () => undefined);
beat();
const heartbeatTimer = setInterval(beat, beatMs(task));
// Lets a script without a default function exit when it has nothing left to do.
heartbeatTimer.unref();

try {
  await runModule(task, { env: process.env, signal: ending.signal });
} catch (error) {
  if (!(ending.signal.aborted && error === ending.signal.reason)) {
    process.stderr.write(`${inspect(error)}\n`);
    process.exit(1);
  }
}
process.on('beforeExit', () => process.exit(0));
if (ending.signal.aborted) process.exit(0);
