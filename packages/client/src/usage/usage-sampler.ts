import type { NodeRegistration } from '@steppe/domain';
import {
  capacityOf,
  isClientTerminal,
  NO_USAGE_HISTORY,
  USAGE_INTERVAL_MS,
  UsageRing,
  usageSlot,
  type UsageHistory,
  type UsageReport,
} from '@steppe/domain/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { mapLimit, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { busyShare, CpuMeter, type CpuMeterDeps } from '../host/cpu-load.js';
import { readMemoryUsage, type MemoryUsage } from '../host/memory-usage.js';
import { AllocationHistory, type Readings, type SampledRunner } from './allocation-history.js';

type Resources = Pick<NodeRegistration['resources'], 'cpuShares' | 'memoryMb' | 'totalCores'>;

export interface UsageSamplerDeps extends CpuMeterDeps {
  readonly runners: () => readonly SampledRunner[];
  /** `undefined` until the node has been fingerprinted. */
  readonly resources: () => Resources | undefined;
  /** Default: that of the machine. */
  readonly memory?: () => Promise<Pick<MemoryUsage, 'usedBytes'>>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Round {
  readonly resources: Resources;
  readonly cpus: CpuMeter;
  readonly signal: AbortSignal;
}

/** Long enough for a meaningful CPU load. */
const FIRST_SAMPLE_MS = 2_000;

/** Allocations whose drivers are asked at the same time. */
const AT_ONCE = 16;
const TIMEOUT_MS = 3_000;
/** No driver is asked later than this after the start of a round, so that the round ends within its interval. */
const ROUND_MS = 9_000;

/**
 * Keeps the last hour of usage of the host and of each task. It has meters of its own, because the statistics routes
 * report the load since their own previous reading.
 */
export class UsageSampler {
  readonly #deps: UsageSamplerDeps;
  readonly #drivers: DriverReadings;
  readonly #host = new UsageRing();
  /** A history goes when its allocation is collected. */
  readonly #histories = new WeakMap<SampledRunner, AllocationHistory>();

  constructor(deps: UsageSamplerDeps) {
    this.#deps = deps;
    this.#drivers = new DriverReadings(deps.clock);
  }

  hostHistory(): UsageHistory {
    return this.#host.history(this.#lastSlot(this.#host));
  }

  /** The history of an allocation that has ended ends with it. @param task - empty for the sum of all tasks */
  allocationHistory(id: string, task: string): UsageHistory {
    const runner = this.#deps.runners().find((each) => each.id === id);
    const history = runner && this.#histories.get(runner);
    if (runner === undefined || history === undefined) return NO_USAGE_HISTORY;
    return history.history(task, isClientTerminal(runner.report) ? undefined : this.#lastSlot(history));
  }

  /** Samples until the signal aborts. Never rejects. */
  async run(onSample: (report: UsageReport) => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { clock, logger } = this.#deps;
    const cpus = new CpuMeter(this.#deps);
    let phaseMs: number | undefined;
    for (let waitMs = FIRST_SAMPLE_MS; ; ) {
      await sleep(clock, waitMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      const resources = this.#deps.resources();
      if (resources === undefined) continue;
      const slot = usageSlot(clock.now());
      // Nodes sample at different moments, but not so near the edge of a slot that a late timer would miss it.
      phaseMs ??= 500 + 0.8 * (clock.now() % USAGE_INTERVAL_MS);
      try {
        const report = await this.#sample(slot, { resources, cpus, signal });
        if (!signal.aborted) onSample(report);
      } catch (error) {
        logger.warn('failed to sample resource usage', { error: errorMessage(error) });
      }
      const dueInMs = (slot + 1) * USAGE_INTERVAL_MS + phaseMs - clock.now();
      // The clock may have been set meanwhile.
      waitMs = Math.min(Math.max(0, dueInMs), 2 * USAGE_INTERVAL_MS);
    }
  }

  async #sample(slot: number, { resources, cpus, signal }: Round): Promise<UsageReport> {
    const { clock, runners, memory = readMemoryUsage } = this.#deps;
    const capacity = capacityOf(resources);
    const cpuMhz = Math.round(capacity.cpuMhz * busyShare(cpus.read()));
    const host = { cpuMhz, memoryBytes: (await memory()).usedBytes };
    const live = runners().filter(({ report }) => !isClientTerminal(report));
    const readings = await this.#drivers.read(live, signal);
    const coreMhz = resources.totalCores === 0 ? 0 : resources.cpuShares / resources.totalCores;
    const reserved = { cpuMhz: 0, memoryBytes: 0 };
    const allocations = live.flatMap((runner) => {
      const history = this.#histories.get(runner) ?? new AllocationHistory();
      this.#histories.set(runner, history);
      const ofRunner = readings.get(runner) ?? { atMs: clock.now(), tasks: new Map() };
      const { cpu, memory: ram } = history.record(runner, ofRunner, { slot, coreMhz });
      reserved.cpuMhz += cpu.reserved;
      reserved.memoryBytes += ram.reserved;
      return cpu.used === null || ram.used === null ? [] : [{ id: runner.id, cpuMhz: cpu.used, memoryBytes: ram.used }];
    });
    this.#host.record(slot, {
      cpu: { used: host.cpuMhz, reserved: reserved.cpuMhz, total: capacity.cpuMhz },
      memory: { used: host.memoryBytes, reserved: reserved.memoryBytes, total: capacity.memoryBytes },
    });
    return { host, allocations };
  }

  /** Samples that are overdue show as a gap; the one that may be under way does not. */
  #lastSlot({ lastSlot = 0 }: { readonly lastSlot: number | undefined }): number {
    return Math.max(lastSlot, usageSlot(this.#deps.clock.now()) - 2);
  }
}

/** Asks the drivers of many allocations for their usage, in bounded time. */
class DriverReadings {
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
