import type { Clock, Logger, Timer } from '@steppe/runtime';
import { CoalescingRunner } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { AllocRecord, AllocStore } from './alloc-record.js';

export interface RecordWriterDeps {
  readonly store: Pick<AllocStore, 'save'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Delay before a failed save is retried, because a full disk may have space again. */
const RETRY_MS = 5_000;

/** Saves the record of one allocation, one write at a time, and retries until the latest one is stored. */
export class RecordWriter {
  readonly #record: () => AllocRecord;
  readonly #deps: RecordWriterDeps;
  readonly #saves = new CoalescingRunner(() => this.#write());
  /** Set while the latest record is not stored. */
  #retry: Timer | undefined;
  #isClosed = false;

  constructor(record: () => AllocRecord, deps: RecordWriterDeps) {
    this.#record = record;
    this.#deps = deps;
  }

  /** Resolves when the current record is stored, or the attempt has failed. */
  save(): Promise<void> {
    return this.#saves.request();
  }

  /** Writes nothing more. Resolves when a write in progress has ended. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#saves.settled();
    this.#deps.logger.faults?.set(this, undefined);
    this.#retry?.cancel();
  }

  async #write(): Promise<void> {
    if (this.#isClosed) return;
    const { clock, store, logger } = this.#deps;
    const record = this.#record();
    const fields = { alloc_id: record.allocation.id };
    this.#retry?.cancel();
    try {
      await store.save(record);
      if (this.#retry !== undefined) logger.info('allocation record saved after retry', fields);
      this.#retry = undefined;
    } catch (error) {
      // The allocation runs anyway, and can be recovered from the records that its driver keeps.
      if (this.#retry === undefined) {
        logger.error('failed to save allocation record', { ...fields, error: errorMessage(error) });
      }
      this.#retry = clock.setTimer(RETRY_MS, () => void this.save());
    }
    logger.faults?.set(this, this.#retry && 'the records of allocations cannot be saved');
  }
}
