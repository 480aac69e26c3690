import {
  NO_USAGE_HISTORY,
  reservationOf,
  USAGE_INTERVAL_MS,
  UsageRing,
  type Reservation,
  type UsageHistory,
  type UsagePoint,
} from '@steppe/domain/internal';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import type { TaskUsage } from '../drivers/task-driver.js';

export type SampledRunner = Pick<AllocRunner, 'id' | 'assigned' | 'report' | 'usage'>;

/** What the drivers of an allocation have answered. */
export interface Readings {
  /** Unix milliseconds. */
  readonly atMs: number;
  readonly tasks: ReadonlyMap<string, TaskUsage>;
}

interface Used {
  readonly cpuMhz: number | null;
  readonly memoryBytes: number | null;
}

interface Counter extends Pick<TaskUsage, 'container'> {
  readonly startedAtMs: number;
  readonly atMs: number;
  readonly cpuMs: number;
}

const UNKNOWN: Used = { cpuMhz: null, memoryBytes: null };
const NOTHING: Used = { cpuMhz: 0, memoryBytes: 0 };
/** CPU time is counted in ticks, which would make a shorter time look like a peak. */
const SHORTEST_MS = 1_000;

/** The usage of one allocation and of each of its tasks over time. */
export class AllocationHistory {
  readonly #sum = new UsageRing();
  readonly #tasks = new Map<string, UsageRing>();
  readonly #counters = new Map<string, Counter>();

  /** @param task - empty for the sum of all tasks */
  history(task: string, lastSlot?: number): UsageHistory {
    return (task === '' ? this.#sum : this.#tasks.get(task))?.history(lastSlot) ?? NO_USAGE_HISTORY;
  }

  get lastSlot(): number | undefined {
    return this.#sum.lastSlot;
  }

  /** @returns the sum */
  record(
    { assigned, report }: SampledRunner,
    readings: Readings,
    { slot, coreMhz }: { readonly slot: number; readonly coreMhz: number },
  ): UsagePoint {
    const resources = assigned.allocation.allocatedResources?.tasks ?? {};
    const running: Used[] = [];
    for (const [name, ofTask] of Object.entries(resources)) {
      const state = report.taskStates[name];
      const used = state?.state === 'running' ? this.#measure(name, state.startedAtMs, readings, coreMhz) : NOTHING;
      if (used !== NOTHING) running.push(used);
      const ring = this.#tasks.get(name) ?? new UsageRing();
      this.#tasks.set(name, ring);
      ring.record(slot, pointOf(used, reservationOf([ofTask])));
    }
    const sum = { cpuMhz: sumOf(running, 'cpuMhz'), memoryBytes: sumOf(running, 'memoryBytes') };
    const point = pointOf(sum, reservationOf(Object.values(resources)));
    this.#sum.record(slot, point);
    return point;
  }

  #measure(name: string, startedAtMs: number, { atMs, tasks }: Readings, coreMhz: number): Used {
    const usage = tasks.get(name);
    // A driver that cannot measure a task answers with zeros.
    if (usage === undefined || !(usage.memoryBytes > 0)) return UNKNOWN;
    const { memoryBytes, container } = usage;
    const known = this.#counters.get(name);
    // The driver repeats its last reading while the container engine does not answer.
    if (container !== undefined && container === known?.container) return UNKNOWN;
    const cpuMs = usage.userMs + usage.systemMs;
    this.#counters.set(name, { startedAtMs, atMs, cpuMs, container });
    const isSameRun = known?.startedAtMs === startedAtMs;
    // The mean over the whole life of a task that this agent took over says nothing about now.
    if (!isSameRun && atMs - startedAtMs > 2 * USAGE_INTERVAL_MS) return { cpuMhz: null, memoryBytes };
    const before = isSameRun ? known : { atMs: startedAtMs, cpuMs: 0 };
    if (atMs < before.atMs) return { cpuMhz: null, memoryBytes };
    const cores = Math.max(0, cpuMs - before.cpuMs) / Math.max(SHORTEST_MS, atMs - before.atMs);
    return { cpuMhz: Math.round(cores * coreMhz), memoryBytes };
  }
}

/** The sum of the known values; unknown if tasks run and none of them was measured. */
function sumOf(running: readonly Used[], resource: keyof Used): number | null {
  const known = running.flatMap((used) => used[resource] ?? []);
  return known.length === 0 && running.length > 0 ? null : known.reduce((sum, value) => sum + value, 0);
}

const pointOf = (used: Used, reserved: Reservation): UsagePoint => ({
  cpu: { used: used.cpuMhz, reserved: reserved.cpuMhz, total: reserved.cpuLimitMhz },
  memory: { used: used.memoryBytes, reserved: reserved.memoryBytes, total: reserved.memoryLimitBytes },
});
