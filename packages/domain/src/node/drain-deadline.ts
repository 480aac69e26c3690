import type { DrainStrategy } from './node.js';

/** The deadline of a drain in Unix milliseconds; `undefined` if it has none or is forced from the start. */
export const drainDeadlineMs = ({ deadlineMs, startedAtMs, updatedAtMs }: DrainStrategy): number | undefined =>
  deadlineMs > 0 ? (updatedAtMs ?? startedAtMs) + deadlineMs : undefined;

/** Whether all allocations must leave a draining node now. */
export const isDrainForced = (drain: DrainStrategy, nowMs: number): boolean =>
  drain.deadlineMs < 0 || nowMs >= (drainDeadlineMs(drain) ?? Infinity);
