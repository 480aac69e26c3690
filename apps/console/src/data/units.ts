/** A size with its unit. */
export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = bytes < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${Number((bytes / 1_024 ** power).toFixed(power === 0 ? 0 : 1))} ${units[power]}`;
}

/** An amount of CPU with its unit. */
export const formatMhz = (mhz: number): string =>
  mhz < 1_000 ? `${Math.round(mhz)} MHz` : `${Number((mhz / 1_000).toFixed(1))} GHz`;

/** A count with its noun, which has a regular plural. */
export const counted = (count: number, noun: string): string =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

/** Formats a duration in seconds, or in milliseconds if it is shorter than a second. */
export const formatSeconds = (seconds: number): string =>
  seconds < 1 ? `${Number((seconds * 1_000).toPrecision(2))} ms` : `${Number(seconds.toFixed(1))} s`;
