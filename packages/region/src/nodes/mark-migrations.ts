import type { Allocation, Evaluation, JobKey } from '@steppe/domain';
import { isTerminalAllocation, withTransition } from '@steppe/domain';
import type { Random } from '@steppe/runtime';
import type { StateTransaction } from '@steppe/state';
import { jobKey, NODES } from '@steppe/state';
import { allocationsOfJob } from '../scheduling/job-rows.js';
import { putDesiredAllocations, putEvaluations } from '../scheduling/region-writes.js';
import { confirmMigrations } from './drain-plan.js';
import type { Some } from './group-by.js';
import { groupBy } from './group-by.js';
import { evaluationFor } from './node-evaluations.js';
import { putNode } from './node-events.js';

/** Marks allocations of any number of draining nodes for migration, and creates the evaluations that move them. */
export function markMigrations(
  tx: StateTransaction,
  ids: readonly string[],
  { nowMs, random }: { readonly nowMs: number; readonly random: Random },
): void {
  // Meanwhile the drain may have been canceled, an allocation may have failed, or an earlier leader may have written.
  const confirmed = confirmMigrations(tx, ids, nowMs);
  putDesiredAllocations(
    tx,
    confirmed.map((allocation) => ({ ...withTransition(allocation, { migrate: true }), modifyTimeMs: nowMs })),
  );
  const evaluations: Evaluation[] = [];
  for (const allocations of groupByJob(confirmed)) {
    const [{ namespace, jobId, jobType }] = allocations;
    const job = { namespace, id: jobId };
    const nodeIds = [...new Set(allocations.map(({ nodeId }) => nodeId))];
    recordUnhealthy(tx, nodeIds, job, nowMs);
    // One evaluation moves all marked allocations of a job, but those of system jobs each concern one node.
    const causes = jobType === 'system' || jobType === 'sysbatch' ? nodeIds : nodeIds.slice(0, 1);
    for (const id of causes) evaluations.push(evaluationFor(tx, { id }, job, { trigger: 'node-drain', nowMs, random }));
  }
  putEvaluations(tx, evaluations);
}

export const groupByJob = (allocations: readonly Allocation[]): readonly Some<Allocation>[] => [
  ...groupBy(allocations, ({ namespace, jobId }) => jobKey({ namespace, id: jobId })).values(),
];

/** Tells the operator that a drain continues past `healthy_deadline`, which can take a service down. */
function recordUnhealthy(tx: StateTransaction, nodeIds: readonly string[], job: JobKey, nowMs: number): void {
  const allUnhealthy = [...allocationsOfJob(tx, job)].filter(
    (each) => each.deploymentStatus?.healthy === false && !isTerminalAllocation(each),
  );
  for (const nodeId of nodeIds) {
    const unhealthy = allUnhealthy.find((each) => each.nodeId !== nodeId);
    const node = tx.get(NODES, nodeId);
    if (node === undefined || unhealthy === undefined) continue;
    const message = `Drain continues although allocation ${unhealthy.id.slice(0, 8)} (${unhealthy.name}) is unhealthy`;
    if (node.events.at(-1)?.message !== message) putNode(node, { message, subsystem: 'Drain' }, { tx, nowMs });
  }
}
