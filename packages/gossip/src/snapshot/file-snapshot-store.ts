import { makeDirectoryDurably, replaceFile } from '@steppe/runtime/internal';
import { createReadStream } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import type { SnapshotStore } from './snapshot-store.js';

/** Compaction keeps the snapshot of the largest pool far smaller, so the rest of a longer file is garbage. */
const MAX_READ_BYTES = 32 * 1024 * 1024;

/**
 * Stores a snapshot on disk, with the same path and write procedure as serf agents. Only the owner can read the file.
 */
export class FileSnapshotStore implements SnapshotStore {
  readonly #path: string;
  #file: FileHandle | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  async read(): Promise<string | undefined> {
    try {
      return await readText(createReadStream(this.#path, { end: MAX_READ_BYTES - 1 }));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
  }

  async append(text: string): Promise<void> {
    if (this.#file === undefined) {
      await makeDirectoryDurably(dirname(this.#path));
      this.#file = await open(this.#path, 'a', 0o600);
    }
    await this.#file.appendFile(text);
  }

  async replace(text: string): Promise<void> {
    await this.close();
    await makeDirectoryDurably(dirname(this.#path));
    await replaceFile(this.#path, text, { temporary: `${this.#path}.compact` });
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }
}
