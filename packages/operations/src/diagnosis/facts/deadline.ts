import { SystemClock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { Fact } from './fact.js';

/** A step gets this fraction of the time, so that one that hangs leaves time for the others. */
const STEP_SHARE = 1 / 3;
const LATE = 'no answer in time (see -timeout)';

/** The time limit of a run. */
export class Deadline {
  readonly #stepMs: number;
  readonly #endMs: number;

  constructor(totalMs: number) {
    this.#stepMs = totalMs * STEP_SHARE;
    this.#endMs = performance.now() + totalMs;
  }

  /** Runs one step. Never rejects, and ends in time even if the step ignores the signal. */
  async attempt<T>(step: (options: { readonly signal: AbortSignal }) => Promise<T>): Promise<Fact<T>> {
    const leftMs = this.#endMs - performance.now();
    if (leftMs <= 0) return { missing: LATE };
    const deadline = {
      clock: new SystemClock(),
      timeoutMs: Math.min(leftMs, this.#stepMs),
      reason: () => new Error(LATE),
    };
    try {
      return { value: await raceDeadline(deadline, (signal) => step({ signal })) };
    } catch (error) {
      const advice = isObject(error) ? error['advice'] : undefined;
      return { missing: errorMessage(error), ...(typeof advice === 'string' && { advice }) };
    }
  }
}
