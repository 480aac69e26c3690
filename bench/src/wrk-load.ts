// Loads a server with wrk. For small replies, a generator in Node.js is slower than the server, and would measure itself.
import { deferCleanup, programOnPath } from '@steppe/testing';
import { spawn, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { exactCpuUs } from './cpu-time.js';
import type { Sample, Target } from './request-load.js';
import { pause } from './server-regions.js';

export const hasWrk = programOnPath('wrk') !== undefined;
export const NO_WRK = 'Small requests were not measured, because `wrk` is not on `PATH`.';

const CONNECTIONS = 32;
/** Time for a server to answer the requests that are under way. */
const SETTLE_MS = 3;

export type WrkSample = Omit<Sample, 'p99'>;

/** A load that is suspended between measurements. Its connections stay open, so that even short ones contain no handshakes. */
export class WrkLoad {
  readonly #pid: number;
  readonly #wrk: ChildProcess;
  readonly #report: Promise<string>;

  private constructor({ url, pid, headers = {} }: Target, path: string) {
    const flags = Object.entries(headers).flatMap(([name, value]) => ['-H', `${name}: ${value}`]);
    const wrk = spawn('wrk', ['-t1', `-c${CONNECTIONS}`, '-d10m', ...flags, url + path]);
    this.#pid = pid;
    this.#wrk = wrk;
    this.#report = text(wrk.stdout);
    deferCleanup(() => void wrk.kill('SIGKILL'));
  }

  /** @param warmUp - the number of requests to send first */
  static async start(target: Target, path: string, warmUp: number): Promise<WrkLoad> {
    const load = new WrkLoad(target, path);
    while (load.#countRequests() < warmUp) await pause(10);
    load.#wrk.kill('SIGSTOP');
    return load;
  }

  async measure(ms: number): Promise<WrkSample> {
    const [usBefore, requestsBefore, begunMs] = [exactCpuUs(this.#pid), this.#countRequests(), performance.now()];
    this.#wrk.kill('SIGCONT');
    await pause(ms);
    this.#wrk.kill('SIGSTOP');
    const seconds = (performance.now() - begunMs) / 1_000;
    await pause(SETTLE_MS);
    const requests = this.#countRequests() - requestsBefore;
    return { us: (exactCpuUs(this.#pid) - usBefore) / requests, rate: requests / seconds };
  }

  /** @throws if a reply was unsuccessful */
  async stop(): Promise<void> {
    this.#wrk.kill('SIGCONT');
    // wrk ends only if its main thread gets the signal.
    const interrupts = setInterval(() => this.#wrk.kill('SIGINT'), 10);
    const report = await this.#report.finally(() => clearInterval(interrupts));
    if (!report.includes('requests in') || report.includes('Non-2xx')) throw new Error(`wrk has failed: ${report}`);
  }

  /** wrk reports only at its end, but makes one write for each request. */
  #countRequests(): number {
    return Number(/^syscw: (\d+)/m.exec(readFileSync(`/proc/${this.#wrk.pid}/io`, 'latin1'))?.[1]);
  }
}
