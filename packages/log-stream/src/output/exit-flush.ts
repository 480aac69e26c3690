import { writeSync } from 'node:fs';

/** A reader that takes nothing for so long is given up. */
const STALL_MS = 10_000;
const POLL_MS = 2;

const flushes = new Set<() => void>();

/** Whether the event loop has ended, so that only synchronous writes arrive. */
export const isExiting = (): boolean => (process as { readonly _exiting?: boolean })._exiting === true;

/** Calls `flush` when this thread exits. All callers share one listener. @returns a function that cancels this */
export function flushAtExit(flush: () => void): () => void {
  if (flushes.size === 0) process.on('exit', flushAll);
  flushes.add(flush);
  return () => {
    if (flushes.delete(flush) && flushes.size === 0) process.off('exit', flushAll);
  };
}

function flushAll(): void {
  for (const flush of flushes) {
    try {
      flush();
    } catch {
      // A broken output must not change the exit code.
    }
  }
}

export function pauseThread(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** Writes to a descriptor without the event loop, and waits for a slow reader. */
export class BlockingWriter {
  readonly #fd: number;
  #stalledMs = 0;
  #isMidLine = false;

  constructor(fd: number) {
    this.#fd = fd;
  }

  /** @throws the system's error; EAGAIN for a stalled reader, which is not awaited again until it has read */
  write(lines: Uint8Array): void {
    const bytes = this.#isMidLine ? Buffer.concat([Buffer.from('\n'), lines]) : lines;
    for (let at = 0; at < bytes.length; ) {
      try {
        at += writeSync(this.#fd, bytes, at);
        this.#isMidLine = at < bytes.length;
        this.#stalledMs = 0;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN' || this.#stalledMs >= STALL_MS) throw error;
        const before = performance.now();
        pauseThread(POLL_MS);
        this.#stalledMs += performance.now() - before;
      }
    }
  }
}
