import { readdir, readFile } from 'node:fs/promises';

export interface OpenFiles {
  readonly open: number;
  readonly limit: number;
}

/** Counts the file descriptors of this process. */
export class OpenFileCounter {
  #limit: number | undefined;
  #counting: Promise<OpenFiles | undefined> | undefined;

  /** Resolves with `undefined` on systems other than Linux, and if there is no limit. Never rejects. */
  count(): Promise<OpenFiles | undefined> {
    this.#counting ??= this.#count().finally(() => {
      this.#counting = undefined;
    });
    return this.#counting;
  }

  async #count(): Promise<OpenFiles | undefined> {
    try {
      // Read each time, because `prlimit` can change it.
      const [, limit] = /^Max open files +(\d+)/m.exec(await readFile('/proc/self/limits', 'latin1')) ?? [];
      if (limit === undefined) return undefined;
      this.#limit = Number(limit);
      return { open: (await readdir('/proc/self/fd')).length, limit: this.#limit };
    } catch (error) {
      // Counting needs a descriptor too.
      const isExhausted = (error as NodeJS.ErrnoException).code === 'EMFILE';
      return isExhausted && this.#limit !== undefined ? { open: this.#limit, limit: this.#limit } : undefined;
    }
  }
}
