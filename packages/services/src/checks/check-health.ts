import type { AllocHookContext } from '@steppe/client';
import type { CheckState } from './check-state.js';
import type { WatchedCheck } from './watched-check.js';

type Allocation = Pick<AllocHookContext, 'tasks' | 'isRestored' | 'recall' | 'remember'>;

interface KnownCheck extends Pick<WatchedCheck, 'task' | 'servedBy' | 'state'> {
  readonly id: string;
  readonly serviceId: string;
  /** Whether it has run since the agent started. */
  readonly hasResult: boolean;
}

/**
 * Decides what the checks of one allocation mean for service discovery. A pass counts only for the run of the task that
 * it has probed. It is stored, so that a restart of the agent does not take the node's instances out of service.
 */
export class CheckHealth {
  readonly #allocation: Allocation;
  /** The run for which each check has passed. */
  readonly #passed: Map<string, unknown>;

  constructor(allocation: Allocation) {
    this.#allocation = allocation;
    const stored = allocation.isRestored ? allocation.recall() : undefined;
    this.#passed = new Map(typeof stored === 'object' && stored !== null ? Object.entries(stored) : []);
  }

  of(check: KnownCheck): CheckState {
    const run = this.runOf(check);
    const hasPassed = run !== undefined && this.#passed.get(keyOf(check)) === run;
    if (!check.hasResult) return hasPassed ? 'passing' : check.state;
    return hasPassed || check.state === 'critical' ? check.state : 'pending';
  }

  /** Identifies the current run of the check's task, or of the main tasks; `undefined` while one has yet to start. */
  runOf({ task, servedBy }: Pick<KnownCheck, 'task' | 'servedBy'>): string | undefined {
    const name = task ?? servedBy;
    const states = this.#allocation
      .tasks()
      .filter((each) => (name === undefined ? !each.task().lifecycle?.hook : each.name === name))
      .map((each) => each.state());
    return states.some(({ state }) => state === 'pending') ? undefined : states.map((each) => each.startedAtMs).join();
  }

  /** @param passedRun - {@link runOf} at the start of the probe; `undefined` if the probe has failed */
  record(check: KnownCheck, passedRun: string | undefined): void {
    if (check.state === 'critical') this.forget(check);
    else if (passedRun !== undefined && check.state !== 'pending' && this.#passed.get(keyOf(check)) !== passedRun) {
      this.#passed.set(keyOf(check), passedRun);
      this.#store();
    }
  }

  /** A check that was only scheduled anew keeps its pass. Otherwise all instances of a service would lose theirs at once. */
  forgetRemoved(stopped: readonly KnownCheck[], running: readonly KnownCheck[]): void {
    const kept = new Set(running.map(keyOf));
    for (const check of stopped) if (!kept.has(keyOf(check))) this.forget(check);
  }

  forget(check: KnownCheck): void {
    if (this.#passed.delete(keyOf(check))) this.#store();
  }

  #store(): void {
    // Without the record, the check is pending after a restart of the agent, until its next result.
    this.#allocation.remember(Object.fromEntries(this.#passed)).catch(() => undefined);
  }
}

const keyOf = ({ serviceId, id }: KnownCheck): string => `${serviceId}/${id}`;
