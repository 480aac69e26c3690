const SECOND_MS = 1_000;

/** The interval at which the watcher polls the region. */
export const POLL_MS: number = 20 * SECOND_MS;
/**
 * By default, an alert must last this long before it fires, and be absent this long before it resolves. That takes five
 * polls, which outlast an election, a restart, and the minute for which a single crash degrades a job.
 */
export const HOLD_MS: number = 75 * SECOND_MS;
