import { formatTable } from './columns.js';

/** A section of the output with its title. */
export const section = (title: string, text: string): string => (text === '' ? title : `${title}\n${text}`);

/** A section with a table, or none without rows. */
export const tableSection = (
  title: string,
  titles: readonly string[],
  rows: readonly (readonly string[])[],
): readonly string[] => (rows.length === 0 ? [] : [section(title, formatTable(titles, rows))]);
