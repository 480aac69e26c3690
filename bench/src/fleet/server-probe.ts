// Reads the delay of the event loop and the live heap from inside a server of any release.
import { createTempDirectory, removeDirectory } from '@steppe/testing';
import { readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';

const PROBE = `
const delays = require('node:perf_hooks').monitorEventLoopDelay({ resolution: 10 });
const answers = {
  delay: () => {
    const answer = { p99Ms: delays.percentile(99) / 1e6 - 10, maxMs: delays.max / 1e6 - 10 };
    delays.reset();
    delays.enable();
    return answer;
  },
  heap: () => {
    gc();
    gc();
    return process.memoryUsage().heapUsed + process.memoryUsage().external;
  },
};
for (const [name, answer] of Object.entries(answers))
  require('node:net')
    .createServer((socket) => socket.end(JSON.stringify(answer())))
    .listen([__dirname + '/' + name, process.pid, require('node:worker_threads').threadId].join('.'))
    .unref();`;

export interface LoopDelay {
  readonly p99Ms: number;
  readonly maxMs: number;
}

export class ServerProbe {
  readonly #directory = createTempDirectory();
  /** The command that runs a server with the probe. */
  readonly runner = [process.execPath, '--expose-gc', `--require=${this.#directory}/probe.cjs`];

  constructor() {
    writeFileSync(`${this.#directory}/probe.cjs`, PROBE);
  }

  /** The delay of the main thread since the previous call. */
  readDelay(pid: number): Promise<LoopDelay> {
    return this.#ask(`delay.${pid}.0`);
  }

  /** The heaps and buffers of all threads, after forced collections. */
  async readLiveHeapMb(pid: number): Promise<number> {
    const threads = readdirSync(this.#directory).filter((name) => name.startsWith(`heap.${pid}.`));
    const sizes = await Promise.all(threads.map((name) => this.#ask<number>(name)));
    return sizes.reduce((sum, bytes) => sum + bytes, 0) / 1e6;
  }

  close(): void {
    removeDirectory(this.#directory);
  }

  #ask<T>(socket: string): Promise<T> {
    return json(connect(`${this.#directory}/${socket}`)) as Promise<T>;
  }
}
