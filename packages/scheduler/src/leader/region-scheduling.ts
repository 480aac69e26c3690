import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { BlockedEvals } from '../blocked/blocked-evals.js';
import type { EvalBroker } from '../broker/eval-broker.js';
import { PlanQueue } from '../plan/plan-queue.js';
import type { PlanRejections } from '../plan/plan-rejection-tracker.js';
import type { SchedulingStore } from './scheduling-store.js';
import { WorkerRequestHandler } from './worker-request-handler.js';
import { SchedulingLeader } from './scheduling-leader.js';

export interface RegionSchedulingDeps {
  readonly broker: EvalBroker;
  readonly store: SchedulingStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly rejections?: PlanRejections | undefined;
  /** Interval of job garbage collection, in milliseconds; 5 minutes if absent or 0. */
  readonly jobGcIntervalMs?: number | undefined;
}

/** Scheduling on a server that may lead its region: `leader` handles leadership and state changes, `entrance` serves workers. */
export class RegionScheduling {
  readonly leader: SchedulingLeader;
  readonly entrance: WorkerRequestHandler;

  constructor(deps: RegionSchedulingDeps) {
    const { broker, clock } = deps;
    const blocked = new BlockedEvals({ clock, enqueue: (evaluation, token) => broker.enqueue(evaluation, token) });
    const parts = { ...deps, blocked, queue: new PlanQueue() };
    this.leader = new SchedulingLeader(parts);
    this.entrance = new WorkerRequestHandler(parts);
  }
}
