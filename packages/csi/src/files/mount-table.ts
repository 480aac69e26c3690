import { readFileSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { parseMountInfo, type MountInfo } from '@steppe/client/internal';
import type { Clock } from '@steppe/runtime';
import { raceDeadline, SerialQueue } from '@steppe/runtime/internal';
import { isAtOrBelow } from './paths.js';

const PROBE_TIMEOUT_MS = 2_000;

/** Unlike `stat`, the kernel's table follows no symlink, and answers while a storage server is down. */
export function readMounts(below = ''): readonly MountInfo[] {
  if (process.platform !== 'linux') return [];
  // Skips most lines unparsed. The table escapes these characters.
  const suffix = below.split(/[\s\\]/).at(-1) ?? '';
  const lines = readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => line.includes(suffix));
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
