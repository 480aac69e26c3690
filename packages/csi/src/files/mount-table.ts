import { readFileSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { parseMountInfo, type MountInfo } from '@steppe/client/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { raceDeadline, SerialQueue } from '@steppe/runtime/internal';
import { isAtOrBelow } from './paths.js';

const PROBE_TIMEOUT_MS = 2_000;
/** The pause after a read, as a multiple of its duration. */
const PAUSE_FACTOR = 20;
const MAX_PAUSE_MS = 50;

/** Unlike `stat`, the kernel's table follows no symlink, and answers while a storage server is down. */
export const readMounts = (below = ''): readonly MountInfo[] => selectMounts(readLines(), below);

/** Lets concurrent checks share a read that starts after them. With a read for each, the cost of mounting would be quadratic. */
export class MountReader {
  readonly #clock: Clock;
  #next: Promise<readonly string[]> | undefined;
  #notBeforeMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async read(below: string): Promise<readonly MountInfo[]> {
    return selectMounts(await (this.#next ??= this.#readSoon()), below);
  }

  async #readSoon(): Promise<readonly string[]> {
    const clock = this.#clock;
    const delayMs = this.#notBeforeMs - clock.monotonic();
    await (delayMs >= 1 ? sleep(clock, delayMs) : Promise.resolve());
    this.#next = undefined;
    const begunMs = clock.monotonic();
    const lines = readLines();
    this.#notBeforeMs = clock.monotonic() + Math.min(MAX_PAUSE_MS, (clock.monotonic() - begunMs) * PAUSE_FACTOR);
    return lines;
  }
}

const readLines = (): readonly string[] =>
  process.platform === 'linux' ? readFileSync('/proc/self/mountinfo', 'utf8').split('\n') : [];

function selectMounts(table: readonly string[], below: string): readonly MountInfo[] {
  // Skips most lines unparsed. The table escapes these characters.
  const suffix = below.split(/[\s\\]/).at(-1) ?? '';
  const lines = table.filter((line) => line.includes(suffix));
  return parseMountInfo(lines.join('\n')).filter(({ mountpoint }) => isAtOrBelow(below, mountpoint));
}

/** Finds FUSE mounts whose daemon has exited. One call at a time, because a hung daemon blocks a thread of the pool. */
export class FuseProbe {
  readonly #clock: Clock;
  readonly #queue = new SerialQueue();
  readonly #pending = new Map<string, Promise<boolean>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async isDead({ mountpoint, type }: MountInfo): Promise<boolean> {
    if (!type.startsWith('fuse')) return false;
    const answer = this.#pending.get(mountpoint) ?? this.#probe(mountpoint);
    this.#pending.set(mountpoint, answer);
    return answer;
  }

  #probe(mountpoint: string): Promise<boolean> {
    // The kernel would answer `stat` from its cache.
    const call = this.#queue.run(() => statfs(mountpoint)).finally(() => this.#pending.delete(mountpoint));
    return raceDeadline({ clock: this.#clock, timeoutMs: PROBE_TIMEOUT_MS }, () => call).then(
      () => false,
      ({ code }: NodeJS.ErrnoException) => code === 'ENOTCONN' || code === 'ECONNABORTED',
    );
  }
}
