import type { AllocHookContext } from '@steppe/client';
import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import type { CheckState } from './check-state.js';
import type { Slowness } from './patient-probes.js';
import type { WatchedCheck } from './watched-check.js';

type Allocation = Pick<AllocHookContext, 'tasks' | 'isRestored' | 'recall' | 'remember'>;

interface KnownCheck extends Pick<WatchedCheck, 'task' | 'servedBy' | 'state'> {
  readonly id: string;
  readonly serviceId: string;
  /** Whether it has run since the agent started. */
  readonly hasResult: boolean;
  /** How the latest probes have timed out. Default: `none`. */
  readonly slowness?: Slowness;
}

/**
 * Identifies a run of the tasks behind a check. Runs have no ids of their own, but a restart changes the start time of a
 * task, so this is the list of these times. It is stored, and only ever compared.
 */
type RunId = string;

const STORED_PASSES = lenient.map(v.string());

/**
 * Decides what the checks of one allocation mean for service discovery. A pass counts only for the run of the task that
 * it has probed. It is stored, so that a restart of the agent does not take the node's instances out of service.
 */
export class CheckHealth {
  readonly #allocation: Allocation;
  /** The run for which each check has passed. */
  readonly #passed: Map<string, RunId>;

  constructor(allocation: Allocation) {
    this.#allocation = allocation;
    const stored = allocation.isRestored ? allocation.recall() : undefined;
    this.#passed = new Map(Object.entries(decodeValue(STORED_PASSES, stored)));
  }

  /** The state that service discovery sees, which is `pending` until the check has passed for the current run. */
  effectiveState(check: KnownCheck): CheckState {
    const run = this.currentRun(check);
    const hasPassed = run !== undefined && this.#passed.get(passKey(check)) === run;
    if (!check.hasResult) return hasPassed ? 'passing' : check.state;
    const { slowness = 'none' } = check;
    // A slow instance only gets a warning. The servers decide whether the other instances can take its traffic.
    if (hasPassed && slowness !== 'none') return slowness === 'single' ? 'passing' : 'warning';
    return hasPassed || check.state === 'critical' ? check.state : 'pending';
  }

  /** The run of the check's task, or of the main tasks; `undefined` while one has yet to start. */
  currentRun({ task, servedBy }: Pick<KnownCheck, 'task' | 'servedBy'>): RunId | undefined {
    const name = task ?? servedBy;
    const states = this.#allocation
      .tasks()
      .filter((each) => (name === undefined ? !each.task().lifecycle?.hook : each.name === name))
      .map((each) => each.state());
    if (states.some(({ state }) => state === 'pending')) return undefined;
    return states.map(({ startedAtMs }) => startedAtMs).join();
  }

  /** @param passedRun - {@link currentRun} at the start of the probe; `undefined` if the probe has failed */
  record(check: KnownCheck, passedRun: RunId | undefined): void {
    if (check.state === 'critical') this.forget(check);
    else if (check.state !== 'pending') this.keepPass(check, passedRun);
  }

  keepPass(check: KnownCheck, passedRun: RunId | undefined): void {
    if (passedRun === undefined || this.#passed.get(passKey(check)) === passedRun) return;
    this.#passed.set(passKey(check), passedRun);
    this.#store();
  }

  /** A check that was only scheduled anew keeps its pass. Otherwise all instances of a service would lose theirs at once. */
  forgetRemoved(stopped: readonly KnownCheck[], running: readonly KnownCheck[]): void {
    const kept = new Set(running.map(passKey));
    for (const check of stopped) if (!kept.has(passKey(check))) this.forget(check);
  }

  forget(check: KnownCheck): void {
    if (this.#passed.delete(passKey(check))) this.#store();
  }

  #store(): void {
    // Without the record, the check is pending after a restart of the agent, until its next result.
    this.#allocation.remember(Object.fromEntries(this.#passed)).catch(() => undefined);
  }
}

const passKey = ({ serviceId, id }: KnownCheck): string => `${serviceId}/${id}`;
