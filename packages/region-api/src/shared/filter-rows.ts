import type { Steps } from '@steppe/runtime/internal';
import { compileFilter } from '@steppe/state';
import { SteppeError } from '@steppe/values';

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

/**
 * Returns the item of a list for the filter of a caller that may only list. With the whole object, that caller could
 * guess any value, such as a password in the environment of a task.
 * @param capability - what a filter on other fields needs
 * @throws PERMISSION_DENIED
 */
export function listedFields(item: object, fields: ReadonlySet<string>, capability: string): object {
  const field = [...fields].find((each) => !Object.hasOwn(item, each));
  if (field === undefined) return item;
  const explanation = `the list has no field ${field}, and a filter on other fields needs ${capability}`;
  throw new SteppeError({ code: 'PERMISSION_DENIED', explanation }, 'Permission denied');
}
