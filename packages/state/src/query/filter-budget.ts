import { patternSize } from '@steppe/values/internal';
import { stateError } from '../errors.js';
import { filterInvalid } from './filter-lexer.js';
import type { FilterNode, FilterValue, Selector } from './filter-parser.js';

const MAX_PATTERNS = 64;
/** Steps of all patterns together: twice the limit for a single one. */
const MAX_PATTERN_STEPS = 20_000;
/** Maximum number of items that `any` and `all` look at in one list, because nested ones multiply. */
const MAX_ITEMS = 5_000_000;
/** Other requests wait while a row is tested. A step is a comparison, or one step of a pattern at one character. */
const MAX_STEPS_PER_ROW = 10_000_000;
const MAX_STEPS = 2_000_000_000;

/** Checks the total size of a filter's patterns, without compiling any. @throws FILTER_INVALID */
export function checkPatterns(expression: string, root: FilterNode): void {
  let steps = 0;
  for (const [index, { text, position }] of patternsIn(root).entries()) {
    if (index === MAX_PATTERNS)
      throw filterInvalid(expression, position, `more than ${MAX_PATTERNS} regular expressions`);
    steps += patternSize(text);
    if (steps > MAX_PATTERN_STEPS) {
      throw filterInvalid(
        expression,
        position,
        `regular expressions too large: the limit is ${MAX_PATTERN_STEPS} steps in total`,
      );
    }
  }
}

function patternsIn(node: FilterNode): readonly FilterValue[] {
  if ('left' in node) return [...patternsIn(node.left), ...patternsIn(node.right)];
  if ('body' in node) return patternsIn(node.body);
  if (node.kind === 'not') return patternsIn(node.node);
  return node.kind === 'matches' ? [node.value] : [];
}

/** Limits the work of applying one filter to a list. Its methods throw FILTER_NOT_APPLICABLE. */
export class FilterBudget {
  #items = 0;
  #steps = 0;
  #stepsOfRow = 0;

  beginRow(): void {
    this.#stepsOfRow = 0;
  }

  spendItem(selector: Selector): void {
    if ((this.#items += 1) > MAX_ITEMS) throw notApplicable(selector, 'has too many items');
  }

  spend(selector: Selector, steps: number): void {
    if ((this.#stepsOfRow += steps) > MAX_STEPS_PER_ROW) {
      throw notApplicable(selector, `exceeds the limit of ${MAX_STEPS_PER_ROW} steps for one object`);
    }
    if ((this.#steps += steps) > MAX_STEPS)
      throw notApplicable(selector, `exceeds the limit of ${MAX_STEPS} steps for one list`);
  }
}

export function notApplicable(selector: Selector, reason: string): Error {
  const name = selector.join('.');
  return stateError(
    { code: 'FILTER_NOT_APPLICABLE', selector: name },
    `the filter cannot be applied: ${name} ${reason}`,
  );
}
