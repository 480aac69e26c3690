import type { StackSample } from './stack-profile.js';

/** The overflow bucket for stacks above the limit, so that the totals stay correct. */
const OTHER: StackSample = { stack: [{ functionName: '(other)', file: '', line: 0 }], values: [] };

/**
 * Adds up samples by stack and labels. The number of distinct stacks is limited, so that continuous sampling uses bounded
 * memory.
 */
export class StackTotals {
  readonly #limit: number;
  readonly #totals = new Map<string, { readonly sample: StackSample; readonly values: number[] }>();
  #framesLeft: number;

  /**
   * @param limit - maximum number of distinct stacks; further ones are added to `(other)`
   * @param maxFrames - the same for the frames of all stacks
   */
  constructor(limit: number, maxFrames = Number.POSITIVE_INFINITY) {
    this.#framesLeft = maxFrames;
    this.#limit = limit;
  }

  add(sample: StackSample): void {
    const total = this.#ensureTotal(sample);
    for (const [type, value] of sample.values.entries()) total.values[type] = (total.values[type] ?? 0) + value;
  }

  samples(): readonly StackSample[] {
    return [...this.#totals.values()].map(({ sample, values }) => ({ ...sample, values: [...values] }));
  }

  #ensureTotal(sample: StackSample): { readonly values: number[] } {
    const own = keyOf(sample);
    const key = this.#totals.has(own) || (this.#totals.size < this.#limit && this.#framesLeft > 0) ? own : '';
    const known = this.#totals.get(key);
    if (known !== undefined) return known;
    const total = { sample: key === '' ? OTHER : sample, values: [] };
    this.#framesLeft -= total.sample.stack.length;
    this.#totals.set(key, total);
    return total;
  }
}

const keyOf = ({ stack, labels = {} }: StackSample): string => JSON.stringify([labels, stack]);
