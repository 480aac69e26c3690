import type { JsonSchema } from '@steppe/http/schema';
import { regionError } from '@steppe/region/internal';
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

/**
 * Refuses a filter on other fields than those of a list's items. With it, a caller that may only list could guess
 * their values, such as a password in the environment of a task.
 * @throws PERMISSION_DENIED
 */
export function requireListedFields(fields: ReadonlySet<string>, { properties = {} }: JsonSchema): void {
  for (const field of fields) if (!Object.hasOwn(properties, field)) throw regionError('PERMISSION_DENIED');
}
