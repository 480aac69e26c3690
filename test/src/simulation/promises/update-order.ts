// A group that waits for the canaries of another keeps its allocations and their versions until the promotion.
import { NODES } from '@steppe/state/internal';
import { allocationsOf, deploymentOf, groupIn, isRunning, jobIn, label, versionOf, waitsForCanaries } from '../rows.js';
import { expectThat } from './ledger.js';
import type { Decision } from './plans.js';

const PROMISE = 'a waiting group is not updated before the promotion';

export function checkUpdateOrder({ state, plan, stops }: Decision): void {
  const job = jobIn(state, plan.job.id);
  if (job?.stop !== false) return;
  const stored = deploymentOf(state, job);
  // Only a group that had joined before this plan may go on.
  const { aux: _, ...planned } = plan.deployment?.taskGroups ?? {};
  const deployment = { taskGroups: { ...stored?.taskGroups, ...planned } };
  const group = groupIn(job, 'aux');
  for (const each of Object.values(plan.nodeAllocation).flat()) {
    const isNew = each.taskGroup === 'aux' && each.jobModifyIndex === job.jobModifyIndex;
    expectThat(!isNew || !waitsForCanaries(group, deployment), PROMISE, label(each));
  }
  for (const each of allocationsOf(state, job.id, 'aux').filter(isRunning)) {
    const isStopped = stops.get(each.id)?.includes('job update') === true && !each.desiredTransition?.migrate;
    // A removed group has no disconnect window.
    if (group === undefined && state.get(NODES, each.nodeId)?.status === 'disconnected') continue;
    const waits = waitsForCanaries(group ?? groupIn(versionOf(state, each), 'aux'), deployment);
    expectThat(!isStopped || !waits, PROMISE, label(each));
  }
}
