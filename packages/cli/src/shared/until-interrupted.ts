import type { CliIo } from './cli-io.js';

/** Runs `work` until it ends or the user interrupts it. @returns its result; `undefined` after an interrupt */
export async function untilInterrupted<T>(
  io: Pick<CliIo, 'onInterrupt'>,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const controller = new AbortController();
  const stopListening = io.onInterrupt(() => controller.abort());
  try {
    return await work(controller.signal);
  } catch (error) {
    // An interrupt aborts requests, so their errors are expected.
    if (controller.signal.aborted) return undefined;
    throw error;
  } finally {
    stopListening();
  }
}
