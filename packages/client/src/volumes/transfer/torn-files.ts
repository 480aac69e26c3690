// Decides whether the files that were read from a live volume fit together. Files that are only created, deleted or
// appended to meanwhile do no harm. Files that are rewritten in place, as those of a database are, can.
import { displayPath, type BytePath } from '@steppe/runtime/internal';
import type { Stats } from 'node:fs';
import { beginsWith, type SentContent } from './file-content.js';

/** Only files that have changed this recently are likely to change again, so only their checksums are kept. */
const RECENT_MS = 3_600_000;
const MAX_REMEMBERED = 200_000;
/** The kernel takes the times of files from a clock that lags by up to one tick. */
const TICK_MS = 10;

export const quotePath = (path: BytePath): string => JSON.stringify(displayPath(path).slice(-200));

export class TornFiles {
  readonly #startMs: number;
  readonly #sent = new Map<number, SentContent & { readonly ctimeMs: number }>();
  /** The files that had changed since the start when they were read, by inode. */
  readonly #late = new Map<number, BytePath>();
  /** The files that were rewritten after they had been read. Two are enough for a verdict. */
  readonly #rewritten = new Set<BytePath>();

  constructor(startMs: number) {
    this.#startMs = startMs - TICK_MS;
  }

  /** If no file had changed when it was read, all were sent as they were at the start, and need no second look. */
  get needsReview(): boolean {
    return this.#late.size > 0;
  }

  /** Why the files may not fit together, once all of them have been reviewed. */
  get problem(): string | undefined {
    for (const early of this.#rewritten)
      for (const late of this.#late.values())
        if (late !== early) return `${quotePath(early)} and ${quotePath(late)} were rewritten while they were read`;
    return undefined;
  }

  add(path: BytePath, stats: Stats, content: SentContent): void {
    const { ino, ctimeMs } = stats;
    const isRecent = ctimeMs > this.#startMs - RECENT_MS;
    if (isRecent && this.#sent.size < MAX_REMEMBERED) this.#sent.set(ino, { ...content, ctimeMs });
    if (this.hasChanged(stats) && this.#late.size < MAX_REMEMBERED) this.#late.set(ino, path);
  }

  /** Whether a file existed at the start, and has changed since. */
  hasChanged({ ctimeMs, birthtimeMs }: Stats): boolean {
    return ctimeMs >= this.#startMs && birthtimeMs < this.#startMs;
  }

  /** Compares a file that has changed with what was sent of it. */
  async review(path: BytePath, descriptor: number, { ino, ctimeMs, size }: Stats): Promise<void> {
    const sent = this.#sent.get(ino);
    if (sent?.ctimeMs === ctimeMs) return;
    if (sent === undefined || !(await beginsWith(descriptor, sent))) {
      if (this.#rewritten.size < 2) this.#rewritten.add(path);
    } else if (size > sent.size) this.#late.delete(ino);
  }
}
