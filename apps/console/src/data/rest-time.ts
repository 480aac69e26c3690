/** Nobody can read faster, and a busy region changes all the time. */
const MIN_MS = 500;
const MAX_MS = 10_000;
const MS_PER_ROW = 2;

/** The pause before a value is read again. Some lists have no pages, so a long one is read less often. */
export const restMsAfter = (value: unknown): number =>
  Math.min(MAX_MS, Math.max(MIN_MS, MS_PER_ROW * countRows(value)));

/** The list of services groups its rows by namespace. */
const countRows = (value: unknown): number =>
  Array.isArray(value)
    ? value.reduce(
        (sum: number, row: { readonly Services?: unknown } | null) => sum + (countRows(row?.Services) || 1),
        0,
      )
    : 0;
