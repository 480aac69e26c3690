import type { Task } from '@steppe/domain';
import { restartLimit, SLOT_LEASE_MS, slotHoldMs, type SlotHolder } from '@steppe/domain/internal';
import { sleep } from '@steppe/runtime';
import { formatDurationMs } from '@steppe/values/internal';
import type { AllocInput } from '../alloc/alloc-phase.js';
import type {
  AllocHookContext,
  AttachedHook,
  RollingRestartOptions,
  ServicesHealth,
  TaskHook,
  TaskHookContext,
} from '../hooks/allocation-hook.js';
import { TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import { restartsOnSuccess } from '../task/task-lifecycle.js';
import { PendingRestarts, type PendingRestart } from './pending-restarts.js';
import { RestartHealth } from './restart-health.js';
import { SlotClient, type SlotClientDeps } from './slot-client.js';
import { WaitEvents } from './wait-events.js';

export interface RollingRestartDeps extends SlotClientDeps {
  readonly servicesHealth: () => ServicesHealth;
  /** Passes a request to the allocation's state machine. */
  readonly request: (input: AllocInput) => void;
}

/** How often an allocation that holds a slot is evaluated. */
const EVALUATE_MS = 250;
const RENEW_MS = SLOT_LEASE_MS / 6;

const event = (text: string): UntimedEvent => ({
  type: 'Rolling Restart',
  message: text,
  displayMessage: text,
  details: {},
});

/** Task events of rolling restarts. */
const RESTART_EVENTS = {
  queued: (holder: SlotHolder | undefined) => event(`Waiting to restart: ${queuedReason(holder)}`),
  unanswered: (timeoutMs: number) =>
    event(
      `Waiting to restart: the servers do not answer. Restarting within ${formatDurationMs(Math.round(timeoutMs))}`,
    ),
  outOfTurn: (reason: string) => event(`Restarting out of turn: ${reason}`),
  unhealthy: (deadlineMs: number, isHalted: boolean) =>
    event(
      `Not healthy by healthy_deadline of ${formatDurationMs(Math.round(deadlineMs))} after the restart. ${isHalted ? 'The other allocations wait until this one is healthy or stopped' : 'The next allocation may restart'}`,
    ),
} as const;

/**
 * Restarts the tasks of one allocation when the leader grants it one of the group's slots, and holds the slot until the
 * allocation is healthy again.
 */
export class RollingRestart implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #deps: RollingRestartDeps;
  readonly #pending: PendingRestarts;
  readonly #slot: SlotClient;
  readonly #health: RestartHealth;
  readonly #events: WaitEvents;
  readonly #end = new AbortController();
  /** The tasks that have been stopped under the current slot. */
  readonly #restarted = new Set<string>();
  #isActive = false;
  /** The wall clock minus the monotonic one, when the current waits began. */
  #originMs = 0;

  constructor(allocation: AllocHookContext, deps: RollingRestartDeps) {
    this.#allocation = allocation;
    this.#deps = deps;
    this.#pending = new PendingRestarts(allocation);
    this.#slot = new SlotClient(allocation.id, deps);
    this.#health = new RestartHealth(allocation, deps.servicesHealth);
    this.#events = new WaitEvents(deps.clock);
  }

  /** Whether a task has to wait for its turn. */
  applies(task: Task): boolean {
    const { job, group } = this.#allocation.current();
    return restartLimit(job, group) !== Infinity && restartsOnSuccess(task, job);
  }

  /** Resolves when the restart is stored. */
  add(task: string, cause: UntimedEvent, { keepsServices = false, maxWaitMs }: RollingRestartOptions): Promise<void> {
    const latestAtMs = maxWaitMs === undefined ? undefined : this.#now() + maxWaitMs;
    const stored = this.#pending.add({ task, reason: cause.displayMessage, keepsServices, latestAtMs });
    void this.#run();
    return stored;
  }

  /**
   * Begins the restart of an unhealthy task once the allocation has a slot. The wait is not stored, because the next
   * agent checks the task's health again.
   * @returns whether the restart was still due, and has begun
   */
  async takeTurn(begin: () => void, isDue: (isGranted: boolean) => boolean): Promise<boolean> {
    const { signal } = this.#end;
    this.#slot.reset();
    let answer = await this.#slot.acquire(signal);
    while ('retryMs' in answer && !signal.aborted && isDue(true)) {
      await sleep(this.#deps.clock, answer.retryMs, { signal }).catch(() => undefined);
      answer = await this.#slot.acquire(signal);
    }
    if (signal.aborted || !isDue(answer.status === 'granted')) {
      if (!this.#isActive) await this.#slot.release(signal);
      return false;
    }
    begin();
    // This slot ends at its deadline, because an instance that cannot recover must not keep the others from trying.
    if (answer.status === 'granted') {
      this.#pending.setSlot(this.#now() + answer.remainingMs).catch(() => undefined);
      void this.#run();
    }
    return true;
  }

  /** Resumes the restarts that an earlier agent left pending. */
  async prepare(): Promise<void> {
    void this.#run();
  }

  /** The leader frees the slot of a stopped allocation, and keeps that of a failed one. */
  async ended(): Promise<void> {
    this.release();
  }

  release(): void {
    this.#end.abort();
  }

  /** Whatever ends the current run of a task also ends its wait, because the next one starts with the latest data. */
  forTask({ name }: TaskHookContext): TaskHook {
    const drop = async (): Promise<void> => {
      if (this.#pending.drop(name)) this.#restarted.add(name);
      this.#events.forget(name);
    };
    return { setUp: drop, stopping: drop };
  }

  async #run(): Promise<void> {
    if (this.#isActive) return;
    this.#isActive = true;
    this.#originMs = this.#deps.clock.now() - this.#deps.clock.monotonic();
    try {
      while (this.#pending.all.length > 0 || this.#pending.slotUntilMs !== undefined) {
        // A stored slot may have expired while the agent was down, so a restart always asks first.
        if (this.#pending.all.length > 0) await this.#awaitSlot();
        const untilMs = this.#pending.slotUntilMs;
        if (untilMs !== undefined) await this.#hold(untilMs);
      }
    } catch (error) {
      if (!this.#end.signal.aborted) throw error;
    } finally {
      this.#isActive = false;
    }
  }

  /** Resolves when the allocation has a slot, or its tasks no longer wait for one. */
  async #awaitSlot(): Promise<void> {
    const { clock, unreachableTimeoutMs } = this.#deps;
    const { signal } = this.#end;
    let isQueued = false;
    this.#slot.reset();
    while (this.#pending.all.length > 0) {
      const excuse = this.#reasonNotToWait();
      if (excuse !== undefined) {
        await this.#restartOutOfTurn(RESTART_EVENTS.outOfTurn(excuse));
        break;
      }
      const answer = await this.#slot.acquire(signal);
      signal.throwIfAborted();
      if (answer.status === 'granted') return this.#pending.setSlot(this.#now() + answer.remainingMs, answer);
      if (answer.status === 'unreachable') {
        return this.#restartOutOfTurn(RESTART_EVENTS.outOfTurn('the servers do not answer'));
      }
      isQueued = true;
      const tasks = this.#tasksOf(this.#pending.all);
      if (answer.status === 'queued') {
        const { holder } = answer;
        this.#events.tell(tasks, holder?.hasFailed === true ? 'failed' : 'restarting', RESTART_EVENTS.queued(holder));
      } else this.#events.tell(tasks, 'servers', RESTART_EVENTS.unanswered(unreachableTimeoutMs));
      const latestMs = Math.max(0, this.#latestAtMs() - this.#now());
      await sleep(clock, Math.min(answer.retryMs, latestMs), { signal });
    }
    if (isQueued && this.#pending.slotUntilMs === undefined) await this.#slot.release(signal);
    return undefined;
  }

  #reasonNotToWait(): string | undefined {
    if (this.#health.isDown) return 'the allocation is not healthy';
    return this.#now() >= this.#latestAtMs() ? 'its token is about to expire' : undefined;
  }

  /** Unix milliseconds that do not jump while restarts are pending. */
  #now(): number {
    const { clock } = this.#deps;
    return this.#isActive ? this.#originMs + clock.monotonic() : clock.now();
  }

  #latestAtMs(): number {
    return Math.min(...this.#pending.all.map(({ latestAtMs }) => latestAtMs ?? Infinity));
  }

  /** Restarts the tasks as Nomad does. Resolves when all of them are stopping. */
  async #restartOutOfTurn(event: UntimedEvent): Promise<void> {
    let left = this.#pending.all;
    for (const task of this.#tasksOf(left)) task.note(event);
    while (left.length > 0) {
      this.#restart(left, { withdraws: false });
      await sleep(this.#deps.clock, EVALUATE_MS, { signal: this.#end.signal });
      const names = new Set(left.map(({ task }) => task));
      left = this.#pending.all.filter(({ task }) => names.has(task));
    }
  }

  /** Restarts the tasks, also those that ask meanwhile, and frees the slot when they are healthy or time is up. */
  async #hold(untilMs: number): Promise<void> {
    const { clock } = this.#deps;
    const { signal } = this.#end;
    // Limited, because the clock may have been set back.
    let deadlineMs = clock.monotonic() + Math.min(untilMs - this.#now(), slotHoldMs(this.#allocation.current().group));
    this.#restarted.clear();
    this.#health.reset();
    const renewal = clock.setTicker(RENEW_MS, () => void this.#slot.renew(signal));
    try {
      for (;;) {
        // A task that is ready again queues for its next restart, so that frequent changes cannot starve the others.
        const due = this.#pending.all.filter(({ task }) => !this.#restarted.has(task) || !this.#health.isReady);
        if (due.length > 0) this.#restart(due, { withdraws: due.some(({ keepsServices }) => !keepsServices) });
        else if (this.#health.isStable(clock.monotonic())) break;
        if (clock.monotonic() >= deadlineMs) {
          this.#reportUnhealthy();
          if (!this.#pending.isUntilHealthy) break;
          deadlineMs = Infinity;
        }
        await sleep(clock, EVALUATE_MS, { signal });
      }
    } finally {
      renewal.cancel();
    }
    await this.#slot.release(signal);
    signal.throwIfAborted();
    await this.#pending.setSlot(undefined);
  }

  /**
   * Idempotent. The state machine ignores the request while it cannot restart tasks, so callers repeat it.
   * @param options - `withdraws`: whether the group's services are deregistered first
   */
  #restart(restarts: readonly PendingRestart[], { withdraws }: { readonly withdraws: boolean }): void {
    const { request } = this.#deps;
    const only = new Map(restarts.map(({ task, reason }) => [task, TASK_EVENTS.restartSignaled(reason)]));
    const [cause] = only.values();
    if (cause !== undefined && withdraws && this.#allocation.current().group.services.length > 0) {
      request({ kind: 'restart', restart: { cause, only, allTasks: false, isFailure: false } });
    } else for (const [name, each] of only) request({ kind: 'restartTask', name, cause: each, isFailure: false });
  }

  #reportUnhealthy(): void {
    const event = RESTART_EVENTS.unhealthy(
      this.#allocation.current().group.update?.healthyDeadlineMs ?? 0,
      this.#pending.isUntilHealthy,
    );
    for (const task of this.#allocation.tasks()) if (task.state().state !== 'dead') task.note(event);
  }

  #tasksOf(restarts: readonly PendingRestart[]): readonly TaskHookContext[] {
    return this.#allocation.tasks().filter(({ name }) => restarts.some(({ task }) => task === name));
  }
}

function queuedReason(holder: SlotHolder | undefined): string {
  if (holder === undefined) return 'other allocations restart first';
  const state = holder.hasFailed
    ? 'has failed after its restart; "steppe job restart" does not wait for it'
    : 'is restarting and not healthy yet';
  return `allocation ${holder.allocId.slice(0, 8)} ${state}`;
}
