import type { CliIo } from './cli-io.js';

/** Runs `work` until it ends or the user interrupts it. @returns its result; `undefined` after an interrupt */
export async function untilInterrupted<T>(
  io: Pick<CliIo, 'onInterrupt'>,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const leave = new AbortController();
  const stopListening = io.onInterrupt(() => leave.abort());
  try {
    return await work(leave.signal);
  } catch (error) {
    // Errors after an interrupt are its consequence.
    if (leave.signal.aborted) return undefined;
    throw error;
  } finally {
    stopListening();
  }
}
