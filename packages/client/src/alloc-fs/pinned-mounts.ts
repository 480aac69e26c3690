import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Directory, ifPresent, using, type Entry } from './directory.js';
import { mount, unmount } from './mount-programs.js';
import { recordsDirectory } from './records.js';

/**
 * Gives files of an allocation paths that no task can redirect, as bind mounts among the agent's records. A container
 * engine resolves the sources of its mounts by itself, when another task may have replaced them with symlinks.
 */
export class PinnedMounts {
  readonly #path: string;
  readonly #entries: Entry[] = [];

  constructor(taskDir: string) {
    this.#path = join(recordsDirectory(taskDir), 'mounts');
  }

  /** Takes over the handle. @returns the path that leads to the entry once it is mounted */
  add(entry: Entry): string {
    return join(this.#path, `${this.#entries.push(entry) - 1}`);
  }

  /** Needs root, unless nothing was added. */
  async mount(): Promise<void> {
    if (this.#entries.length === 0) return;
    await this.#unmount();
    await using(Directory.open(this.#path, { createWithMode: 0o700 }), async (directory) => {
      for (const [i, entry] of this.#entries.entries()) {
        const target = join(this.#path, `${i}`);
        if (entry.stats.isDirectory()) directory.mkdir(`${i}`);
        else writeFileSync(target, '');
        await mount('--bind', '--make-private', entry.pinnedPath, target);
      }
    });
  }

  /** Removes the mounts, also those that a killed agent has left. A container that has started keeps its own. */
  async release(): Promise<void> {
    for (const entry of this.#entries.splice(0)) entry.close();
    await this.#unmount();
  }

  async #unmount(): Promise<void> {
    const directory = ifPresent(() => Directory.open(this.#path));
    if (directory === undefined) return;
    await using(directory, async () => {
      const names = [...directory.names()].map(String);
      // Fails for those that are not mounted. One that stays mounted fails its removal instead.
      if (names.length > 0) await unmount(names.map((name) => join(this.#path, name))).catch(() => undefined);
      for (const name of names) {
        if (directory.lstat(name)?.isDirectory() === true) await directory.rmdir(name);
        else await directory.unlink(name);
      }
    });
  }
}
