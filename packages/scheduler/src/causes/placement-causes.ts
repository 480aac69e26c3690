import type { Node } from '@steppe/domain';
import type { PlacementCause } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { isReady } from '../placement/candidate-nodes.js';
import type { PlacementContext } from '../placement/placement-context.js';
import { filterCauses, filterKey, type Unplaced } from './filter-causes.js';
import { MAX_CAUSES } from './limits.js';
import { missingNodes, unavailableNodes } from './missing-nodes.js';
import { shortageCauses, type FullNode } from './shortages.js';

/** An infeasible node. */
export interface FilteredNode {
  readonly node: Node;
  readonly reason: string;
}

/** Causes are stored in evaluations, so only this many groups of a job get them. */
export const MAX_EXPLAINED_GROUPS = 20;

/** Explains a failed placement. The nodes that came closest to taking the allocation are first. */
export function placementCauses(
  unplaced: Unplaced,
  { full, filtered }: { readonly full: readonly FullNode[]; readonly filtered: readonly FilteredNode[] },
  context: PlacementContext,
): readonly PlacementCause[] {
  const { job } = unplaced;
  const nodesCause = full.length + filtered.length === 0 ? missingNodes : unavailableNodes;
  const causes = [...shortageCauses(full, job.namespace)];
  const byReason = [...groupBy(filtered, ({ reason }) => filterKey(reason))];
  for (const [reason, some] of byReason.toSorted(([, a], [, b]) => b.length - a.length)) {
    if (causes.length >= MAX_CAUSES) break;
    const nodes = some.map(({ node }) => node);
    causes.push(...filterCauses(reason, nodes, unplaced, context));
  }
  // A node under disk pressure has been considered if the job relieves its disk.
  const considered = new Set([...full, ...filtered].flatMap(({ node }) => (isReady(node) ? [] : node.id)));
  const others = [...context.state.nodes()].filter(({ id }) => !considered.has(id));
  const last = causes.length < MAX_CAUSES ? nodesCause(others, job) : undefined;
  return last === undefined ? causes.slice(0, MAX_CAUSES) : [...causes, last];
}
