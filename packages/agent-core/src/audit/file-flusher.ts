import { CoalescingRunner, syncDirectorySync } from '@steppe/runtime/internal';
import { closeSync, fdatasync, openSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';

/** Flushes in the background what another writer appends to a file. Writes during a flush share the next one. */
export class FileFlusher {
  readonly #runner: CoalescingRunner;
  #descriptor: number | undefined;

  /**
   * Flushes the name of the file, which must exist. Does nothing for a pipe or a device.
   * @param onFlushed - called after each flush, with whether it succeeded
   */
  constructor(path: string, onFlushed: (hasSucceeded: boolean) => void) {
    this.#runner = new CoalescingRunner(async () => {
      if (this.#descriptor === undefined) return;
      await promisify(fdatasync)(this.#descriptor).then(
        () => onFlushed(true),
        () => onFlushed(false),
      );
    });
    if (!statSync(path).isFile()) return;
    syncDirectorySync(dirname(realpathSync(path)));
    this.#descriptor = openSync(path, 'a');
  }

  /** Flushes all that has been written so far. Never rejects. */
  flush(): Promise<void> {
    return this.#runner.request();
  }

  /** Waits for the requested flushes. Idempotent. */
  async close(): Promise<void> {
    await this.#runner.settled();
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}
