// The leader commits all of a plan that still fits, and nothing that it has rejected.
import type { Plan, PlanResult } from '@steppe/domain';
import type { Processing } from '../watched-backend.js';
import { expectThat } from './ledger.js';

export function checkResults({ evaluation, plans, results, created }: Processing): void {
  for (const [at, result] of results.entries()) checkResult(plans[at] as Plan, result);
  const followUps = created.filter(({ status }) => status === 'pending').map(({ id }) => id);
  expectThat(
    new Set(followUps).size === followUps.length,
    'a follow-up is needed',
    `${evaluation.jobId} has one twice`,
  );
}

function checkResult(plan: Plan, { rejectedNodes, allocIndex, deployment, deploymentUpdates }: PlanResult): void {
  const unplaced = rejectedNodes.flatMap((id) => plan.nodeAllocation[id] ?? []);
  for (const id of rejectedNodes.filter((each) => !plan.nodeAllocation[each]?.length)) {
    const needsReplacement = plan.nodeUpdate[id]?.some(
      ({ allocationId, desiredDescription }) =>
        /being updated|rescheduled/.test(desiredDescription) &&
        unplaced.some(({ previousAllocation }) => previousAllocation === allocationId),
    );
    expectThat(needsReplacement === true, 'a stop is rejected only with its replacement', `${plan.job.id} on ${id}`);
  }
  expectThat(
    allocIndex === 0 ||
      (deployment?.id === plan.deployment?.id && deploymentUpdates?.length === plan.deploymentUpdates?.length),
    'allocations are committed with their deployment',
    plan.job.id,
  );
}
