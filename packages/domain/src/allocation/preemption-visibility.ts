// Preemption links allocations across namespaces. Lists, filters and events are shared between callers, so they show
// only the links within a namespace.
import type { Evaluation } from '../evaluation/evaluation.js';
import type { Allocation } from './allocation.js';

type MayRead = (namespace: string) => boolean;

/** Records the other side of a preemption in an allocation, because that side may be collected first. */
export function withPreemptionNamespaces(
  allocation: Allocation,
  others: readonly Pick<Allocation, 'id' | 'namespace'>[],
): Allocation {
  const foreign = others.filter(({ namespace }) => namespace !== allocation.namespace);
  if (foreign.length === 0) return allocation;
  const added = Object.fromEntries(foreign.map(({ id, namespace }) => [id, namespace]));
  return { ...allocation, preemptionNamespaces: { ...allocation.preemptionNamespaces, ...added } };
}

/** Omits the IDs of allocations in other namespaces, unless `mayRead` allows them. A second call omits no more. */
export function redactAllocation(allocation: Allocation, mayRead?: MayRead): Allocation {
  const { preemptionNamespaces, preemptedAllocations, preemptedByAllocation = '' } = allocation;
  if (preemptionNamespaces === undefined) return allocation;
  const isVisible = (id: string): boolean => {
    const namespace = preemptionNamespaces[id];
    return namespace === undefined || mayRead?.(namespace) === true;
  };
  return {
    ...allocation,
    preemptionNamespaces: undefined,
    preemptedAllocations: unlessEmpty(preemptedAllocations?.filter(isVisible)),
    ...(!isVisible(preemptedByAllocation) && {
      preemptedByAllocation: undefined,
      desiredDescription: 'Preempted by an allocation in another namespace',
    }),
  };
}

/** Omits the preempted allocations of other namespaces, unless `mayRead` allows them. Their number stays. */
export function redactEvaluation(evaluation: Evaluation, mayRead?: MayRead): Evaluation {
  const { planAnnotations } = evaluation;
  if (planAnnotations?.preemptedAllocs === undefined) return evaluation;
  const visible = planAnnotations.preemptedAllocs.filter(
    ({ namespace }) => namespace === evaluation.namespace || mayRead?.(namespace) === true,
  );
  return { ...evaluation, planAnnotations: { ...planAnnotations, preemptedAllocs: unlessEmpty(visible) } };
}

const unlessEmpty = <T>(items: readonly T[] | undefined): readonly T[] | undefined =>
  items?.length === 0 ? undefined : items;
