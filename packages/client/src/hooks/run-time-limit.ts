import type { Clock, Timer } from '@steppe/runtime';
import { onClockJump } from '@steppe/runtime/internal';
import { TASK_EVENTS } from '../task-events.js';
import { HOOK_ORDER, type AllocationHook, type AllocHookContext, type AttachedHook } from './allocation-hook.js';

const EXCEEDED = 'allocation exceeded max_run_duration';

/** Stops batch allocations that exceed the `max_run_duration` of their group. */
export class RunTimeLimit implements AllocationHook {
  readonly name = 'max_run_duration';
  readonly onlyDeclaredTokens: boolean = true;
  readonly remembersFiles?: boolean = false;
  readonly order = HOOK_ORDER.runTimeLimit;
  readonly #clock: Clock;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const { maxRunDurationMs } = allocation.current().group;
    return maxRunDurationMs === undefined ? undefined : new LimitedAllocation(allocation, this.#clock);
  }
}

class LimitedAllocation implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #clock: Clock;
  #timer: Timer | undefined;
  #jumps: Timer | undefined;
  /** Monotonic milliseconds. */
  #sinceMs: number | undefined;
  #isOver = false;

  constructor(allocation: AllocHookContext, clock: Clock) {
    this.#allocation = allocation;
    this.#clock = clock;
  }

  async prepare(): Promise<void> {
    if (typeof this.#allocation.recall() !== 'number') {
      // Tasks already run if an update has added the limit.
      const starts = this.#allocation.tasks().map((task) => task.state().startedAtMs);
      await this.#allocation.remember(Math.min(this.#clock.now(), ...starts.filter((atMs) => atMs > 0)));
    }
    this.updated();
  }

  updated(): void {
    const sinceMs = this.#allocation.recall();
    const { maxRunDurationMs } = this.#allocation.current().group;
    this.release();
    if (typeof sinceMs !== 'number' || maxRunDurationMs === undefined) return;
    const clock = this.#clock;
    const startMs = (this.#sinceMs ??= clock.monotonic() - Math.max(0, clock.now() - sinceMs));
    // The next agent reads the record by the new time.
    this.#jumps = onClockJump(clock, () => void this.#allocation.remember(clock.now() - (clock.monotonic() - startMs)));
    this.#timer = clock.setTimer(Math.max(0, startMs + maxRunDurationMs - clock.monotonic()), () => {
      this.#isOver = true;
      this.#allocation.end(TASK_EVENTS.killingBecause(EXCEEDED));
    });
  }

  async ended(): Promise<void> {
    this.release();
  }

  release(): void {
    this.#jumps?.cancel();
    this.#timer?.cancel();
  }

  report(): { readonly clientDescription?: string } {
    return this.#isOver ? { clientDescription: EXCEEDED } : {};
  }
}
