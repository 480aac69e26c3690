import { errorMessage } from '@steppe/values';
import { jsonField } from '../../shared/json-field.js';
import type { Fact } from './fact.js';

/** A step gets this fraction of the time, so that one that hangs leaves time for the others. */
const STEP_SHARE = 1 / 3;
/** Longest delay that a timer supports. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The time limit of a run. */
export class Deadline {
  readonly #stepMs: number;
  readonly #endMs: number;

  constructor(totalMs: number) {
    this.#stepMs = Math.min(totalMs * STEP_SHARE, MAX_TIMER_MS);
    this.#endMs = performance.now() + totalMs;
  }

  /** Runs one step. Never rejects, and ends in time even if the step ignores the signal. */
  async attempt<T>(step: (options: { readonly signal: AbortSignal }) => Promise<T>): Promise<Fact<T>> {
    const leftMs = this.#endMs - performance.now();
    const late = { missing: 'no answer in time (see -timeout)' };
    if (leftMs <= 0) return late;
    const controller = new AbortController();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<Fact<T>>((resolve) => {
      const giveUp = (): void => {
        resolve(late);
        controller.abort();
      };
      timer = setTimeout(giveUp, Math.min(leftMs, this.#stepMs));
    });
    try {
      return await Promise.race([step({ signal: controller.signal }).then((value) => ({ value })), timeout]);
    } catch (error) {
      const advice = jsonField(error, 'advice');
      return { missing: errorMessage(error), ...(typeof advice === 'string' && { advice }) };
    } finally {
      clearTimeout(timer);
    }
  }
}
