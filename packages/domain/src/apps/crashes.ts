const DAY_MS = 86_400_000;

/** A series of crashes ends after this time without one. The doctor reports a series until then. */
export const CRASH_SERIES_MS: number = 2 * DAY_MS;

/** The crashes that `steppe app status` and the console show, which are those of the last week. */
export const recentCrashes = <Crash extends { readonly Time: string }>(
  health: { readonly Crashes?: { readonly Recent: readonly Crash[] } } | undefined,
  nowMs: number,
): readonly Crash[] => (health?.Crashes?.Recent ?? []).filter(({ Time }) => nowMs - Date.parse(Time) < 7 * DAY_MS);
