/** How far a clock is ahead of another one; negative if it is behind. */
export interface ClockOffset {
  readonly offsetMs: number;
  /** The true offset is within this distance of `offsetMs`. */
  readonly errorMs: number;
}

/** Far above what NTP leaves, and below what shifts the lifetimes of tokens and certificates noticeably. */
export const MAX_CLOCK_OFFSET_MS = 2_000;

/**
 * The offset of a remote clock from the one that timed the call. The remote side read its clock at some moment of the
 * round trip. @returns `undefined` if `remoteMs` is not a time
 */
export function offsetOfReply(remoteMs: unknown, sentMs: number, receivedMs: number): ClockOffset | undefined {
  if (typeof remoteMs !== 'number' || Number.isNaN(new Date(remoteMs).getTime())) return undefined;
  return { offsetMs: remoteMs - (sentMs + receivedMs) / 2, errorMs: Math.abs(receivedMs - sentMs) / 2 };
}

/** The offset of one clock from another, if both were compared with the same third one. */
export const offsetBetween = (clock: ClockOffset, reference: ClockOffset): ClockOffset =>
  clock === reference
    ? { offsetMs: 0, errorMs: 0 }
    : { offsetMs: clock.offsetMs - reference.offsetMs, errorMs: clock.errorMs + reference.errorMs };

/** Whether the offset exceeds the limit even after allowing for the round trip. */
export const isSkewed = ({ offsetMs, errorMs }: ClockOffset): boolean =>
  Math.abs(offsetMs) - errorMs > MAX_CLOCK_OFFSET_MS;

/**
 * The median of the clocks, if more than half of all clocks agree with it.
 * @param total - also counts the clocks that could not be read
 */
export function majorityClock(clocks: readonly ClockOffset[], total: number): ClockOffset | undefined {
  const median = clocks.toSorted((a, b) => a.offsetMs - b.offsetMs)[Math.floor(clocks.length / 2)];
  if (median === undefined) return undefined;
  const agreeing = clocks.filter((clock) => !isSkewed(offsetBetween(clock, median)));
  return agreeing.length > total / 2 ? median : undefined;
}

/** Such as `10m0s ahead of` or `3s behind`. */
export function describeOffset({ offsetMs }: ClockOffset): string {
  const seconds = Math.round(Math.abs(offsetMs) / 1_000);
  const hours = seconds < 3_600 ? '' : `${Math.floor(seconds / 3_600)}h`;
  const minutes = seconds < 60 ? '' : `${Math.floor(seconds / 60) % 60}m`;
  return `${hours}${minutes}${seconds % 60}s ${offsetMs > 0 ? 'ahead of' : 'behind'}`;
}
