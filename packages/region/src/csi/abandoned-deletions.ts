import type { Clock, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import type { Leadership, StateStore } from '@steppe/state';
import { CSI_VOLUMES, csiVolumeKey } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';

interface AbandonedDeletionsDeps {
  readonly state: StateStore;
  readonly leadership: Pick<Leadership, 'isLeader'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const INTERVAL_MS = 60_000;
/** Longer than the deadlines of all controllers that one request tries. */
const ABANDONED_AFTER_MS = 10 * 60_000;

/**
 * Makes a volume usable again if its deletion timed out or lost its leader, and nobody repeated it. The deletion is
 * not resumed: its caller got an error, and the mark may come from a restored backup.
 */
export class AbandonedDeletions implements Startable {
  readonly name = 'csi-abandoned-deletions';
  readonly phase: Phase = 'work';
  readonly #deps: AbandonedDeletionsDeps;
  #ticker: Timer | undefined;

  constructor(deps: AbandonedDeletionsDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { clock, leadership, logger } = this.#deps;
    this.#ticker = clock.setTicker(INTERVAL_MS, () => {
      if (!leadership.isLeader) return;
      this.#unmark().catch((error: unknown) =>
        logger.warn('failed to end an abandoned volume deletion', { error: errorMessage(error) }),
      );
    });
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
  }

  async #unmark(): Promise<void> {
    const { state, clock, logger } = this.#deps;
    for (const volume of state.snapshot().find(CSI_VOLUMES, 'deleting', 'true')) {
      const { namespace, id, modifyTimeMs, modifyIndex } = volume;
      if (clock.now() - modifyTimeMs < ABANDONED_AFTER_MS) continue;
      await state.transact((tx) => {
        const isUnchanged = tx.get(CSI_VOLUMES, csiVolumeKey(namespace, id))?.modifyIndex === modifyIndex;
        if (isUnchanged) tx.put(CSI_VOLUMES, { ...volume, isDeleting: false });
      });
      logger.warn('deletion of a volume did not finish; its storage may be gone', { namespace, volume_id: id });
    }
  }
}
