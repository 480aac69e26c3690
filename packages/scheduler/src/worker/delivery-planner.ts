import type { Evaluation, Plan, PlanResult } from '@steppe/domain';
import { isTerminalEvaluation, type PlacementCause } from '@steppe/domain/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { backoffMs } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isTakenBack } from '../errors.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { DraftPlan, Planner, PlannerBackend, PlanOutcome } from './planner.js';

export interface DeliveryPlannerOptions {
  readonly evaluation: Evaluation;
  /** Token of the delivery. */
  readonly token: string;
  readonly state: SchedulingState;
}

export interface DeliveryPlannerDeps {
  readonly link: PlannerBackend;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Called with `true` before a call waits for a retry, and with `false` when it is retried. */
  readonly onDidRetry?: (isWaiting: boolean) => void;
  /** Called when the evaluation's result is on its way to the leader. */
  readonly onDidDecide?: () => void;
  /** @internal */
  readonly onDidFreeWorker?: () => void;
}

const REFRESH_TIMEOUT_MS = 5_000;
const RETRY = { baseMs: 500, maxMs: 10_000 };
/** Retryable errors, because a new leader may take time to start. All others are final. */
const RETRYABLE = ['No cluster leader', 'plan queue is disabled'];

/** The {@link Planner} of one delivery: stamps outgoing evaluations, and retries while there is no leader. */
export class DeliveryPlanner implements Planner {
  state: SchedulingState;
  /** Recorded here, because errors lose their codes on the way through a thread. */
  wasTakenBack = false;
  readonly #evaluation: Evaluation;
  readonly #token: string;
  readonly #deps: DeliveryPlannerDeps;

  constructor({ evaluation, token, state }: DeliveryPlannerOptions, deps: DeliveryPlannerDeps) {
    this.#evaluation = evaluation;
    this.#token = token;
    this.state = state;
    this.#deps = deps;
  }

  async submitPlan(draft: DraftPlan): Promise<PlanOutcome> {
    const plan: Plan = {
      ...draft,
      evalId: this.#evaluation.id,
      evalToken: this.#token,
      snapshotIndex: this.state.index,
    };
    const result = await this.#retry<PlanResult>(() => this.#deps.link.submitPlan(plan));
    if (result.refreshIndex === 0) return { result, newState: undefined };
    return { result, newState: await this.#stateAt(result.refreshIndex) };
  }

  /** @internal */
  async refresh(): Promise<SchedulingState> {
    return (this.state = await this.#stateAt(this.state.index));
  }

  /** @internal */
  freeWorker(): void {
    this.#deps.onDidFreeWorker?.();
  }

  updateEval(evaluation: Evaluation): Promise<void> {
    const written = this.#retry(() => this.#deps.link.updateEval(this.#stamped(evaluation), this.#token));
    if (evaluation.id === this.#evaluation.id && isTerminalEvaluation(evaluation)) this.#deps.onDidDecide?.();
    return written;
  }

  createEval(evaluation: Evaluation): Promise<void> {
    const createTimeMs = evaluation.createTimeMs || this.#deps.clock.now();
    return this.#retry(() => this.#deps.link.createEval(this.#stamped({ ...evaluation, createTimeMs }), this.#token));
  }

  async reblockEval(evaluation: Evaluation): Promise<void> {
    // The job's status shows the queued allocations and their causes, which blocking alone would not update.
    if (!isSameQueued(evaluation, this.#evaluation) || hasOtherCauses(evaluation, this.#evaluation))
      await this.updateEval(evaluation);
    return this.#retry(() => this.#deps.link.reblockEval(this.#stamped(evaluation), this.#token));
  }

  #stateAt(index: number): Promise<SchedulingState> {
    return this.#deps.link.stateAt(index, { timeoutMs: REFRESH_TIMEOUT_MS, signal: this.#deps.signal });
  }

  #stamped(evaluation: Evaluation): Evaluation {
    return { ...evaluation, snapshotIndex: this.state.index, modifyTimeMs: this.#deps.clock.now() };
  }

  async #retry<T>(call: () => Promise<T>): Promise<T> {
    // Unlike with `retry`, a server that is stopping still makes the first attempt, which saves finished work.
    for (let failures = 1; ; failures += 1) {
      try {
        return await call();
      } catch (error) {
        this.wasTakenBack ||= isTakenBack(error);
        const text = errorMessage(error);
        if (!RETRYABLE.some((reason) => text.includes(reason))) throw error;
      }
      this.#deps.onDidRetry?.(true);
      await sleep(this.#deps.clock, backoffMs(RETRY, failures), { signal: this.#deps.signal });
      this.#deps.onDidRetry?.(false);
    }
  }
}

function isSameQueued({ queuedAllocations: a }: Evaluation, { queuedAllocations: b }: Evaluation): boolean {
  const groups = new Set([...Object.keys(a), ...Object.keys(b)]);
  return [...groups].every((group) => (a[group] ?? 0) === (b[group] ?? 0));
}

/**
 * Compares only the kinds, because amounts change with every allocation that ends. CSI volumes and ports have none, and
 * name a holder instead.
 */
function hasOtherCauses({ failedTgAllocs }: Evaluation, stored: Evaluation): boolean {
  const keyOf = ({ kind, message, details }: PlacementCause): string =>
    kind === 'csi' ? message : kind === 'port' ? (details?.[0]?.message ?? message) : kind;
  const kinds = (causes: readonly PlacementCause[] = []): string => [...new Set(causes.map(keyOf))].toSorted().join();
  return Object.entries(stored.failedTgAllocs).some(
    ([group, { causes }]) => causes !== undefined && kinds(causes) !== kinds(failedTgAllocs[group]?.causes),
  );
}
