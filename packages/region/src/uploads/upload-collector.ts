import type { Clock, Logger } from '@steppe/runtime';
import { CLOCK_DOUBT_MS, ClockWatch, DutyService } from '@steppe/runtime/internal';
import type { Leadership, StateReader, StateStore, StateTransaction } from '@steppe/state';
import { uploadKey, UPLOADS, type UploadRow } from '@steppe/state/internal';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { isInUse, LEASE_MS } from './upload-rows.js';

interface UploadCollectorOptions {
  readonly intervalMs: number;
  /** How long an unused upload is kept, so that the jobs of a recent snapshot still have theirs. */
  readonly thresholdMs: number;
}

interface UploadCollectorDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

const MIN_INTERVAL_MS = 1_000;

/** On the leader, deletes the uploads that no job version names. */
export class UploadCollector extends DutyService {
  readonly name = 'upload-collector';
  readonly #options: UploadCollectorOptions;
  readonly #deps: UploadCollectorDeps;
  readonly #watch: ClockWatch;

  constructor(options: UploadCollectorOptions, deps: UploadCollectorDeps) {
    const intervalMs = Math.max(MIN_INTERVAL_MS, options.intervalMs);
    super({ task: 'collect uploads', intervalMs, whileLeading: deps.leadership }, deps);
    this.#options = options;
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
  }

  /** Ignores the threshold, but not the leases. */
  collectNow(): Promise<void> {
    return this.#collect(0);
  }

  protected round(): Promise<void> {
    return this.#collect(this.#options.thresholdMs);
  }

  async #collect(thresholdMs: number): Promise<void> {
    const { state, clock } = this.#deps;
    const time = { nowMs: Math.floor(clock.now()), thresholdMs, watch: this.#watch };
    const snapshot = state.snapshot();
    const due = snapshot.rows(UPLOADS).filter((row) => aged(snapshot, row, time) !== row);
    if (due.length === 0) return;
    const write = (tx: StateTransaction, keys: readonly string[]): void => {
      for (const row of keys.flatMap((key) => tx.get(UPLOADS, key) ?? [])) {
        const next = aged(tx, row, time);
        if (next === undefined) tx.delete(UPLOADS, uploadKey(row));
        else if (next !== row) tx.put(UPLOADS, next);
      }
    };
    await writeInBatches(
      due.map(uploadKey),
      async (keys, options) => (await state.transact((tx) => write(tx, keys), options)).index,
      batchSizeOf(state),
    );
  }
}

/** The row as it should be now: the same object if it is unchanged, and `undefined` if it is garbage. */
function aged(
  reader: StateReader,
  row: UploadRow,
  { nowMs, thresholdMs, watch }: { readonly nowMs: number; readonly thresholdMs: number; readonly watch: ClockWatch },
): UploadRow | undefined {
  const unusedSinceMs = isInUse(reader, row) ? 0 : row.unusedSinceMs || nowMs;
  const isGarbage =
    unusedSinceMs !== 0 &&
    // The server may have started with a clock that is ahead.
    watch.seenForMs(row) >= Math.min(thresholdMs / 2, CLOCK_DOUBT_MS) &&
    watch.ageMs(row, unusedSinceMs) >= thresholdMs &&
    watch.ageMs(row, row.leaseEndMs - LEASE_MS) >= LEASE_MS;
  if (isGarbage) return undefined;
  return unusedSinceMs === row.unusedSinceMs ? row : { ...row, unusedSinceMs };
}
