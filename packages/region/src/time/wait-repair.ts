import { TimeSlicer, type Clock, type Logger, type Phase, type Startable, type Timer } from '@steppe/runtime';
import { ClockWatch, Duty, isAhead, onClockJump } from '@steppe/runtime/internal';
import type { Leadership, RowIndexes, StateStore, StateTransaction } from '@steppe/state';
import { reservedName } from '@steppe/values/internal';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { visitStoredWaits, type Shift, type StoredWait } from './stored-waits.js';

interface WaitRepairDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Schedulers on other servers date waits by their own clocks, of whose jumps the leader sees nothing. */
const INTERVAL_MS = 60_000;

/**
 * Keeps the length of stored waits when the clock is wrong. They move with each jump of the leader's clock, and one that
 * begins in the future begins now instead.
 */
export class WaitRepair implements Startable {
  readonly name = reservedName('wait-repair');
  readonly phase: Phase = 'work';
  readonly #deps: WaitRepairDeps;
  readonly #duty: Duty;
  /** Only of this term, because an earlier leader has not followed this clock. */
  #watch: ClockWatch | undefined;
  /** By table: its index when it was last found in order, and the jumps that it has yet to follow. */
  readonly #tables = new Map<string, { index: number; jumpMs: number }>();
  #timers: readonly Timer[] = [];

  constructor(deps: WaitRepairDeps) {
    this.#deps = deps;
    const onEnd = (): void => {
      this.#watch = undefined;
      this.#tables.clear();
    };
    const round = (signal: AbortSignal): Promise<void> => this.#repair(signal);
    this.#duty = new Duty({ task: 'adjust deadlines to the clock', whileLeading: deps.leadership, onEnd, round }, deps);
  }

  async start(): Promise<void> {
    const { clock } = this.#deps;
    const wake = (): void => this.#duty.wake();
    this.#timers = [onClockJump(clock, wake), clock.setTicker(INTERVAL_MS, wake)];
    this.#duty.start();
  }

  stop(): Promise<void> {
    for (const timer of this.#timers) timer.cancel();
    return this.#duty.stop();
  }

  async #repair(signal: AbortSignal): Promise<void> {
    const { state, clock, logger } = this.#deps;
    const jumpMs = (this.#watch ??= new ClockWatch(clock)).takeJumpMs();
    if (jumpMs !== 0) logger.warn('the clock has jumped; deadlines follow it', { seconds: Math.round(jumpMs / 1_000) });
    for (const known of this.#tables.values()) known.jumpMs += jumpMs;
    const originMs = clock.now() - clock.monotonic();
    await visitStoredWaits(async (wait) => {
      signal.throwIfAborted();
      const known = this.#tables.get(wait.table.name) ?? { index: -1, jumpMs };
      const index = state.snapshot().tableIndex(wait.table);
      if (index === known.index && known.jumpMs === 0) return;
      // A further jump is left to the next round.
      await this.#move(wait, (sinceMs) => shiftOf(sinceMs, known.jumpMs, Math.round(originMs + clock.monotonic())));
      if (!signal.aborted) this.#tables.set(wait.table.name, { index, jumpMs: 0 });
    });
  }

  async #move<Row extends RowIndexes>({ table, index, moved }: StoredWait<Row>, shift: Shift): Promise<void> {
    const { state, clock } = this.#deps;
    const snapshot = state.snapshot();
    const turns = new TimeSlicer(clock);
    const keys: string[] = [];
    for (const row of index === undefined ? snapshot.range(table) : snapshot.find(table, index, 'true')) {
      if (turns.isOver) await turns.next();
      if (moved(row, shift, snapshot) !== undefined) keys.push(table.key(row));
    }
    const write = (tx: StateTransaction, batch: readonly string[]): void => {
      for (const key of batch) {
        const row = tx.get(table, key);
        const next = row && moved(row, shift, tx);
        if (next !== undefined) tx.put(table, next);
      }
    };
    await writeInBatches(
      keys,
      async (batch, options) => (await state.transact((tx) => write(tx, batch), options)).index,
      batchSizeOf(state),
    );
  }
}

/** Never shortens a wait, even if it has begun since the jump, or a failed round has moved it already. */
const shiftOf = (sinceMs: number, jumpMs: number, nowMs: number): number =>
  jumpMs > 0 || isAhead(sinceMs, nowMs) ? Math.min(jumpMs, nowMs - sinceMs) : 0;
