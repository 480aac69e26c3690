import type { NodeRegistration } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import type { TaskUsage } from '../drivers/task-driver.js';
import type { AllocRunner } from './alloc-runner.js';

/** Resource usage of one task. */
export interface TaskLoad extends TaskUsage {
  /** Percentage of one core since the previous reading, or since the task started. */
  readonly cpuPercent: number;
  /** Its user and system shares. */
  readonly userPercent: number;
  readonly systemPercent: number;
  /** The same in MHz. */
  readonly cpuTicks: number;
}

interface UsageMeterDeps {
  readonly clock: Clock;
  readonly node: () => Pick<NodeRegistration, 'resources'>;
}

/** Resource usage of an allocation's tasks. */
export interface AllocationUsage {
  /** Unix milliseconds. */
  readonly atMs: number;
  /** Usage of running tasks, by name. */
  readonly tasks: Readonly<Record<string, TaskLoad>>;
}

interface Reading {
  readonly atMs: number;
  readonly startedAtMs: number;
  readonly userMs: number;
  readonly systemMs: number;
}

/** Measures the resource usage of tasks. Keeps the previous reading to calculate CPU load. */
export class UsageMeter {
  readonly #clock: Clock;
  readonly #node: UsageMeterDeps['node'];
  #before = new WeakMap<object, Readonly<Record<string, Reading>>>();

  constructor({ clock, node }: UsageMeterDeps) {
    this.#clock = clock;
    this.#node = node;
  }

  async read(runner: Pick<AllocRunner, 'usage' | 'report'>): Promise<AllocationUsage> {
    // CPU times are read at once, but a busy task delays the result.
    const atMs = this.#clock.now();
    const used = await runner.usage({ withRuntime: true });
    const { taskStates } = runner.report;
    const { cpuShares, totalCores } = this.#node().resources;
    const coreMhz = totalCores === 0 ? 0 : cpuShares / totalCores;
    const before = this.#before.get(runner) ?? {};
    const readings: Record<string, Reading> = {};
    const tasks: Record<string, TaskLoad> = {};
    for (const [name, usage] of Object.entries(used)) {
      const startedAtMs = taskStates[name]?.startedAtMs ?? atMs;
      const { userMs, systemMs } = usage;
      // CPU time starts at 0 again when a task restarts.
      const last =
        before[name]?.startedAtMs === startedAtMs ? before[name] : { atMs: startedAtMs, userMs: 0, systemMs: 0 };
      const elapsedMs = atMs - last.atMs;
      const percent = (ms: number): number => (elapsedMs > 0 ? Math.max(0, (100 * ms) / elapsedMs) : 0);
      const [userPercent, systemPercent] = [percent(userMs - last.userMs), percent(systemMs - last.systemMs)];
      const cpuPercent = userPercent + systemPercent;
      tasks[name] = { ...usage, cpuPercent, userPercent, systemPercent, cpuTicks: (coreMhz * cpuPercent) / 100 };
      readings[name] = { atMs, startedAtMs, userMs, systemMs };
    }
    this.#before.set(runner, readings);
    return { atMs, tasks };
  }
}
