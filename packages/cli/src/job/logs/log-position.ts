import type { StreamFrame } from '@steppe/log-stream';

export const OUTPUT_IS_MISSING = 'output is missing here: it was rotated away before it could be read';

/** The end of the part of a task's log that has been read. It stays valid when the log is rotated. */
export class LogPosition {
  #file = 0;
  #offset = 0;
  #isKnown: boolean;
  /** Whether the current response has had a frame of `#file`. */
  #hasSeenFile = false;
  #isResumed = false;

  /** @param options - `isNew`: the log has just begun, so even a missing first file is a gap */
  constructor({ isNew = false } = {}) {
    this.#isKnown = isNew;
  }

  /**
   * Returns the parameters of the next request. The request repeats the last byte, to tell a file that was read to its
   * end from one that was deleted. Nomad ignores `file`, and so repeats more.
   */
  resume(): { readonly file: number; readonly offset: number } {
    this.#hasSeenFile = false;
    this.#isResumed = true;
    return { file: this.#file, offset: Math.max(0, this.#offset - 1) };
  }

  /** Moves behind a frame. @returns its new bytes, and whether output before them may have been deleted unread */
  advance({ file: path = '', offset, data, fileEvent }: StreamFrame): {
    readonly bytes: Uint8Array;
    readonly hasGap: boolean;
  } {
    const file = Number(/\.(\d{1,9})$/.exec(path)?.[1] ?? -1);
    if (fileEvent === 'file truncated') [this.#file, this.#offset] = [file, 0];
    if (file < this.#file || data.length === 0) return { bytes: new Uint8Array(), hasGap: false };
    const isSame = file === this.#file;
    // Nomad's offsets are those of the end of the data, so resuming from them would drop lines.
    if (this.#isResumed && offset > this.#offset) {
      throw new Error('its offsets are not those of a Steppe agent; "steppe alloc logs" also reads from Nomad');
    }
    const isNext = file === this.#file + 1 && this.#hasSeenFile;
    const hasGap = this.#isKnown && !isSame && !isNext;
    const start = isSame ? Math.max(this.#offset, offset) : offset;
    this.#file = file;
    this.#offset = Math.max(start, offset + data.length);
    this.#isKnown = true;
    this.#hasSeenFile = true;
    return { bytes: data.subarray(start - offset), hasGap };
  }
}
