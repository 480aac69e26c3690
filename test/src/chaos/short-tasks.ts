import { eventually, jobSpec } from '@steppe/testing';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { request } from '../kit/requests.js';
import type { RegionApi } from './region-api.js';

const PREFIX = 'short-';
const PAUSE_MS = 700;
const REQUEST_TIMEOUT_MS = 3_000;
/** A service is stopped when so many jobs have come after it. */
const SERVICE_LASTS = 4;
const SCRIPT = 'echo "$NOMAD_ALLOC_DIR" >> "$0"; sleep "$1"';

/**
 * Starts and stops tasks all the time: batch work that ends by itself, and services that are stopped. Each start of a task leaves a line
 * in a file, on a disk that is never full.
 */
export class ShortTasks {
  readonly #directory: string;
  readonly #urls: () => readonly string[];
  readonly #over = new AbortController();
  readonly #loop: Promise<void>;
  /** Services that a restore may have started again. */
  readonly #revived = new Set<string>();
  /** Directories of the allocations whose machine has rebooted since their start. */
  readonly #rebooted = new Set<string>();
  #number = 0;
  #checkpoint: number | undefined;

  /** @param urls - of the servers that are up @param options - `pauseMs`: the least time between two jobs */
  constructor(directory: string, urls: () => readonly string[], { pauseMs = 0 }: { readonly pauseMs?: number }) {
    this.#directory = join(directory, 'starts');
    this.#urls = urls;
    mkdirSync(this.#directory);
    this.#loop = this.#run(Math.max(PAUSE_MS, pauseMs));
  }

  /** Tasks started. */
  get starts(): number {
    return this.#startsByJob().flat().length;
  }

  /** Number of the latest job. */
  get submitted(): number {
    return this.#number;
  }

  /**
   * Submits ever more slowly until {@link restored}. Nodes keep 50 allocations, and a restore rightly repeats batch work that they have
   * collected. Resolves when the scheduler has carried out the earlier stops, because a restore rightly starts the allocations that its
   * snapshot still wants to run. @returns the number of the latest job at the call
   */
  async checkpoint(api: RegionApi): Promise<number> {
    const first = this.#number;
    this.#checkpoint = first;
    await eventually(async () => {
      for (const jobId of new Set((await api.live()).map(({ JobID }) => JobID))) {
        if (!isShort({ jobId }) || Number(jobId.slice(PREFIX.length)) >= first - SERVICE_LASTS) continue;
        const { Stop } = await api.get<{ readonly Stop: boolean }>(`/v1/job/${jobId}`);
        if (Stop) throw new Error(`${jobId} is stopped, but its allocations are not`);
      }
    });
    return first;
  }

  /** Stops the services again whose stop a restore has taken back. @param first - the checkpoint; `last`: {@link submitted} after the snapshot */
  async restored(first: number, last: number): Promise<void> {
    this.#checkpoint = undefined;
    for (let n = first - SERVICE_LASTS; n <= last; n += 1) {
      if (!isService(n)) continue;
      this.#revived.add(`${n}`);
      await this.#send('DELETE', `/v1/job/${PREFIX}${n}`);
    }
  }

  /** Lets the tasks that a worker has started so far start again, as they may after a reboot. */
  allowRestarts(dataDirectory: string): void {
    for (const path of this.#startsByJob().flat()) if (path.startsWith(`${dataDirectory}/`)) this.#rebooted.add(path);
  }

  /** Resolves when nothing new is started. */
  async stop(): Promise<void> {
    this.#over.abort();
    await this.#loop;
  }

  /**
   * Stops all services again. A paused server may have registered one after it was stopped, because its client had given
   * up and asked another server.
   */
  async stopServices(): Promise<void> {
    for (let n = 1; n <= this.#number; n += 1) {
      if (isService(n)) await this.#send('DELETE', `/v1/job/${PREFIX}${n}`);
    }
  }

  /** Allocations whose only task was started more than once, although it has never failed. */
  startedTwice(): readonly string[] {
    return this.#startsByJob().flatMap((starts) =>
      starts
        .filter((path, i) => starts.indexOf(path) !== i && !this.#rebooted.has(path))
        .map((path) => `started again: ${path}`),
    );
  }

  async #run(pauseMs: number): Promise<void> {
    while (!this.#over.signal.aborted) {
      this.#number += 1;
      await this.#send('PUT', '/v1/jobs', { Job: this.#job(this.#number) });
      const old = this.#number - SERVICE_LASTS;
      if (isService(old)) await this.#send('DELETE', `/v1/job/${PREFIX}${old}`);
      await pause(pauseMs + PAUSE_MS * (this.#number - (this.#checkpoint ?? this.#number)));
    }
  }

  #job(number: number): object {
    const file = join(this.#directory, `${number}`);
    const args = ['-c', SCRIPT, file, isService(number) ? '3600' : `${(number % 5) / 2}`];
    return jobSpec(`${PREFIX}${number}`, {
      job: { Type: isService(number) ? 'service' : 'batch' },
      group: {
        Name: 'g',
        Count: 2,
        EphemeralDisk: { SizeMB: 10 },
        RestartPolicy: { Attempts: 1_000, Interval: 36e11, Delay: 1e9, Mode: 'delay' },
      },
      task: {
        Name: 't',
        Config: { command: '/bin/sh', args },
        Resources: { CPU: 10, MemoryMB: 10 },
        LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
      },
    });
  }

  #startsByJob(): readonly (readonly string[])[] {
    return readdirSync(this.#directory)
      .filter((name) => !this.#revived.has(name))
      .map((name) => readFileSync(join(this.#directory, name), 'utf8').split('\n').slice(0, -1));
  }

  /** Goes on until a server has taken it. */
  async #send(method: string, path: string, body?: object): Promise<void> {
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const urls = this.#urls();
      try {
        const { status } = await request(`${urls[attempt % urls.length]}${path}`, {
          method,
          ...(body === undefined ? {} : { body }),
          withinMs: REQUEST_TIMEOUT_MS,
        });
        if (status === 200 || status === 404) return;
      } catch {
        // It is away, or paused.
      }
      await pause(PAUSE_MS);
    }
  }
}

const isService = (number: number): boolean => number > 0 && number % 3 === 0;

/** Whether a task belongs to one of these jobs. */
export const isShort = ({ jobId }: { readonly jobId: string }): boolean => jobId.startsWith(PREFIX);
