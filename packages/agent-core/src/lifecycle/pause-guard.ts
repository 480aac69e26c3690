import type { Allocation, Job } from '@steppe/domain';
import { formatDurationMs } from '@steppe/values/internal';
import { agentError } from '../routes/errors.js';

/** Refuses a deliberate pause of the event loop if the pause would harm a role of the agent. */
export interface PauseGuard {
  /** @throws HEAP_SNAPSHOT_HARMFUL if a pause of this length would do harm */
  prepare(pauseMs: number): void | Promise<void>;
}

/** Allows for the time between a node's last heartbeat and a pause, and between the pause and its next heartbeat. */
const HEARTBEAT_GAP_MS = 30_000;

/** @param harm - completes the message "the agent may stand still for 5s, and", and names a remedy */
export const harmfulPause = (pauseMs: number, harm: string): Error =>
  agentError('HEAP_SNAPSHOT_HARMFUL', formatDurationMs(Math.ceil(pauseMs / 1_000) * 1_000), harm);

/** @throws HEAP_SNAPSHOT_HARMFUL if the allocation's node would stop it when no heartbeat succeeds during the pause */
export function requireSurvival({ id, taskGroup }: Allocation, job: Job | undefined, pauseMs: number): void {
  const afterMs = job?.taskGroups.find(({ name }) => name === taskGroup)?.disconnect?.stopOnClientAfterMs ?? 0;
  if (afterMs <= 0 || afterMs > pauseMs + HEARTBEAT_GAP_MS) return;
  throw harmfulPause(
    pauseMs,
    `allocation ${id.slice(0, 8)} would be stopped by its stop_on_client_after of ${formatDurationMs(afterMs)}; raise that, or stop the allocation first`,
  );
}
