import type { Problem } from '../errors.js';

/** Machines without a battery boot with a time long before this program was written. */
const PLAUSIBLE_MS = { from: Date.UTC(2026, 0), to: Date.UTC(2066, 0) };
const MAX_SKEW_MS = 30_000;

export const CLOCK_REMEDY = 'Synchronize the clock, for example with `timedatectl set-ntp true`.';

/** A CA that is created at a wrong time is not valid for any other machine. */
export const implausibleClock = (nowMs: number): readonly Problem[] =>
  nowMs >= PLAUSIBLE_MS.from && nowMs < PLAUSIBLE_MS.to
    ? []
    : [{ cause: `The clock shows ${new Date(nowMs).toISOString()}, which cannot be right.`, remedy: CLOCK_REMEDY }];

/** Compares the time in a server's reply with the local times at which the request began and ended. */
export function skewedClock(times: { sentMs: number; serverMs: number; receivedMs: number }): readonly Problem[] {
  const aheadMs = times.sentMs - times.serverMs;
  const skewMs = Math.max(aheadMs, times.serverMs - times.receivedMs);
  if (skewMs <= MAX_SKEW_MS) return [];
  const direction = aheadMs > 0 ? 'ahead of' : 'behind';
  return [
    { cause: `The clock is ${Math.round(skewMs / 1_000)} seconds ${direction} the server's.`, remedy: CLOCK_REMEDY },
  ];
}
