import { tooLarge } from '../syntax/template-error.js';

const MAX_STEPS = 5_000_000;

/**
 * Bounds the traversal of values with shared references, which can take exponential time although the values are small.
 */
export class StepBudget {
  #left = MAX_STEPS;

  /** @throws TEMPLATE_TOO_LARGE */
  step(): void {
    this.#left -= 1;
    if (this.#left < 0) throw tooLarge(`a value has more than ${MAX_STEPS} parts`);
  }
}
