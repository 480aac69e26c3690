const escaped = (text: string): string => text.replace(/[\\^$.|?*+()[\]{}]/g, String.raw`\$&`);

/** A filter expression of the API: a selector contains a string, ignoring case. */
export const contains = (selector: string, text: string): string =>
  `${selector} matches ${JSON.stringify(`(?i)${escaped(text)}`)}`;

export const startsWith = (selector: string, text: string): string =>
  `${selector} matches ${JSON.stringify(`^${escaped(text)}`)}`;

/** A filter expression of the API: a selector has a value. */
export const equals = (selector: string, value: string): string => `${selector} == ${JSON.stringify(value)}`;

/** Joins filters with `and`, skipping those that are `undefined`. */
export const all = (...filters: readonly (string | undefined)[]): string =>
  filters.filter((filter) => filter !== undefined).join(' and ');
