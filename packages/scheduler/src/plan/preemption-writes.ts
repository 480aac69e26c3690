import { newEvaluation, type Allocation, type Evaluation, type PlanResult } from '@steppe/domain';
import { isTerminalAllocation, withPreemptionNamespaces } from '@steppe/domain/internal';
import type { SchedulingState } from '../state/scheduling-state.js';

export interface PreemptionWritesOptions {
  /** The other allocations of the same write. */
  readonly written: readonly Allocation[];
  readonly nowMs: number;
  /** Returns an id for a job's evaluation, given its first preempted allocation. */
  readonly evaluationId: (allocationId: string) => string;
}

/**
 * Returns the writes for a plan's preemptions: the preempted allocations, and an evaluation for each affected job.
 * @param state - the state that the write builds on
 */
export function preemptionWrites(
  state: SchedulingState,
  { nodePreemptions = {} }: Pick<PlanResult, 'nodePreemptions'>,
  { written, nowMs, evaluationId }: PreemptionWritesOptions,
): { readonly evicted: readonly Allocation[]; readonly evaluations: readonly Evaluation[] } {
  const writtenById = new Map(written.map((each) => [each.id, each]));
  const evicted: Allocation[] = [];
  const evaluations = new Map<string, Evaluation>();
  for (const [nodeId, stops] of Object.entries(nodePreemptions)) {
    const known = new Map(state.allocationsOfNode(nodeId).map((each) => [each.id, each]));
    for (const { allocationId, desiredDescription, preemptedBy = '' } of stops) {
      const allocation = known.get(allocationId);
      const preempting = writtenById.get(preemptedBy);
      // The job of the new allocation may have been stopped since it was planned.
      if (allocation === undefined || isTerminalAllocation(allocation) || preempting === undefined) continue;
      evicted.push({
        ...withPreemptionNamespaces(allocation, [preempting]),
        desiredStatus: 'evict',
        desiredDescription,
        preemptedByAllocation: preemptedBy,
        modifyTimeMs: nowMs,
      });
      const { namespace, jobId } = allocation;
      const key = `${namespace}\0${jobId}`;
      const job = state.job(namespace, jobId);
      if (job === undefined || evaluations.has(key)) continue;
      const details = { id: evaluationId(allocationId), triggeredBy: 'preemption', nowMs } as const;
      evaluations.set(key, newEvaluation(job, details));
    }
  }
  return { evicted, evaluations: [...evaluations.values()] };
}
