import type { Job } from '../job/job.js';
import type { TaskGroup } from '../job/task-group.js';

/** An allocation that holds one of its group's restart slots. */
export interface SlotHolder {
  readonly allocId: string;
  /** Whether it has failed since its restart. */
  readonly hasFailed: boolean;
}

/** The leader's answer to an allocation that wants to restart. */
export type SlotReply =
  /** `remainingMs`: the time that the allocation has to become healthy again. With `isUntilHealthy`, it keeps the slot beyond that. */
  | { readonly status: 'granted'; readonly remainingMs: number; readonly isUntilHealthy?: boolean }
  /** The allocation keeps its place in the queue if it asks again after `retryMs`. */
  | { readonly status: 'queued'; readonly retryMs: number; readonly holder?: SlotHolder };

/** A slot is freed when its lease has not been renewed for this long. */
export const SLOT_LEASE_MS = 30_000;

/** How many allocations of a group may restart at once for a changed template or token; `Infinity` for all. */
export function restartLimit({ type }: Pick<Job, 'type'>, { count = 1, update }: TaskGroup): number {
  const maxParallel = update?.maxParallel ?? 0;
  const size = Math.max(count, update?.canary ?? 0);
  // The count of a system job is per node.
  const isLimited = maxParallel > 0 && (type === 'system' || (type === 'service' && size > maxParallel));
  return isLimited ? maxParallel : Infinity;
}

/** The longest time that an allocation holds a slot: the time to stop its tasks, and `healthy_deadline`. */
export function slotHoldMs({ shutdownDelayMs, tasks, update }: TaskGroup): number {
  const stopMs = Math.max(0, ...tasks.map((task) => task.shutdownDelayMs + task.killTimeoutMs));
  return (shutdownDelayMs ?? 0) + stopMs + (update?.healthyDeadlineMs ?? 0);
}
