import { sleep, type Clock } from '@steppe/runtime';
import { withSignals } from '@steppe/runtime/internal';

/** Signals that end a capture: `signal` discards it, `enough` keeps what was captured so far. */
export interface CaptureEnds {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly enough?: AbortSignal;
}

/** Waits for the duration of a capture. Rejects with the reason of `signal` as soon as that aborts. */
export async function captureTime(durationMs: number, { clock, signal, enough }: CaptureEnds): Promise<void> {
  try {
    await withSignals([signal, enough], (either) => sleep(clock, durationMs, { signal: either }));
  } catch (error) {
    if (signal.aborted) throw error;
  }
}
