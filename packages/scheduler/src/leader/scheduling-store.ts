import type { Evaluation } from '@steppe/domain';
import type { PlanStore } from '../plan/plan-applier.js';
import type { SchedulingState } from '../state/scheduling-state.js';

/** Writes evaluations to the region's state as one change. */
export interface EvalWriter {
  /** Resolves once the evaluations are in the state. Nothing is written after leadership is lost. @throws if the write fails */
  writeEvaluations(evaluations: readonly Evaluation[]): Promise<void>;
}

/** Storage of evaluations and plans in the region's state, for a server that may lead. */
export interface SchedulingStore extends PlanStore, EvalWriter {
  /** The newest state. */
  state(): SchedulingState;
  /** All evaluations of the newest state that have not ended. */
  openEvaluations(): Iterable<Evaluation>;
  /** The highest modify index of any evaluation of a job, or a later index of the state; 0 if it has none. */
  jobEvalIndex(namespace: string, jobId: string): number;
}
