import type { Evaluation } from '@steppe/domain';
import { Random } from '@steppe/runtime/di';
import { builtInScheduler, type Planner, type SchedulerContribution, type SchedulerDeps } from '@steppe/scheduler';
import { BatchScheduler } from '@steppe/scheduler/di';
import { Clock, ContainerModule, Logger, many, PlacementRule, provide } from '@steppe/extension';

/** UTC hours in which batch jobs may start: `from` is included, `to` is not. */
export interface OpenHours {
  readonly from: number;
  readonly to: number;
}

const HOUR_MS = 3_600_000;

/** Postpones batch jobs until the open hours, and delegates to the built-in scheduler. */
class HoursScheduler implements SchedulerContribution {
  readonly type = 'batch';
  readonly #hours: OpenHours;
  readonly #deps: SchedulerDeps;
  readonly #inner: SchedulerContribution;

  constructor(hours: OpenHours, deps: SchedulerDeps) {
    this.#hours = hours;
    this.#deps = deps;
    this.#inner = builtInScheduler('batch', deps);
  }

  async process(evaluation: Evaluation, planner: Planner, options: { readonly signal: AbortSignal }): Promise<void> {
    const { clock, random } = this.#deps;
    const hour = new Date(clock.now()).getUTCHours();
    const isOpen = hour >= this.#hours.from && hour < this.#hours.to;
    // Jobs may be stopped at any time.
    const isStop = planner.state.job(evaluation.namespace, evaluation.jobId)?.stop !== false;
    if (isOpen || isStop) return this.#inner.process(evaluation, planner, options);
    const waitUntilMs = clock.now() + ((this.#hours.from - hour + 24) % 24 || 24) * HOUR_MS;
    const later = { ...evaluation, id: random.uuid(), previousEval: evaluation.id, waitUntilMs };
    await planner.createEval({ ...later, statusDescription: 'waiting for the open hours of batch jobs' });
    await planner.updateEval({ ...evaluation, status: 'complete', nextEval: later.id });
  }
}

export const batchHoursModule = (hours: OpenHours): ContainerModule =>
  new ContainerModule(({ rebind }) => {
    // Without `rules`, the placement rules of extensions would not apply to batch jobs.
    const needs = { clock: Clock, random: Random, logger: Logger, rules: many(PlacementRule) };
    provide(rebind(BatchScheduler), needs, (deps) => new HoursScheduler(hours, deps));
  });
