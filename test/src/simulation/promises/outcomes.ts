// What an evaluation reports, and leaves for later, agrees with its plan and with the state that it has read.
import type { Allocation, Evaluation, Job, Plan, TaskGroup } from '@steppe/domain';
import { EVALUATIONS } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isOnEveryNode } from '../job-file.js';
import { allocationsOf, deploymentOf, groupIn, holdsSlot, isCanary, isLive, jobIn, unknownSinceMs } from '../rows.js';
import { SECOND } from '../time.js';
import type { Processing } from '../watched-backend.js';
import { expectThat, type View } from './ledger.js';
import { checkResults } from './plan-results.js';
import { decisionOf, type Decision } from './plans.js';
import { checkCauses } from './reports.js';
import { dueAtMs } from './rescheduling.js';
import { isAllowedOn, isInDatacenters, isInPool, isOpen, isOutOfReach, leavesPortOpen } from './room.js';
import { checkAttempts, checkExplained, checkQueued } from './unplaced.js';
import { checkClasses, checkWakeUp } from './waiting.js';

interface Outcome extends Decision {
  readonly evaluation: Evaluation;
  readonly created: readonly Evaluation[];
  readonly job: Job;
  /** The allocations that its plan changes without stopping them, as they were and as they become. */
  readonly changed: readonly (readonly [Allocation, Allocation])[];
}

export function checkProcessing(view: View, processing: Processing): void {
  const { evaluation, plans, isPartial, created } = processing;
  checkWakeUp(view, evaluation);
  checkAttempts(processing);
  checkResults(processing);
  const job = jobIn(view.state, evaluation.jobId);
  if (job === undefined || isPartial || isOnEveryNode(job) !== isOnEveryNode(evaluation)) return;
  const [plan = { job, nodeAllocation: {}, nodeUpdate: {} } as unknown as Plan] = plans;
  const decision = decisionOf(view, plan);
  const changed = Object.values(plan.nodeAllocation)
    .flat()
    .flatMap((now) => {
      const old = view.state.get(ALLOCATIONS, now.id);
      return old === undefined ? [] : [[old, now] as const];
    });
  const outcome = { ...decision, evaluation, created, job, changed };
  if (changed.length + decision.added.length + decision.stops.size === 0) {
    checkCauses(view, evaluation);
    for (const group of job.stop ? [] : job.taskGroups) checkQueued(view, evaluation, { job, group });
  }
  for (const each of [evaluation, ...created]) checkExplained(each);
  for (const { name } of job.taskGroups) checkCounts(outcome, name);
  checkDeploymentId(outcome);
  checkFollowUps(outcome);
  checkNoPlacement(outcome);
  if (job.stop) return;
  const stored = view.state.get(EVALUATIONS, evaluation.id);
  const blocked = created.filter(({ status, triggeredBy }) => status === 'blocked' && triggeredBy === 'queued-allocs');
  const isWaiting = stored?.status === 'blocked' && stored.triggeredBy === 'queued-allocs';
  const places = [...blocked, ...(isWaiting ? [stored] : [])].map(({ nodeId }) => nodeId);
  expectThat(
    new Set(places).size === places.length,
    'a job has one blocked evaluation',
    `${job.id} on ${places.join()}`,
  );

  for (const each of [...created, evaluation]) if (each.status === 'blocked') checkClasses(view, job, each);
  if (isOnEveryNode(job)) for (const group of job.taskGroups) checkFullNodes(outcome, group);
}

/** The counts of `job plan`. */
function checkCounts({ state, job, evaluation, added, stops, changed }: Outcome, name: string): void {
  const own = allocationsOf(state, job.id, name);
  const placed = added.filter(({ taskGroup }) => taskGroup === name);
  const replacing = (reason: string): readonly Allocation[] =>
    placed.filter(({ previousAllocation }) => stops.get(previousAllocation)?.includes(reason));
  const [updated, migrated, rescheduled] = [
    replacing('being updated'),
    replacing('being migrated'),
    replacing('rescheduled'),
  ];
  const others = placed.filter((each) => ![...updated, ...migrated, ...rescheduled].includes(each));
  const kindOf = ([old, now]: Outcome['changed'][number]): string | false =>
    (old.jobModifyIndex !== now.jobModifyIndex && 'in place') ||
    (old.clientStatus !== now.clientStatus && 'disconnect') ||
    (old.followupEvalId !== now.followupEvalId && 'later');
  const kinds = changed.filter(([old]) => old.taskGroup === name).map(kindOf);
  const left = own.filter(
    (each) => isLive(each) && !stops.has(each.id) && !changed.some((pair) => pair[0] === each && kindOf(pair)),
  );
  const shown = evaluation.planAnnotations?.desiredTgUpdates[name];
  const queued = evaluation.queuedAllocations[name] ?? 0;
  const hasCanaries = job.type === 'service' && (groupIn(job, name)?.update?.canary ?? 0) > 0;
  const queuedCanaries = hasCanaries && shown?.Canary === queued + others.filter(isCanary).length ? queued : 0;
  const queuedUpdates = Math.min(
    queued - queuedCanaries,
    left.filter((each) => each.jobModifyIndex !== job.jobModifyIndex).length,
  );
  const expected = {
    InPlaceUpdate: kinds.filter((kind) => kind === 'in place').length,
    Disconnect: kinds.filter((kind) => kind === 'disconnect').length,
    RescheduleLater: kinds.filter((kind) => kind === 'later').length,
    DestructiveUpdate: updated.length + queuedUpdates,
    Migrate: migrated.length,
    RescheduleNow: rescheduled.length,
    Canary: others.filter(isCanary).length + queuedCanaries,
    Place: others.filter((each) => !isCanary(each)).length + queued - queuedCanaries - queuedUpdates,
    Stop: own.filter(({ id }) => stops.has(id)).length - (placed.length - others.length),
    Ignore: left.length - queuedUpdates,
    Preemptions: placed.flatMap(({ preemptedAllocations = [] }) => preemptedAllocations).length,
  };
  const wrong = Object.entries(expected).find(([kind, count]) => shown?.[kind as keyof typeof expected] !== count);
  expectThat(
    wrong === undefined,
    'the counts of a plan are true',
    `${job.id}.${name} has ${wrong?.join(' ')}: ${JSON.stringify(shown)}`,
  );
}

/** `job run` follows this deployment, so an earlier one must not hide a failed placement. */
function checkDeploymentId({ state, job, plan, evaluation, evicted }: Outcome): void {
  const { deploymentId, failedTgAllocs, planAnnotations, id } = evaluation;
  const [newest] = state
    .rows(DEPLOYMENTS)
    .filter(({ jobId }) => jobId === job.id)
    .toSorted((a, b) => b.createIndex - a.createIndex);
  const isCurrent = !job.stop && newest?.jobModifyIndex === job.jobModifyIndex && newest.status !== 'successful';
  const followed = plan.deployment ?? (isCurrent || Object.keys(failedTgAllocs).length === 0 ? newest : undefined);
  const stored = state.get(EVALUATIONS, id);
  const isTrue =
    followed === undefined
      ? deploymentId === stored?.deploymentId || stored?.status === 'blocked'
      : deploymentId === followed.id;
  expectThat(isTrue, 'an evaluation names its deployment', job.id);
  expectThat(
    planAnnotations?.preemptedAllocs?.length === (evicted.size || undefined),
    'the counts of a plan are true',
    `${job.id} evicts ${evicted.size}`,
  );
}

function checkFollowUps({ state, region, job, plan, created, changed }: Outcome): void {
  const followUps = created.filter(({ status }) => status === 'pending');
  const stopped = Object.values(plan.nodeUpdate).flat();
  for (const { id, triggeredBy, waitUntilMs } of followUps) {
    const detail = `${triggeredBy} of ${job.id} in ${(waitUntilMs - region.nowMs) / SECOND} s`;
    const windowMs = triggeredBy === 'alloc-reschedule' ? 5 * SECOND : 0;
    const isTwin = (other: Evaluation): boolean =>
      other.id !== id && other.triggeredBy === triggeredBy && other.waitUntilMs === waitUntilMs;
    const users = changed.filter(([, now]) => now.followupEvalId === id);
    const isEndless = users.some(([, now]) => groupIn(job, now.taskGroup)?.disconnect?.replace === false);
    const isUsed =
      (users.length > 0 && !(isEndless && triggeredBy === 'max-disconnect-timeout')) ||
      stopped.some(({ followupEvalId }) => followupEvalId === id) ||
      (triggeredBy === 'max-disconnect-timeout' && job.taskGroups.some(({ disconnect }) => disconnect?.replace));
    const isRepeated = users.some(
      ([old, now]) =>
        old.clientStatus === now.clientStatus &&
        state.get(EVALUATIONS, old.followupEvalId)?.triggeredBy === triggeredBy,
    );
    expectThat(isUsed && !isRepeated && !followUps.some(isTwin), 'a follow-up is needed', detail);
    for (const { allocationId } of stopped.filter(({ followupEvalId }) => followupEvalId === id)) {
      const {
        disconnect,
        shutdownDelayMs,
        tasks = [],
      } = groupIn(job, state.get(ALLOCATIONS, allocationId)?.taskGroup ?? '') ?? {};
      const stopMs =
        (disconnect?.stopOnClientAfterMs || Infinity) +
        (shutdownDelayMs ?? 0) +
        Math.max(...tasks.map(({ killTimeoutMs }) => killTimeoutMs));
      expectThat(
        Math.abs(waitUntilMs - region.nowMs - stopMs) < 4 * SECOND,
        'a follow-up comes when it is due',
        detail,
      );
    }
    for (const [, now] of users) {
      const lostAfterMs = groupIn(job, now.taskGroup)?.disconnect?.lostAfterMs ?? 0;
      const dueMs = windowMs > 0 ? dueAtMs(job, now, region.nowMs) : unknownSinceMs(now) + lostAfterMs;
      expectThat(waitUntilMs <= dueMs && waitUntilMs >= dueMs - windowMs, 'a follow-up comes when it is due', detail);
    }
  }
}

/** `alloc status` of a failed allocation says that its replacement has found no node. */
function checkNoPlacement({ state, region, job, evaluation, changed, stops }: Outcome): void {
  const isNoted = ({ rescheduleTracker }: Allocation): boolean => rescheduleTracker?.lastReschedule === 'no placement';
  const wrong = changed.find(
    ([old, now]) =>
      !isNoted(old) && isNoted(now) && (old.clientStatus !== 'failed' || old.jobModifyIndex < job.createIndex),
  );
  const own = allocationsOf(state, job.id).filter((each) => holdsSlot(each) && !stops.has(each.id));
  const isPlain =
    !isOnEveryNode(job) &&
    job.taskGroups.length === 1 &&
    own.length === job.taskGroups[0]?.count &&
    evaluation.queuedAllocations['app'] === 1 &&
    own.every(
      (each) => each.jobModifyIndex === job.jobModifyIndex && each.clientStatus !== 'unknown' && !isCanary(each),
    ) &&
    deploymentOf(state, job)?.status !== 'running';
  const due = own.filter((each) => each.clientStatus === 'failed' && dueAtMs(job, each, region.nowMs) < region.nowMs);
  const isMissing =
    isPlain && due.length === 1 && stops.size === 0 && ![...due, ...changed.map(([, now]) => now)].some(isNoted);
  expectThat(wrong === undefined && !isMissing, 'a failed allocation shows that no node replaces it', job.id);
}

/** A system job fails, and waits, for exactly the nodes that suit it and are full. */
function checkFullNodes(outcome: Outcome, group: TaskGroup): void {
  const { state, job, evaluation, created, added, stops } = outcome;
  const own = allocationsOf(state, job.id, group.name);
  const isPlain = own.every(
    (each) => each.jobModifyIndex === job.jobModifyIndex && isLive(each) && !stops.has(each.id),
  );
  if (!isPlain || group.count !== 1 || deploymentOf(state, job)?.status === 'failed') return;
  const present = [...own, ...added.filter(({ taskGroup }) => taskGroup === group.name)];
  const candidates = state
    .rows(NODES)
    .filter((node) => isOpen(node) && isInPool(node, job) && isInDatacenters(node, job));
  const full = candidates.filter(
    (node) =>
      isAllowedOn(node, { job, group }) &&
      !leavesPortOpen(node, group) &&
      !present.some(({ nodeId }) => nodeId === node.id),
  );
  if (job.taskGroups.some(({ volumes }) => CSI_LABEL in volumes)) {
    const reachable = full.filter(
      (node) => !isOutOfReach(outcome, node, { job, group, name: `${job.id}.${group.name}[0]` }),
    );
    return expectThat(
      evaluation.queuedAllocations[group.name] === reachable.length,
      'a system job waits for its full nodes',
      `${job.id}.${group.name}`,
    );
  }
  const waiting = [...created.filter(({ failedTgAllocs }) => group.name in failedTgAllocs), evaluation].filter(
    ({ status }) => status === 'blocked',
  );
  const failure = evaluation.failedTgAllocs[group.name];
  const failures = full.length || Number(present.length === 0 && candidates.length > 0);
  const isTrue =
    evaluation.queuedAllocations[group.name] === full.length &&
    (failure?.coalescedFailures ?? -1) + 1 === failures &&
    full.every(({ id }) => waiting.filter(({ nodeId }) => nodeId === id).length === 1) &&
    waiting.every(
      (each) => full.some(({ id }) => id === each.nodeId) || (each === evaluation && job.taskGroups.length > 1),
    );
  expectThat(
    isTrue,
    'a system job waits for its full nodes',
    `${job.id}.${group.name} on ${full.map(({ id }) => id).join()}`,
  );
}
