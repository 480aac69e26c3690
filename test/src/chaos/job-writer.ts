import { eventually } from '@steppe/testing';
import { setTimeout as pause } from 'node:timers/promises';
import { get, request } from '../kit/requests.js';

const JOBS = 60;
const LOOPS = 8;
const PAUSE_MS = 10;
/** Timeout of a write; a paused server does not answer at all. */
const WRITE_TIMEOUT_MS = 3_000;
const PATIENT_TIMEOUT_MS = 15_000;

/**
 * Updates a few jobs repeatedly with increasing numbers, and records the highest acknowledged number of each. The jobs run
 * nothing.
 */
export class JobWriter {
  acknowledged = 0;
  /** Longest time without an acknowledged write, in milliseconds. */
  longestGapMs = 0;
  #highest = new Map<string, number>();
  readonly #urls: () => readonly string[];
  readonly #pauseMs: number;
  #over = new AbortController();
  #loops: Promise<void>[] = [];
  #number = 0;
  /** Set while each write must succeed. */
  #failures: string[] | undefined;
  #lastAt = performance.now();

  /**
   * @param urls - returns the URLs of the running servers
   * @param options - `pauseMs`: time between two updates of the same loop; by default, the region gets as many as it can take
   */
  constructor(urls: () => readonly string[], { pauseMs = PAUSE_MS }: { readonly pauseMs?: number } = {}) {
    this.#urls = urls;
    this.#pauseMs = pauseMs;
    this.#start();
  }

  /** The updates that a snapshot from now on must contain. */
  checkpoint(): ReadonlyMap<string, number> {
    return new Map(this.#highest);
  }

  /** Pauses while a snapshot is restored, and from then on expects only the updates that it contains. */
  async rewind(checkpoint: ReadonlyMap<string, number>, restore: () => Promise<void>): Promise<void> {
    await this.stop();
    try {
      await restore();
    } finally {
      this.#highest = new Map(checkpoint);
      this.#start();
    }
  }

  /** Meanwhile, writes wait longer, since a busy server may be slow. @returns also why any of them have failed */
  async during<T>(work: () => Promise<T>): Promise<readonly [result: T, failures: readonly string[]]> {
    const failures: string[] = (this.#failures = []);
    try {
      return [await work(), failures];
    } finally {
      this.#failures = undefined;
    }
  }

  async stop(): Promise<void> {
    this.#over.abort();
    await Promise.all(this.#loops);
  }

  /** Jobs whose last acknowledged update is missing from the state. */
  async lost(url: string): Promise<readonly string[]> {
    const lost: string[] = [];
    for (const [id, number] of this.#highest) {
      const { status, text } = await eventually(async () => {
        const reply = await get(`${url}/v1/job/${id}`);
        // A busy machine can cause an election, which says nothing about the write.
        if (reply.status >= 500) throw new Error(`${id}: ${reply.text}`);
        return reply;
      });
      const kept = status === 200 ? (JSON.parse(text) as { Meta: { number: string } }).Meta.number : text;
      if (!(Number(kept) >= number)) lost.push(`${id}: ${kept} instead of ${number}`);
    }
    return lost;
  }

  #start(): void {
    this.#over = new AbortController();
    this.#lastAt = performance.now();
    this.#loops = Array.from({ length: LOOPS }, (_, loop) => this.#run(loop));
  }

  async #run(loop: number): Promise<void> {
    while (!this.#over.signal.aborted) {
      const number = (this.#number += 1);
      // Each job is written by only one loop, so its numbers arrive in order.
      const id = `write-${loop}-${number % JOBS}`;
      const urls = this.#urls();
      const url = urls[number % urls.length];
      if (url !== undefined && (await this.#write(url, id, number))) this.#note(id, number);
      await pause(this.#pauseMs);
    }
  }

  #note(id: string, number: number): void {
    this.acknowledged += 1;
    this.#highest.set(id, number);
    const now = performance.now();
    this.longestGapMs = Math.max(this.longestGapMs, now - this.#lastAt);
    this.#lastAt = now;
  }

  async #write(url: string, id: string, number: number): Promise<boolean> {
    const Tasks = [{ Name: 't', Driver: 'raw_exec', Config: { command: 'true' } }];
    const Job = { ID: id, Meta: { number: `${number}` }, TaskGroups: [{ Name: 'g', Count: 0, Tasks }] };
    const failures = this.#failures;
    const withinMs = failures === undefined ? WRITE_TIMEOUT_MS : PATIENT_TIMEOUT_MS;
    try {
      const { status, text } = await request(`${url}/v1/jobs`, { method: 'PUT', body: { Job }, withinMs });
      if (status !== 200) failures?.push(`${status} ${text}`);
      return status === 200;
    } catch (error) {
      failures?.push(String(error));
      return false;
    }
  }
}
