import type { Clock } from '@steppe/runtime';
import { mapLimit, raceDeadline } from '@steppe/runtime/internal';
import type { Readings, SampledRunner } from './allocation-history.js';

/** Allocations whose drivers are asked at the same time. */
const AT_ONCE = 16;
const TIMEOUT_MS = 3_000;
/** No driver is asked later than this after the start of a round, so that the round ends within its interval. */
const ROUND_MS = 9_000;

/** Asks the drivers of many allocations for their usage, in bounded time. */
export class DriverReadings {
  readonly #clock: Clock;
  /** Their drivers have not answered yet, and are not asked again until they have. */
  readonly #pending = new WeakSet<SampledRunner>();
  /** They come last: processes then share one scan of `/proc`, and a hung engine delays only its containers. */
  readonly #slow = new WeakSet<SampledRunner>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Omits allocations whose drivers failed or took too long. Never rejects. */
  async read(runners: readonly SampledRunner[], signal: AbortSignal): Promise<ReadonlyMap<SampledRunner, Readings>> {
    const deadlineMs = this.#clock.monotonic() + ROUND_MS;
    const waiting = runners
      .filter((runner) => !this.#pending.has(runner))
      .toSorted((a, b) => Number(this.#slow.has(a)) - Number(this.#slow.has(b)));
    const all = new Map<SampledRunner, Readings>();
    await mapLimit(waiting, AT_ONCE, async (runner) => {
      if (signal.aborted || this.#clock.monotonic() >= deadlineMs) return;
      const readings = await this.#readOne(runner, signal);
      if (readings !== undefined) all.set(runner, readings);
      const isSlow =
        readings === undefined || [...readings.tasks.values()].some((task) => task.container !== undefined);
      if (isSlow) this.#slow.add(runner);
    });
    return all;
  }

  async #readOne(runner: SampledRunner, signal: AbortSignal): Promise<Readings | undefined> {
    const clock = this.#clock;
    try {
      const tasks = await raceDeadline({ clock, timeoutMs: TIMEOUT_MS, signals: [signal] }, () => {
        this.#pending.add(runner);
        return runner.usage().finally(() => this.#pending.delete(runner));
      });
      return { atMs: clock.now(), tasks: new Map(Object.entries(tasks)) };
    } catch {
      return undefined;
    }
  }
}
