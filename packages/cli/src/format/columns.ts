import { oneLine } from '@steppe/values/internal';

// Counts code points, as Go does: terminals show nearly all of them in one column.
const codePoints = (text: string): number => Array.from(text).length;

/**
 * Formats rows as columns that are as wide as their widest cell, separated by two spaces by default. The last cell of a row is
 * not padded. Control characters are escaped, so that each row is one line.
 */
export function formatColumns(cells: readonly (readonly (string | undefined)[])[], { separator = '  ' } = {}): string {
  // A field may be missing in the reply of an agent.
  const rows = cells.map((row) => row.map((cell) => oneLine(cell ?? '')));
  const count = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: count }, (_, column) =>
    Math.max(0, ...rows.map((row) => codePoints(row[column] ?? ''))),
  );
  return rows
    .map((row) =>
      row
        .map((cell, column) =>
          column === row.length - 1 ? cell : cell + ' '.repeat((widths[column] ?? 0) - codePoints(cell)),
        )
        .join(separator)
        .trimEnd(),
    )
    .join('\n');
}

/** `key = value` lines with the keys in one column. */
export function formatKeyValues(pairs: readonly (readonly [key: string, value: string | undefined])[]): string {
  return formatColumns(
    pairs.map(([key, value]) => [key, value]),
    { separator: ' = ' },
  );
}

/** Columns below their titles; empty without rows. */
export const formatTable = (titles: readonly string[], rows: readonly (readonly string[])[]): string =>
  rows.length === 0 ? '' : formatColumns([titles, ...rows]);
