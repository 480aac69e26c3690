import type { AllocationHook, AllocHookContext, AttachedHook } from '@steppe/client';
import { HOOK_ORDER, TASK_EVENTS } from '@steppe/client/internal';
import { restartsUnhealthy } from '@steppe/domain/apps/internal';
import { isHealthyService } from '@steppe/domain/internal';
import type { Clock, Timer } from '@steppe/runtime';
import { backoffMs } from '@steppe/runtime/internal';
import { failingCheck } from '../checks/failing-check.js';
import type { ScheduledCheck } from '../checks/scheduled-check.js';
import type { WatchedCheck } from '../checks/watched-check.js';

type Check = WatchedCheck & Pick<ScheduledCheck, 'health' | 'slowness'>;

interface UnhealthyRestartsDeps {
  readonly clock: Clock;
  readonly checks: { of(allocId: string): readonly Check[] };
}

const EVALUATE_MS = 1_000;
/** How long an instance must be unhealthy before its first restart. The time doubles with each restart. */
const BACKOFF = { baseMs: 30_000, maxMs: 30 * 60_000 };
/** The backoff is reset once an instance has been in service for this long. */
const RECOVERED_MS = 10 * 60_000;

/**
 * Restarts the instances of an app whose checks keep failing, one instance of a group at a time and with exponential
 * backoff.
 */
export class UnhealthyRestarts implements AllocationHook {
  readonly name = 'steppe.unhealthy-restarts';
  readonly onlyDeclaredTokens = true;
  readonly remembersFiles = false;
  readonly order = HOOK_ORDER.health;
  readonly #deps: UnhealthyRestartsDeps;

  constructor(deps: UnhealthyRestartsDeps) {
    this.#deps = deps;
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    return restartsUnhealthy(allocation.current().group) ? new WatchedInstance(allocation, this.#deps) : undefined;
  }
}

/** One run of the tasks. Times are monotonic. */
interface Run {
  readonly starts: string;
  hasServed: boolean;
  /** Whether a check is failing. `sinceMs` is the time of the last change. */
  isFailing: boolean;
  sinceMs: number;
}

class WatchedInstance implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #deps: UnhealthyRestartsDeps;
  /**
   * The number of restarts since the instance last recovered. It is stored, so that a restart of the agent does not
   * reset the backoff.
   */
  #restarts: number;
  #run: Run | undefined;
  #isWaiting = false;
  #ticker: Timer | undefined;

  constructor(allocation: AllocHookContext, deps: UnhealthyRestartsDeps) {
    this.#allocation = allocation;
    this.#deps = deps;
    const stored = allocation.recall();
    this.#restarts = typeof stored === 'number' ? stored : 0;
  }

  async prepare(): Promise<void> {
    this.#ticker ??= this.#deps.clock.setTicker(EVALUATE_MS, () => this.#evaluate());
  }

  async ended(): Promise<void> {
    this.release();
  }

  release(): void {
    this.#ticker?.cancel();
    this.#ticker = undefined;
  }

  #evaluate(): void {
    const nowMs = this.#deps.clock.monotonic();
    const [starts, failing] = [this.#starts(), this.#failingCheck()];
    if (starts === undefined) return;
    const isFailing = failing !== undefined;
    if (starts !== this.#run?.starts) this.#run = { starts, hasServed: false, isFailing, sinceMs: nowMs };
    const run = this.#run;
    if (isFailing !== run.isFailing) Object.assign(run, { isFailing, sinceMs: nowMs });
    run.hasServed ||= this.#checks().some(({ health }) => isHealthyService(health));
    const lastedMs = nowMs - run.sinceMs;
    // A start may take as long as a deployment allows.
    const startMs = run.hasServed ? 0 : (this.#allocation.current().group.update?.healthyDeadlineMs ?? 0);
    if (failing === undefined) {
      if (this.#restarts > 0 && lastedMs >= RECOVERED_MS) this.#count(0);
    } else if (!this.#isWaiting && lastedMs >= startMs + backoffMs(BACKOFF, this.#restarts + 1))
      void this.#restart(failing, run);
  }

  async #restart(failing: Check, run: Run): Promise<void> {
    const name = failing.task ?? failing.servedBy;
    const task = this.#allocation
      .tasks()
      .find((each) => (name === undefined ? !each.task().lifecycle : each.name === name));
    const { result } = failingCheck(failing);
    const cause = TASK_EVENTS.restartSignaled(
      `healthcheck: restarted because its check kept failing${result && `: ${result}`}`,
    );
    // An instance that only hangs needs the servers' permission, because only they know whether it is the last one in
    // service.
    const isDue = (isGranted: boolean): boolean => {
      const health = this.#starts() === run.starts ? this.#failingCheck()?.health : undefined;
      return health === 'critical' || (health !== undefined && isGranted);
    };
    this.#isWaiting = true;
    if (await task?.restartInTurn(cause, isDue)) this.#count(this.#restarts + 1);
    run.sinceMs = this.#deps.clock.monotonic();
    this.#isWaiting = false;
  }

  #count(restarts: number): void {
    this.#restarts = restarts;
    this.#allocation.remember(restarts).catch(() => undefined);
  }

  #checks(): readonly Check[] {
    return this.#deps.checks.of(this.#allocation.id);
  }

  /** Finds a check that fails or hangs. A slow instance does not count as long as it answers at all. */
  #failingCheck(): Check | undefined {
    return this.#checks().find(({ health, slowness }) => health === 'critical' || slowness === 'hangs');
  }

  /**
   * A value that changes with each start of a main task. It is `undefined` unless all main tasks run and should keep
   * running.
   */
  #starts(): string | undefined {
    const tasks = this.#allocation.tasks().filter((each) => !each.task().lifecycle);
    const isWanted = this.#allocation.current().allocation.desiredStatus === 'run';
    return isWanted && tasks.every((each) => each.running() !== undefined)
      ? tasks.map((each) => each.state().startedAtMs).join()
      : undefined;
  }
}
