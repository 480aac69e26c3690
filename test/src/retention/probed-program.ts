import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { HeapCensus } from './heap-census.js';
import { HeapGraph } from './heap-graph.js';

/** Writes a snapshot for each connection. Finalizers run between the first collection and that of the snapshot. */
const PROBE = `
if (require('node:worker_threads').isMainThread) {
  const path = __filename + '.' + process.pid;
  require('node:net').createServer((socket) => {
    gc();
    setTimeout(() => socket.end(require('node:v8').writeHeapSnapshot(path + '.heapsnapshot')), 10);
  }).prependOnceListener('connection', indexLines).listen(path).unref();

  // A snapshot looks up the line of each function. V8 scans the whole bundle each time, unless a debugger has seen it.
  function indexLines() {
    const session = new (require('node:inspector').Session)();
    session.connect();
    session.post('Debugger.enable');
    session.disconnect();
  }

  // Of all child processes, only the task supervisor gets the probe. It inherits neither flags nor variables.
  const flags = process.execArgv.splice(0);
  const processes = require('node:child_process');
  const { spawn } = processes;
  processes.spawn = (command, args, options) => {
    if (command !== process.execPath || !String(args).includes('supervisor')) return spawn(command, args, options);
    const child = spawn(command, [...flags, ...args], options);
    require('node:fs').writeFileSync(__filename + '.supervisor', String(child.pid));
    return child;
  };
}`;

/** A Node.js process that is examined from outside, so that the test's own objects do not count. */
export interface ProbedProcess {
  readonly name: string;
  readonly pid: number;
  /** Path of the module that it has preloaded. */
  readonly probe: string;
}

/** Collects garbage, and examines the heap of the main thread, which stops for seconds. */
export async function takeCensus({ probe, pid }: ProbedProcess): Promise<HeapCensus> {
  const file = await text(connect(`${probe}.${pid}`));
  return new HeapCensus(new HeapGraph(await readFile(file, 'utf8')));
}

/** Needs Linux. */
export const countDescriptors = ({ pid }: ProbedProcess): number => readdirSync(`/proc/${pid}/fd`).length;

/** Writes the probe to a `.cjs` file. @returns the command that runs a program with it */
export function installProbe(probe: string): readonly string[] {
  writeFileSync(probe, PROBE);
  return [process.execPath, '--expose-gc', `--require=${probe}`];
}

/** @throws an `Error` if the process has started no task supervisor */
export const findSupervisor = ({ probe }: ProbedProcess): ProbedProcess => ({
  name: 'supervisor',
  pid: Number(readFileSync(`${probe}.supervisor`, 'utf8')),
  probe,
});
