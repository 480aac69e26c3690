import type { Clock } from '@steppe/runtime';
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
      .toSorted((a, b) => Number(this.#slow.has(a)) - Number(this.#slow.has(b)))
      .values();
    const all = new Map<SampledRunner, Readings>();
    const work = async (): Promise<void> => {
      for (const runner of waiting) {
        if (signal.aborted || this.#clock.monotonic() >= deadlineMs) return;
        const readings = await this.#readOne(runner);
        if (readings !== undefined) all.set(runner, readings);
        const isSlow =
          readings === undefined || [...readings.tasks.values()].some((task) => task.container !== undefined);
        if (isSlow) this.#slow.add(runner);
      }
    };
    await Promise.all(Array.from({ length: Math.min(AT_ONCE, runners.length) }, work));
    return all;
  }

  #readOne(runner: SampledRunner): Promise<Readings | undefined> {
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(TIMEOUT_MS, () => resolve(undefined));
      const finish = (readings?: Readings): void => {
        timer.cancel();
        this.#pending.delete(runner);
        resolve(readings);
      };
      this.#pending.add(runner);
      runner.usage().then(
        (tasks) => finish({ atMs: this.#clock.now(), tasks: new Map(Object.entries(tasks)) }),
        () => finish(),
      );
    });
  }
}
