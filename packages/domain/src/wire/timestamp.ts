/** Go's zero time in Unix milliseconds, which stands for "never". */
export const GO_ZERO_TIME_MS = -62_135_596_800_000;

/**
 * Formats a time in the same way as Go's `time.Time`: RFC 3339, with fractions of a second without trailing zeros.
 * @param unixMs - milliseconds; the fractional part contains microseconds
 */
export function encodeTimestamp(unixMs: number): string {
  const micros = Math.floor((unixMs % 1_000) * 1_000);
  const fraction = `${micros}`.padStart(6, '0').replace(/(?<!0)0+$/, '');
  return `${toSeconds(new Date(unixMs))}${fraction === '' ? '' : `.${fraction}`}Z`;
}

/** The first 19 characters of `toISOString()`, which is several times slower. */
function toSeconds(date: Date): string {
  const year = date.getUTCFullYear();
  if (!(year >= 1_000 && year <= 9_999)) return date.toISOString().slice(0, 19);
  const day = `${year}-${twoDigits(date.getUTCMonth() + 1)}-${twoDigits(date.getUTCDate())}`;
  return `${day}T${twoDigits(date.getUTCHours())}:${twoDigits(date.getUTCMinutes())}:${twoDigits(date.getUTCSeconds())}`;
}

const twoDigits = (value: number): string => (value < 10 ? `0${value}` : `${value}`);
