import type { Page } from '@steppe/api';
import { isAddressPrefix, isIdPrefix } from './rank.js';

/** The selectors of a list by which its rows are found. */
interface Selectors {
  readonly names: readonly string[];
  /** IDs and addresses, of which only the beginning matches. */
  readonly ids?: readonly string[];
}

const escaped = (text: string): string => text.replace(/[\\^$.|?*+()[\]{}]/g, String.raw`\$&`);
const matches = (selector: string, pattern: string): string =>
  `${selector} matches ${JSON.stringify(`(?i)${pattern}`)}`;

/** Filters for a text, from loose to exact. */
function filtersOf(text: string, { names, ids = [] }: Selectors): readonly string[] {
  const whole = escaped(text);
  const scattered = Array.from(text.replaceAll(' ', ''), escaped).join('.*');
  const byId = isIdPrefix(text) || isAddressPrefix(text) ? ids : [];
  return [scattered, whole, `^${whole}`, `^${whole}$`].map((pattern, tier) =>
    [
      ...names.map((selector) => matches(selector, pattern)),
      ...byId.map((selector) => matches(selector, tier === 3 ? pattern : `^${whole}`)),
    ].join(' or '),
  );
}

/**
 * Reads a page of the rows that match loosely, and pages of ever better matches while there are too many. So the best
 * match is found in a list of any length, and at most one request examines all of it.
 * @returns rows that may repeat
 */
export async function narrow<Row>(
  text: string,
  selectors: Selectors,
  read: (filter: string) => Promise<Page<readonly Row[] | null>>,
): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const filter of filtersOf(text, selectors)) {
    const { value, nextToken } = await read(filter);
    rows.unshift(...(value ?? []));
    if (nextToken === undefined) break;
  }
  return rows;
}
