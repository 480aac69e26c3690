import type { Allocation, Node, Plan } from '@steppe/domain';
import { allPortsOf } from '@steppe/domain/internal';
import { ingressHold, usedWithHold } from '../placement/ingress-hold.js';
import { capacityOf, exceededLimit } from '../resources/node-fit.js';
import type { SchedulingState } from '../state/scheduling-state.js';

/**
 * Describes the reserved resources of the ingress that a plan would take on a node, or returns `undefined`. The plan
 * may have been made before the ingress existed.
 */
export function ingressProblem(
  state: SchedulingState,
  plan: Plan,
  node: Node,
  { live, staying, added }: Readonly<Record<'live' | 'staying' | 'added', readonly Allocation[]>>,
): string | undefined {
  const hold = ingressHold(state, node.id, plan.job, live);
  if (hold === undefined) return undefined;
  if (live.some((each) => hold.isFor(each) && !staying.includes(each))) return 'the ingress cannot be evicted';
  const port = added
    .flatMap(({ allocatedResources }) => (allocatedResources === undefined ? [] : allPortsOf(allocatedResources)))
    .find(({ value }) => hold.ports.includes(value));
  if (port !== undefined) return `port ${port.value} is kept for the ingress`;
  return exceededLimit(node, usedWithHold([...staying, ...added], hold), capacityOf(node));
}
