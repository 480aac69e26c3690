import type { Node } from '@steppe/domain';
import type { PlacementCause } from '@steppe/domain/internal';
import type { PlacementContext } from '../placement/placement-context.js';
import { grouped } from '../reconcile/grouped.js';
import type { Unplaced } from './filter-causes.js';
import { filterCauses, filterKey } from './filter-causes.js';
import { missingNodes, unavailableNodes } from './missing-nodes.js';
import type { FullNode } from './shortages.js';
import { shortageCauses } from './shortages.js';

/** An infeasible node. */
export interface FilteredNode {
  readonly node: Node;
  readonly reason: string;
}

const MAX_CAUSES = 6;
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
  const filters = [...grouped(filtered, ({ reason }) => filterKey(reason))]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .slice(0, MAX_CAUSES)
    .flatMap(([reason, some]) =>
      filterCauses(
        reason,
        some.map(({ node }) => node),
        unplaced,
        context,
      ),
    );
  return [...shortageCauses(full, job.namespace), ...filters, nodesCause(context.state.nodes(), job) ?? []]
    .flat()
    .slice(0, MAX_CAUSES);
}
