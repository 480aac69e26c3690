import { tooLarge } from '../syntax/template-error.js';
import { StepBudget } from './step-budget.js';

/** Maximum length of a function's result. */
const MAX_LENGTH = 64_000_000;
/** Maximum number of elements that a function may create. */
const MAX_ITEMS = 1_000_000;

/** @throws TEMPLATE_TOO_LARGE if a string would be too long to create */
export function checkLength(length: number): void {
  if (length > MAX_LENGTH) throw tooLarge(`a string would have more than ${MAX_LENGTH} characters`);
}

/** @throws TEMPLATE_TOO_LARGE if a list would be too long to create */
export function checkCount(count: number | bigint): void {
  if (count > MAX_ITEMS) throw tooLarge(`a list would have more than ${MAX_ITEMS} elements`);
}

/** Number of parts joined at a time. An unbounded array would crash the process, not just fail the template. */
const MAX_PARTS = 10_000;

/** A string builder with a length limit, because small lists with shared references can expand to huge strings. */
export class StringBuilder {
  #text = '';
  #parts: string[] = [];
  #length = 0;
  readonly #budget = new StepBudget();

  /** @throws TEMPLATE_TOO_LARGE */
  push(...parts: readonly string[]): void {
    for (const part of parts) {
      this.#length += part.length;
      this.#parts.push(part);
    }
    this.#budget.step();
    checkLength(this.#length);
    if (this.#parts.length > MAX_PARTS) this.#flush();
  }

  join(): string {
    this.#flush();
    return this.#text;
  }

  #flush(): void {
    this.#text += this.#parts.join('');
    this.#parts = [];
  }
}
