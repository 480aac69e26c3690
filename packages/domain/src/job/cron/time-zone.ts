/** The UTC offset of a time zone. */
export interface TimeZone {
  /** The offset at a Unix time; both in milliseconds. */
  offsetAt(ms: number): number;
}

const MINUTE_MS = 60_000;

/**
 * Returns a time zone by its name in the IANA database. An empty name stands for UTC, and `Local` for the time zone of
 * this machine. The result remembers its offsets, so keep it for one calculation only.
 * @returns `undefined` for an unknown name
 */
export function timeZone(name: string): TimeZone | undefined {
  if (name === '' || name === 'UTC') return { offsetAt: () => 0 };
  // A sign starts an offset, not the name of a time zone.
  if (/^[+-]/.test(name)) return undefined;
  const format = createFormat(name === 'Local' ? undefined : name);
  if (format === undefined) return undefined;
  // Formatting is slow, and every expression of a job searches for the same DST transitions.
  const offsets = new Map<number, number>();
  return {
    offsetAt: (ms) => {
      const offset = offsets.get(ms) ?? offsetIn(format.format(ms));
      offsets.set(ms, offset);
      return offset;
    },
  };
}

function createFormat(name: string | undefined): Intl.DateTimeFormat | undefined {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
  } catch {
    return undefined;
  }
}

/** The offset at the end of a string such as `3/8/2026, GMT-05:00`; 0 if there are no digits. */
function offsetIn(text: string): number {
  const [, sign, hours, minutes] = /([+-])(\d\d):(\d\d)/.exec(text) ?? [];
  const ahead = (Number(hours ?? 0) * 60 + Number(minutes ?? 0)) * MINUTE_MS;
  return sign === '-' ? -ahead : ahead;
}
