import type { ProgramOptions } from '@steppe/testing';
import { Program } from '@steppe/testing';
import { readdirSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { basename } from 'node:path';
import { text } from 'node:stream/consumers';
import { HeapCensus } from './heap-census.js';
import { HeapGraph } from './heap-graph.js';

/** Writes a snapshot for each connection. Finalizers run between the first collection and that of the snapshot. */
const PROBE = `
if (require('node:worker_threads').isMainThread) {
  // Child processes must not load the probe.
  process.execArgv = [];
  require('node:net').createServer((socket) => {
    gc();
    setTimeout(() => socket.end(require('node:v8').writeHeapSnapshot(__filename + '.heapsnapshot')), 10);
  }).listen(__filename + '.sock').unref();
}`;

/** A Node.js program whose heap can be examined from outside, so that the test's own objects do not count. */
export class ProbedProgram extends Program {
  readonly name: string;
  readonly #socket: string;

  /** @param stem - path of the probe's files without their extensions; its last part names the program */
  constructor(stem: string, file: string, args: readonly string[], options: ProgramOptions = {}) {
    writeFileSync(`${stem}.cjs`, PROBE);
    super(file, args, { ...options, runner: [process.execPath, '--expose-gc', `--require=${stem}.cjs`] });
    this.name = basename(stem);
    this.#socket = `${stem}.cjs.sock`;
  }

  /** Collects garbage, and examines the heap of the main thread, which stops for seconds. */
  async census(): Promise<HeapCensus> {
    const file = await text(connect(this.#socket));
    return new HeapCensus(new HeapGraph(await readFile(file, 'utf8')));
  }

  /** Needs Linux. */
  descriptors(): number {
    return readdirSync(`/proc/${this.pid}/fd`).length;
  }
}
