import type { Logger } from '@steppe/runtime';
import { FairSemaphore, requireMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { hasCode } from '../../alloc-fs/directory.js';
import { holdVolume, releaseVolume, settleVolume } from './volume-stage.js';

/** Knows which directories of host volumes are held for a restore or a move, and lets one change run at a time. */
export class VolumeHolds {
  readonly #logger: Logger;
  readonly #onChange: () => void;
  readonly #held = new Set<string>();
  readonly #turns = new FairSemaphore([Infinity, 1]);

  constructor({ logger, onChange }: { readonly logger: Logger; readonly onChange: () => void }) {
    this.#logger = logger;
    this.#onChange = onChange;
  }

  isHeld(path: string): boolean {
    return this.#held.has(path);
  }

  /** Reads whether a volume is held, and settles what an earlier agent has left in it. Never rejects. */
  async load(path: string): Promise<boolean> {
    if (this.isHeld(path)) return true;
    try {
      await this.inTurn(path, async () => this.#set(path, await settleVolume(path)));
    } catch (error) {
      // A mount that hangs has its own report, and a directory that the agent cannot enter has had no restore.
      if (hasCode(error, 'MOUNT_NOT_ANSWERING', 'EACCES')) return false;
      this.#logger.error('failed to finish the restore of a host volume', { path, error: errorMessage(error) });
      this.#set(path, true);
    }
    return this.isHeld(path);
  }

  hold(path: string): Promise<void> {
    return this.inTurn(path, async () => {
      await holdVolume(path);
      this.#set(path, true);
    });
  }

  release(path: string): Promise<void> {
    return this.inTurn(path, async () => {
      await settleVolume(path);
      await releaseVolume(path);
      this.#set(path, false);
    });
  }

  inTurn<T>(path: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return this.#turns.run([path], () => requireMounts(path).then(work), signal);
  }

  #set(path: string, isHeld: boolean): void {
    if (isHeld === this.isHeld(path)) return;
    if (isHeld) this.#held.add(path);
    else this.#held.delete(path);
    this.#onChange();
  }
}
