import { setImmediate as nextTurn } from 'node:timers/promises';

/** Long-running work, as a generator that yields every few milliseconds. */
export type Steps<T> = Generator<undefined, T, undefined>;

/** Runs the work synchronously. */
export function runSync<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/** Runs the work, yielding to the event loop between steps. */
export async function runYielding<T>(steps: Steps<T>): Promise<T> {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
    await nextTurn();
  }
}

/**
 * Size of a part in characters, including a fixed overhead per row. Decoding or storing one takes a few milliseconds.
 */
const PART_SIZE = 64 * 1_024;
const ROW_SIZE = 256;

/** Splits rows into parts that can each be handled in one step. */
export function* partsOf<Row extends { readonly value: string }>(rows: Iterable<Row>): Generator<readonly Row[]> {
  let part: Row[] = [];
  let size = 0;
  for (const row of rows) {
    part.push(row);
    size += ROW_SIZE + row.value.length;
    if (size < PART_SIZE) continue;
    yield part;
    part = [];
    size = 0;
  }
  if (part.length > 0) yield part;
}
