import { eachInSteps, filterInSteps, type Steps } from '@steppe/runtime/internal';
import type { RowIndexes } from '@steppe/state';

/** The rows that a request selects. */
export interface Page<Row> {
  readonly rows: readonly Row[];
  readonly nextToken?: string | undefined;
}

/** One page of a list before it is encoded. Its items are built on demand, since they are much larger than the rows. */
export interface Listing {
  readonly length: number;
  itemAt(position: number): unknown;
  readonly nextToken: string | undefined;
}

/** @param view - the row as the API shows it; may be called more than once */
export function* shownAs<Row>(page: Page<Row> | Steps<Page<Row>>, view: (row: Row) => unknown): Steps<Listing> {
  const { rows, nextToken } = 'rows' in page ? page : yield* page;
  return { length: rows.length, itemAt: (position) => view(rows[position] as Row), nextToken };
}

/** The rows that pass a test, in order. */
export function* rowsWhere<Row>(rows: Iterable<Row>, test: (row: Row) => boolean = () => true): Steps<Page<Row>> {
  return { rows: yield* filterInSteps(rows, test) };
}

/** The rows that pass a test, by creation. Those that were created together keep their order. */
export function* oldestFirst<Row extends RowIndexes>(
  all: Iterable<Row>,
  test: (row: Row) => boolean = () => true,
): Steps<Page<Row>> {
  const byIndex = new Map<number, Row[]>();
  yield* eachInSteps(all, (row) => {
    if (!test(row)) return;
    const together = byIndex.get(row.createIndex);
    if (together === undefined) byIndex.set(row.createIndex, [row]);
    else together.push(row);
  });
  const rows: Row[] = [];
  // Sorting cannot be paused, but a typed array sorts many times faster than rows do.
  yield* eachInSteps(Float64Array.from(byIndex.keys()).sort(), (index) => {
    for (const row of byIndex.get(index) ?? []) rows.push(row);
  });
  return { rows };
}
