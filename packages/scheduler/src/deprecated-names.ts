import { BrokerEvalSource } from './broker/broker-eval-source.js';
import type { SchedulingStore } from './leader/scheduling-store.js';
import { WorkerRequestHandler, type WorkerRequestHandlerDeps } from './leader/worker-request-handler.js';
import type { PlannerBackend } from './worker/planner.js';

/** @deprecated Use {@link BrokerEvalSource}. */
export const EvalEntrance = BrokerEvalSource;
/** @deprecated Use {@link BrokerEvalSource}. */
export type EvalEntrance = BrokerEvalSource;

/** @deprecated Use {@link SchedulingStore}. */
export type RegionStore = SchedulingStore;

/** @deprecated Use {@link WorkerRequestHandler}. */
export const SchedulingEntrance = WorkerRequestHandler;
/** @deprecated Use {@link WorkerRequestHandler}. */
export type SchedulingEntrance = WorkerRequestHandler;
/** @deprecated Use {@link WorkerRequestHandlerDeps}. */
export type SchedulingEntranceDeps = WorkerRequestHandlerDeps;

/** @deprecated Use {@link PlannerBackend}. */
export type SchedulingLink = PlannerBackend;
