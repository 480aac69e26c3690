import type { Steps } from '@steppe/runtime/internal';
import { compileFilter } from '@steppe/state';

/**
 * Applies the `filter` parameter to the rows that a caller may see. Compiles nothing if there are none.
 * @throws FILTER_INVALID, FILTER_NOT_APPLICABLE
 */
export function* filterRows<Row>(
  rows: readonly Row[],
  expression: string,
  view: (row: Row) => object,
): Steps<readonly Row[]> {
  if (expression === '' || rows.length === 0) return rows;
  const filter = compileFilter(expression);
  const kept: Row[] = [];
  for (const row of rows) {
    yield;
    if (filter.matches(view(row))) kept.push(row);
  }
  return kept;
}
