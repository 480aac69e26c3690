/** A filter expression of the API: a selector contains a string, ignoring case. */
export function contains(selector: string, text: string): string {
  const pattern = text.replace(/[\\^$.|?*+()[\]{}]/g, String.raw`\$&`);
  return `${selector} matches ${JSON.stringify(`(?i)${pattern}`)}`;
}

/** A filter expression of the API: a selector has a value. */
export const equals = (selector: string, value: string): string => `${selector} == ${JSON.stringify(value)}`;

/** Joins filters with `and`, skipping those that are `undefined`. */
export const all = (...filters: readonly (string | undefined)[]): string =>
  filters.filter((filter) => filter !== undefined).join(' and ');
