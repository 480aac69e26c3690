// Promises about what a scheduler decides, judged by the state that it has read. Races are the subject of `commits.ts`.
import { isDeepStrictEqual } from 'node:util';
import type { Allocation, Plan } from '@steppe/domain';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state';
import { checkPlannedDeployment } from './deployments.js';
import { expectThat, type View } from './ledger.js';
import { checkPreemption } from './preemption.js';
import { checkReschedule } from './rescheduling.js';
import { checkScores } from './scores.js';
import { checkInPlace, checkStop } from './stops.js';
import { checkVersion } from './versions.js';
import { checkDecision } from './placements.js';

/** A plan, with the state on which it rests. */
export interface Decision extends View {
  readonly plan: Plan;
  /** New allocations, by their indexes. */
  readonly added: readonly Allocation[];
  /** Descriptions by the ids of the allocations that it stops. */
  readonly stops: ReadonlyMap<string, string>;
  readonly evicted: ReadonlySet<string>;
}

export function checkPlan(view: View, plan: Plan): void {
  const { state } = view;
  const written = Object.values(plan.nodeAllocation).flat();
  const stops = Object.values(plan.nodeUpdate).flat();
  const evictions = Object.values(plan.nodePreemptions ?? {}).flat();
  const decision: Decision = {
    ...view,
    plan,
    added: written
      .filter(({ id }) => state.get(ALLOCATIONS, id) === undefined)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    stops: new Map(stops.map(({ allocationId, desiredDescription }) => [allocationId, desiredDescription])),
    evicted: new Set(evictions.map(({ allocationId }) => allocationId)),
  };
  for (const id of decision.stops.keys()) checkStop(decision, state.get(ALLOCATIONS, id) as Allocation);
  for (const each of written) {
    const old = state.get(ALLOCATIONS, each.id);
    if (old !== undefined) checkInPlace(decision, old, each);
  }
  for (const each of decision.added)
    for (const check of [checkDecision, checkVersion, checkScores, checkReschedule, checkPreemption])
      check(decision, each);
  checkPlannedDeployment(decision);
  const { deployment, deploymentUpdates = [] } = plan;
  const stored = state.get(DEPLOYMENTS, deployment?.id ?? '');
  const changesDeployment =
    deploymentUpdates.length > 0 || !isDeepStrictEqual(deployment?.taskGroups, stored?.taskGroups);
  const changes = written.some((each) => !isDeepStrictEqual(each, state.get(ALLOCATIONS, each.id)));
  expectThat(changes || stops.length > 0 || changesDeployment, 'a plan changes something', plan.job.id);
}
