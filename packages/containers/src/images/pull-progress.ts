import type { Clock } from '@steppe/runtime';
import { formatDurationMs } from '@steppe/values/internal';
import type { ImageReport } from '../engine/engine-replies.js';

interface Layer {
  readonly status: 'waiting' | 'pulling' | 'pulled';
  readonly currentBytes: number;
  readonly totalBytes: number;
}

const MIB = 1_048_576;
const DONE = /^(?:Pull complete|Already exists|Download complete)/;
const BEGUN = /^(?:Downloading|Extracting|Verifying)/;
const WAITING = /^(?:Pulling fs layer|Waiting)/;

/** Summarises the progress reports of a pull. */
export class PullProgress {
  readonly #clock: Clock;
  readonly #startMs: number;
  readonly #layers = new Map<string, Layer>();
  #lastMs: number;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
    this.#startMs = clock.monotonic();
    this.#lastMs = this.#startMs;
  }

  /** Time since the latest report, milliseconds. */
  get idleMs(): number {
    return this.#clock.monotonic() - this.#lastMs;
  }

  add({ id, status, progressDetail }: ImageReport): void {
    this.#lastMs = this.#clock.monotonic();
    const layer = this.#layers.get(id) ?? { status: 'waiting', currentBytes: 0, totalBytes: 0 };
    if (WAITING.test(status)) this.#layers.set(id, layer);
    if (DONE.test(status)) this.#layers.set(id, { ...layer, status: 'pulled', currentBytes: layer.totalBytes });
    if (!BEGUN.test(status)) return;
    const totalBytes = progressDetail.total || layer.totalBytes;
    const currentBytes = status.startsWith('Downloading') ? progressDetail.current : layer.currentBytes;
    this.#layers.set(id, { status: 'pulling', currentBytes, totalBytes });
  }

  toString(): string {
    const layers = [...this.#layers.values()];
    const count = (status: Layer['status']): number => layers.filter((layer) => layer.status === status).length;
    const sum = (bytes: (layer: Layer) => number): number => layers.reduce((total, layer) => total + bytes(layer), 0);
    const [current, total] = [sum(({ currentBytes }) => currentBytes), sum(({ totalBytes }) => totalBytes)];
    if (current === 0) return 'No progress';
    const elapsedMs = this.#clock.monotonic() - this.#startMs;
    const leftMs = Math.round((elapsedMs * (total - current)) / current / 100) * 100;
    return [
      `Pulled ${count('pulled')}/${layers.length} (${mebibytes(current)}/${mebibytes(total)})`,
      `layers: ${count('waiting')} waiting/${count('pulling')} pulling`,
      `- est ${formatDurationMs(leftMs)} remaining`,
    ].join(' ');
  }
}

const mebibytes = (bytes: number): string => `${Number((bytes / MIB).toPrecision(4))}MiB`;
