import type { Constraint, Node } from '@steppe/domain';
import { parseGoBool } from '@steppe/values';
import type { PlacementContext } from '../placement/placement-context.js';
import { resolveTarget } from './target.js';

/** Whether a constraint is `distinct_hosts` or `distinct_property`. */
export const isDistinct = ({ operand }: Constraint): boolean =>
  operand === 'distinct_hosts' || operand === 'distinct_property';

/**
 * Why a node cannot take another allocation of the job; `undefined` if it can.
 * @param group - counts only the allocations of this group; by default, all of the job's
 */
export function distinctProblem(
  node: Node,
  constraints: readonly Constraint[],
  context: PlacementContext,
  group?: string,
): string | undefined {
  for (const { operand, left, right } of constraints) {
    if (operand === 'distinct_hosts') {
      const isWanted = right === '' || parseGoBool(right) === true;
      if (isWanted && hasOwn(context, node, group)) return 'distinct_hosts';
      continue;
    }
    const value = resolveTarget(left, node);
    if (value === undefined) return `missing property ${left}`;
    const allowed = right === '' ? 1 : Number(right);
    const used = context.countsBy(left, group).get(value) ?? 0;
    if (used >= allowed) return `distinct_property: ${left}=${value} used by ${used} allocs`;
  }
  return undefined;
}

function hasOwn(context: PlacementContext, node: Node, group: string | undefined): boolean {
  const { own } = context.proposedOn(node.id);
  return group === undefined ? own.size > 0 : own.has(group);
}
