import { harmfulPause, requireSurvival, type PauseGuard } from '@steppe/agent-core/internal';
import { isClientTerminal } from '@steppe/domain/internal';
import { jobOfAllocation } from '@steppe/region/internal';
import type { Leadership, StateStore } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';

export interface ServerPauseGuardDeps {
  readonly leadership: Pick<Leadership, 'isLeader' | 'peers'>;
  readonly state: Pick<StateStore, 'engine' | 'snapshot'>;
  /** The number of other servers that are alive and share the state; `undefined` if etcd's quorum does not need servers. */
  readonly countOthers: () => number | undefined;
}

/** Refuses a pause that would cost a server its leadership, the region its quorum, or a node its tasks. */
export const serverPauseGuard = ({ leadership, state, countOthers }: ServerPauseGuardDeps): PauseGuard => ({
  prepare(pauseMs: number): void {
    if (state.engine !== 'etcd') {
      // A single server holds no lease, and does not count its own pause against the heartbeats of nodes. But nodes
      // lose contact with it, and may then stop their tasks.
      const reader = state.snapshot();
      for (const allocation of reader.rows(ALLOCATIONS)) {
        if (!isClientTerminal(allocation)) requireSurvival(allocation, jobOfAllocation(reader, allocation), pauseMs);
      }
      return;
    }
    const servers = leadership.peers().length;
    if (servers <= 1) throw harmfulPause(pauseMs, 'would lose its leadership; add servers first');
    if ((countOthers() ?? servers) <= servers / 2) {
      throw harmfulPause(pauseMs, 'the other servers have no quorum without it; start or add a server first');
    }
    // Even a snapshot of the smallest heap takes about as long as the lease lasts.
    if (leadership.isLeader) {
      throw harmfulPause(pauseMs, 'would lose its leadership; run "steppe operator raft transfer-leadership" first');
    }
  },
});
