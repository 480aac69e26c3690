/** Orders the values of a column. Digits in a text count as numbers. */
export const compareCells = (a: string | number, b: string | number): number =>
  typeof a === 'number' && typeof b === 'number' ? a - b : String(a).localeCompare(String(b), 'en', { numeric: true });

/** The value by which a version is sorted. `~` follows the `-` of a prerelease, so a release comes after its prereleases. */
export const versionOrder = (version: string): string => `${version}~`;
