// Promises about what a scheduler decides, judged by the state that it has read. Races are the subject of `commits.ts`.
import { isDeepStrictEqual } from 'node:util';
import type { Allocation, Plan } from '@steppe/domain';
import type { LogFields } from '@steppe/runtime';
import { JOB_VERSIONS, type StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, CSI_VOLUMES, DEPLOYMENTS, HOST_VOLUMES, NODES } from '@steppe/state/internal';
import { indexOf } from '../rows.js';
import { StateWithUnwritten } from '../watched-attempts.js';
import { checkPlannedDeployment } from './deployments.js';
import { expectThat, type View } from './ledger.js';
import { checkDecision } from './placements.js';
import { checkContents } from './plan-contents.js';
import { checkRandomPorts } from './ports.js';
import { checkEvictionSpread, checkPreemption } from './preemption.js';
import { checkReschedule } from './rescheduling.js';
import { checkScores } from './scores.js';
import { checkInPlace, checkStop } from './stops.js';
import { checkUpdateOrder } from './update-order.js';
import { checkVersion } from './versions.js';

/** A plan, with the state on which it rests. */
export interface Decision extends View {
  readonly plan: Plan;
  /** New allocations, by their indexes. */
  readonly added: readonly Allocation[];
  /** Descriptions by the ids of the allocations that it stops. */
  readonly stops: ReadonlyMap<string, string>;
  readonly evicted: ReadonlySet<string>;
}

export function decisionOf(view: View, plan: Plan): Decision {
  const { state } = view;
  const written = Object.values(plan.nodeAllocation).flat();
  const stops = Object.values(plan.nodeUpdate).flat();
  const evictions = Object.values(plan.nodePreemptions ?? {}).flat();
  return {
    ...view,
    plan,
    added: written
      .filter(({ id }) => state.get(ALLOCATIONS, id) === undefined)
      .toSorted((a, b) => (a.taskGroup === b.taskGroup ? indexOf(a) - indexOf(b) : a.name < b.name ? -1 : 1)),
    stops: new Map(stops.map(({ allocationId, desiredDescription }) => [allocationId, desiredDescription])),
    evicted: new Set(evictions.map(({ allocationId }) => allocationId)),
  };
}

/** @param unwritten - those of other plans that the scheduler has seen. They may only change its choice among nodes with room */
export function checkPlan(view: View, plan: Plan, unwritten: readonly Allocation[]): void {
  const { state, ledger } = view;
  const decision = decisionOf(view, plan);
  const written = Object.values(plan.nodeAllocation).flat();
  ledger.planned.set(plan.evalId, { state, job: plan.job.id });
  expectThat(
    new Set(written.map(({ id }) => id)).size === written.length,
    'a plan writes an allocation once',
    plan.job.id,
  );
  checkUpdateOrder(decision);
  for (const id of decision.stops.keys()) checkStop(decision, state.get(ALLOCATIONS, id) as Allocation);
  for (const each of written) {
    const old = state.get(ALLOCATIONS, each.id);
    if (old !== undefined) checkInPlace(decision, old, each);
  }
  for (const { id } of decision.added) ledger.stopsBeside.set(id, [...decision.stops.keys(), ...decision.evicted]);
  const stopped = unwritten.flatMap(({ id, previousAllocation }) => ledger.stopsBeside.get(id) ?? previousAllocation);
  const seen =
    unwritten.length === 0 ? decision : { ...decision, state: new StateWithUnwritten(state, unwritten, stopped) };
  for (const each of decision.added) {
    for (const check of [checkDecision, checkVersion, checkReschedule, checkPreemption]) check(decision, each);
    if (seen !== decision) checkDecision(seen, each);
    checkScores(seen, each);
  }
  checkPlannedDeployment(decision);
  checkContents(decision);
  checkRandomPorts(decision);
  checkEvictionSpread(decision);
  const { deployment, deploymentUpdates = [] } = plan;
  const stored = state.get(DEPLOYMENTS, deployment?.id ?? '');
  const changesDeployment =
    deploymentUpdates.length > 0 || !isDeepStrictEqual(deployment?.taskGroups, stored?.taskGroups);
  const changes = written.some((each) => !isDeepStrictEqual(each, state.get(ALLOCATIONS, each.id)));
  expectThat(changes || decision.stops.size > 0 || changesDeployment, 'a plan changes something', plan.job.id);
}

/** Tables that a plan reads for every node. */
const SHARED = [HOST_VOLUMES, CSI_VOLUMES, JOB_VERSIONS];

/** The scheduler and the leader agree about what fits, so only a later change makes a node reject a plan. */
export function checkPlanRejection(
  { state, ledger }: View,
  { eval_id: evalId, node_id: nodeId, reason }: LogFields,
): void {
  const basis = ledger.planned.get(String(evalId));
  if (basis === undefined || reason === 'a replacement was rejected') return;
  const inputsOf = (each: StateSnapshot): readonly unknown[] => [
    ...SHARED.map((table) => each.tableIndex(table)),
    ...each.rows(NODES),
    ...each
      .rows(ALLOCATIONS)
      .filter((row) => row.nodeId === nodeId || row.jobId === basis.job || row.csiClaims !== undefined),
  ];
  expectThat(
    !isDeepStrictEqual(inputsOf(basis.state), inputsOf(state)),
    'only a later change rejects a plan',
    `${basis.job}: ${String(reason)}`,
  );
}
