import type { SlotHolder } from '@steppe/domain/internal';
import { formatDurationMs } from '@steppe/values/internal';
import type { UntimedEvent } from '../task-events.js';

const event = (text: string): UntimedEvent => ({
  type: 'Rolling Restart',
  message: text,
  displayMessage: text,
  details: {},
});

function queuedReason(holder: SlotHolder | undefined): string {
  if (holder === undefined) return 'other allocations restart first';
  const state = holder.hasFailed ? 'has failed after its restart' : 'is restarting and not healthy yet';
  return `allocation ${holder.allocId.slice(0, 8)} ${state}`;
}

/** Task events of rolling restarts. */
export const RESTART_EVENTS = {
  queued: (holder: SlotHolder | undefined) => event(`Waiting to restart: ${queuedReason(holder)}`),
  unanswered: (timeoutMs: number) =>
    event(
      `Waiting to restart: the servers do not answer. Restarting within ${formatDurationMs(Math.round(timeoutMs))}`,
    ),
  outOfTurn: (reason: string) => event(`Restarting out of turn: ${reason}`),
  unhealthy: (deadlineMs: number) =>
    event(
      `Not healthy by healthy_deadline of ${formatDurationMs(Math.round(deadlineMs))} after the restart. The next allocation may restart`,
    ),
} as const;
