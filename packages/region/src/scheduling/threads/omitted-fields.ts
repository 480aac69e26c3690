// What is left out on the way to a scheduler thread, and how it is put back.
import type { Allocation, Evaluation, PlanResult } from '@steppe/domain';
import { ALLOC_METRIC_WIRE } from '@steppe/domain/internal';
import type { DraftPlan } from '@steppe/scheduler';
import { hasOutrunDrain } from '@steppe/scheduler/internal';

type Lookup = (id: string) => Allocation | undefined;

/** A plan's result with only the ids of the allocations, because the thread still has its plan. */
export interface BriefResult extends Omit<PlanResult, 'nodeAllocation'> {
  readonly allocationIds: readonly string[];
}

/**
 * Leaves out the task events and nearly all placement metrics, which are most of a row. Schedulers read events only to
 * tell whether work that a drain has stopped had succeeded.
 */
export const withoutHistory = (allocation: Allocation): Allocation => ({
  ...allocation,
  metrics: ownScore(allocation),
  ...(!hasOutrunDrain(allocation) && {
    taskStates: mapValues(allocation.taskStates, (state) => ({ ...state, events: [] })),
  }),
});

/** The score of an allocation's own node decides whether it survives a reconnect. */
function ownScore({ metrics, nodeId }: Allocation): Allocation['metrics'] {
  const own = metrics?.scoreMetaData.find((score) => score.nodeId === nodeId);
  return own && { ...ALLOC_METRIC_WIRE.empty, scoreMetaData: [{ ...own, scores: {} }] };
}

/** Reverts {@link withoutHistory} for the allocations that a plan updates. */
export function withHistory(plan: DraftPlan, original: Lookup): DraftPlan {
  const restore = (allocation: Allocation): Allocation => {
    const before = original(allocation.id);
    if (before === undefined) return allocation;
    return { ...allocation, metrics: before.metrics, taskStates: before.taskStates };
  };
  return { ...plan, nodeAllocation: mapValues(plan.nodeAllocation, (placed) => placed.map(restore)) };
}

/** Replaces the occupants that an evaluation lists as preempted with their allocations. */
export function withPreempted(evaluation: Evaluation, original: Lookup): Evaluation {
  const { planAnnotations } = evaluation;
  if (planAnnotations?.preemptedAllocs === undefined) return evaluation;
  const preemptedAllocs = planAnnotations.preemptedAllocs.flatMap(({ id }) => original(id) ?? []);
  return { ...evaluation, planAnnotations: { ...planAnnotations, preemptedAllocs } };
}

export const briefResult = ({ nodeAllocation, ...rest }: PlanResult): BriefResult => ({
  ...rest,
  allocationIds: Object.values(nodeAllocation).flatMap((placed) => placed.map(({ id }) => id)),
});

/** Reverts {@link briefResult}. */
export function fullResult({ allocationIds, ...rest }: BriefResult, plan: DraftPlan): PlanResult {
  const ids = new Set(allocationIds);
  const accepted = Object.entries(plan.nodeAllocation)
    .map(([nodeId, placed]) => [nodeId, placed.filter(({ id }) => ids.has(id))] as const)
    .filter(([, placed]) => placed.length > 0);
  return { ...rest, nodeAllocation: Object.fromEntries(accepted) };
}

const mapValues = <T>(record: Readonly<Record<string, T>>, change: (value: T) => T): Record<string, T> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));
