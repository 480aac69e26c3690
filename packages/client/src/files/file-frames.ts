import { sleep, type Clock } from '@steppe/runtime';
import type { FileHandle } from 'node:fs/promises';

/** A chunk of a file. */
export interface FileFrame {
  /** Path relative to the allocation's directory. */
  readonly file: string;
  /** Where in the file the data begins. */
  readonly offset: number;
  readonly data: Buffer;
  /** Event on the file, in Nomad's wording; empty for data. */
  readonly fileEvent: '' | 'file deleted' | 'file truncated';
  /**
   * The second in which the data was written, in Unix milliseconds. Only logs have it, on request and where it is
   * known.
   */
  readonly timeMs?: number;
}

/** Behaviour at the end of a file: wait for more, read once more and stop, or stop. */
type AtEnd = 'wait' | 'last' | 'stop';

interface FileFramesOptions {
  /** Path shown in frames. */
  readonly path: string;
  /** Start position, bytes. */
  readonly position: number;
  readonly atEnd: () => Promise<AtEnd>;
  readonly signal: AbortSignal | undefined;
}

/** A read that has filled its buffer is followed by a large one, because each costs a round trip to the thread pool. */
export const READ_BYTES = { first: 64 * 1024, large: 256 * 1024 };
/** How often a followed file is checked for new data, milliseconds. */
const POLL_MS = 200;
const NO_DATA = Buffer.alloc(0);

export const isOver = (signal: AbortSignal | undefined): boolean => signal?.aborted === true;

export const eventFrame = (file: string, offset: number, fileEvent: FileFrame['fileEvent']): FileFrame => ({
  file,
  offset,
  data: NO_DATA,
  fileEvent,
});

/**
 * Reads an open file to its end, and starts again from the beginning when the file is truncated. @returns the end
 * position
 */
export async function* readFileFrames(
  file: FileHandle,
  { path, position: from, atEnd, signal }: FileFramesOptions,
  { clock }: { readonly clock: Clock },
): AsyncGenerator<FileFrame, number> {
  let [position, length] = [from, READ_BYTES.first];
  for (let isLast = false; !isOver(signal); ) {
    const buffer = Buffer.allocUnsafe(length);
    const { bytesRead } = await file.read(buffer, 0, length, position);
    length = bytesRead === length ? READ_BYTES.large : READ_BYTES.first;
    if (bytesRead > 0) {
      yield { file: path, offset: position, data: buffer.subarray(0, bytesRead), fileEvent: '' };
      position += bytesRead;
      continue;
    }
    const { size } = await file.stat();
    if (size < position) {
      position = 0;
      yield eventFrame(path, 0, 'file truncated');
      continue;
    }
    if (isLast) break;
    const next = await atEnd();
    // The file may have grown since the last read.
    if (next === 'last') isLast = true;
    else if (next === 'stop' || !(await waitForMore(clock, signal))) break;
  }
  return position;
}

/** @returns false when the signal aborted */
export async function waitForMore(clock: Clock, signal: AbortSignal | undefined): Promise<boolean> {
  try {
    await sleep(clock, POLL_MS, signal === undefined ? {} : { signal });
    return true;
  } catch {
    return false;
  }
}
