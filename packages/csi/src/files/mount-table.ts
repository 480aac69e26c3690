import { readFileSync } from 'node:fs';
import { sleep, type Clock } from '@steppe/runtime';
import { askMount, parseMountInfo, type MountInfo } from '@steppe/runtime/internal';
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

/** Whether it is a FUSE mount whose daemon has exited. One that hangs may still recover. */
export async function isDeadMount(mount: MountInfo): Promise<boolean> {
  if (!mount.type.startsWith('fuse')) return false;
  const answer = await askMount(mount, mount.mountpoint, PROBE_TIMEOUT_MS).catch(() => undefined);
  return answer?.isDisconnected === true;
}
