/** The interval at which the watcher polls the region. */
export const POLL_MS = 20_000;
/**
 * By default, an alert must last this long before it fires, and be absent this long before it resolves. That takes five
 * polls, which outlast an election, a restart, and the minute for which a single crash degrades a job.
 */
export const HOLD_MS = 75_000;
