import type { ClientRuntime } from '@steppe/client';
import { isClientTerminal } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import { harmfulPause, requireSurvival, type PauseGuard } from '../lifecycle/pause-guard.js';
import type { RestartAnnouncer } from './restart-link.js';

export interface NodePauseGuardDeps {
  readonly client: Pick<ClientRuntime, 'allocations'>;
  readonly announcer: Pick<RestartAnnouncer, 'announcePause'>;
}

/** The time that a node needs after a pause to connect again and send a heartbeat. */
const RECONNECT_MS = 15_000;

/** Allows a pause only if the node keeps its allocations through it, and asks the servers to wait for the node. */
export class NodePauseGuard implements PauseGuard {
  readonly #deps: NodePauseGuardDeps;

  constructor(deps: NodePauseGuardDeps) {
    this.#deps = deps;
  }

  async prepare(pauseMs: number): Promise<void> {
    const running = this.#deps.client.allocations().filter((state) => !isClientTerminal(state));
    for (const { allocation, job } of running) requireSurvival(allocation, job, pauseMs);
    const problem = await this.#deps.announcer.announcePause().then(
      (waitMs) => (waitMs >= pauseMs + RECONNECT_MS ? undefined : `wait only ${formatDurationMs(waitMs)} for it`),
      (error: unknown) => `could not be asked to wait for it (${errorMessage(error)})`,
    );
    if (problem !== undefined && running.length > 0) {
      throw harmfulPause(pauseMs, `would lose its allocations, because the servers ${problem}; drain the node first`);
    }
  }
}
