import type { Clock, Logger } from '@steppe/runtime';
import { ClockWatch, DutyService } from '@steppe/runtime/internal';
import type { Leadership, StateStore } from '@steppe/state';
import { CSI_VOLUMES, csiVolumeKey } from '@steppe/state/internal';

interface AbandonedDeletionsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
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
export class AbandonedDeletions extends DutyService {
  readonly name = 'csi-abandoned-deletions';
  readonly #deps: AbandonedDeletionsDeps;
  readonly #watch: ClockWatch;

  constructor(deps: AbandonedDeletionsDeps) {
    super({ task: 'end an abandoned volume deletion', intervalMs: INTERVAL_MS, whileLeading: deps.leadership }, deps);
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
  }

  protected async round(): Promise<void> {
    const { state, logger } = this.#deps;
    for (const volume of state.snapshot().find(CSI_VOLUMES, 'deleting', 'true')) {
      const { namespace, id, modifyTimeMs, modifyIndex } = volume;
      if (this.#watch.ageMs(volume, modifyTimeMs) < ABANDONED_AFTER_MS) continue;
      await state.transact((tx) => {
        const isUnchanged = tx.get(CSI_VOLUMES, csiVolumeKey(namespace, id))?.modifyIndex === modifyIndex;
        if (isUnchanged) tx.put(CSI_VOLUMES, { ...volume, isDeleting: false });
      });
      logger.warn('deletion of a volume did not finish; its storage may be gone', { namespace, volume_id: id });
    }
  }
}
