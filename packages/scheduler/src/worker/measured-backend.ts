import type { Evaluation, Plan, PlanResult } from '@steppe/domain';
import { measure, type Clock, type Metrics } from '@steppe/runtime';
import { SCHEDULER_METRICS } from '../metrics.js';
import type { AwaitIndexOptions } from '../state/await-index.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { PlannerBackend } from './planner.js';

export interface MeasuredBackendDeps {
  readonly link: PlannerBackend;
  readonly clock: Clock;
  readonly metrics: Metrics;
}

/** Measures how long a worker waits for the state and for the leader. */
export class MeasuredBackend implements PlannerBackend {
  readonly #deps: MeasuredBackendDeps;

  constructor(deps: MeasuredBackendDeps) {
    this.#deps = deps;
  }

  stateAt(index: number, options: AwaitIndexOptions): Promise<SchedulingState> {
    return this.#measure('workerWaitForIndex', (link) => link.stateAt(index, options));
  }

  submitPlan(plan: Plan): Promise<PlanResult> {
    return this.#measure('workerSubmitPlan', (link) => link.submitPlan(plan));
  }

  updateEval(evaluation: Evaluation, token: string): Promise<void> {
    return this.#measure('workerUpdateEval', (link) => link.updateEval(evaluation, token));
  }

  createEval(evaluation: Evaluation, token: string): Promise<void> {
    return this.#measure('workerCreateEval', (link) => link.createEval(evaluation, token));
  }

  reblockEval(evaluation: Evaluation, token: string): Promise<void> {
    return this.#deps.link.reblockEval(evaluation, token);
  }

  #measure<T>(
    metric: 'workerWaitForIndex' | 'workerSubmitPlan' | 'workerUpdateEval' | 'workerCreateEval',
    call: (link: PlannerBackend) => Promise<T>,
  ): Promise<T> {
    return measure(this.#deps, { name: SCHEDULER_METRICS[metric] }, () => call(this.#deps.link));
  }
}
