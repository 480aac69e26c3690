// An evaluation has the cause that `eval list` shows, and ends as its result says.
import type { Allocation, Evaluation } from '@steppe/domain';
import { EVALUATIONS, type StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { isOnEveryNode } from '../job-file.js';
import { allocationsOf, groupIn, hasEnded, isActive, jobIn, label } from '../rows.js';
import { expectThat, PLAN_AGE_MS, type View } from './ledger.js';
import { isInDatacenters, isInPool, specOf } from './room.js';

export function checkTrigger(view: View, evaluation: Evaluation, before: StateSnapshot): void {
  const { state, region } = view;
  const { jobId, nodeId, triggeredBy, waitUntilMs, failedTgAllocs, previousEval } = evaluation;
  const own = allocationsOf(state, jobId);
  const has = (change: (old: Allocation, now: Allocation) => boolean): boolean =>
    own.some((now) => change(before.get(ALLOCATIONS, now.id) ?? now, now));
  const failsDeployment = ({ deploymentId, deploymentStatus, jobModifyIndex, nextAllocation }: Allocation): boolean =>
    [before, state].every((each) => {
      const job = jobIn(each, jobId);
      return (
        job?.stop === false &&
        job.jobModifyIndex === jobModifyIndex &&
        each.get(DEPLOYMENTS, deploymentId)?.status === 'running'
      );
    }) &&
    deploymentStatus?.healthy === false &&
    nextAllocation === '';
  const needsReplacement = (old: Allocation, now: Allocation): boolean => {
    const stopsItself = Boolean(specOf(view, now).group.disconnect?.stopOnClientAfterMs);
    if (old.clientStatus === 'lost' || old.desiredDescription.includes('is lost'))
      return (
        now.clientStatus !== old.clientStatus && hasEnded(now) && old.followupEvalId !== '' && old.nextAllocation === ''
      );
    const { unlimited, attempts = 0 } = groupIn(jobIn(state, jobId), now.taskGroup)?.reschedulePolicy ?? {};
    const mayRetry =
      now.jobType === 'system'
        ? !failsDeployment(now)
        : unlimited === true || attempts > 0 || now.desiredTransition?.forceReschedule === true;
    const isFailure =
      now.clientStatus === 'failed'
        ? mayRetry
        : stopsItself && (now.jobType === 'service' || now.clientStatus === 'lost');
    return !hasEnded(old) && hasEnded(now) && old.desiredStatus === 'run' && isFailure;
  };
  const isFollowUp = waitUntilMs > region.nowMs - PLAN_AGE_MS;
  const created = state
    .rows(EVALUATIONS)
    .filter((each) => each.jobId === jobId && each.triggeredBy === triggeredBy && each.createIndex === state.index);
  const concernsNode = (): boolean => {
    const [job, node] = [jobIn(state, jobId), state.get(NODES, nodeId) ?? before.get(NODES, nodeId)];
    const isSystem = job?.type === 'system' && node !== undefined && isInPool(node, job) && isInDatacenters(node, job);
    const isOver = ({ jobType, clientStatus, nextAllocation }: Allocation): boolean =>
      jobType === 'sysbatch' &&
      (['complete', 'failed'].includes(clientStatus) ||
        (clientStatus === 'lost' && (nextAllocation !== '' || node?.status !== 'ready')));
    return (
      isSystem || [...allocationsOf(before, jobId), ...own].some((each) => each.nodeId === nodeId && !isOver(each))
    );
  };
  const isNews = (old: Allocation, { deploymentStatus, desiredTransition }: Allocation): boolean =>
    old.desiredTransition?.reschedule !== desiredTransition?.reschedule ||
    (deploymentStatus?.healthy === true &&
      before
        .rows(EVALUATIONS)
        .every(
          (each) =>
            each.jobId !== jobId || each.status !== 'complete' || each.snapshotIndex < deploymentStatus.modifyIndex,
        ));
  const causes: Readonly<Record<string, () => boolean>> = {
    'alloc-failure': () => isFollowUp || has(needsReplacement),
    'alloc-reschedule': () => isFollowUp,
    'max-disconnect-timeout': () => isFollowUp,
    reconnect: () => has((old, now) => old.clientStatus === 'unknown' && now.clientStatus !== 'unknown'),
    preemption: () =>
      has((old, now) => old.desiredStatus !== 'evict' && now.desiredStatus === 'evict') &&
      created.length <=
        new Set(
          own
            .filter((each) => each.modifyIndex === state.index)
            .map((each) => state.get(ALLOCATIONS, each.preemptedByAllocation ?? '')?.evalId),
        ).size,
    'node-drain': () => {
      const marked = own.filter((now) => {
        const { desiredTransition, awaitsSuccessor } = before.get(ALLOCATIONS, now.id) ?? {};
        return desiredTransition?.migrate !== now.desiredTransition?.migrate || awaitsSuccessor !== now.awaitsSuccessor;
      });
      const nodes = new Set(marked.map((each) => each.nodeId));
      return nodes.has(nodeId) && (isOnEveryNode(evaluation) || created.length === 1);
    },
    'node-update': () =>
      (before.get(NODES, nodeId) !== state.get(NODES, nodeId) || region.nowMs - region.electedAtMs < PLAN_AGE_MS) &&
      concernsNode(),
    'deployment-watcher': () =>
      before
        .rows(DEPLOYMENTS)
        .some(
          (each) => each.jobId === jobId && isActive(each) && (each !== state.get(DEPLOYMENTS, each.id) || has(isNews)),
        ),
    'queued-allocs': () => Object.keys(failedTgAllocs).length > 0 && previousEval !== '',
  };
  expectThat(causes[triggeredBy]?.() ?? true, 'an evaluation has its cause', `${triggeredBy} of ${jobId}`);
}

export function checkOutcome({ state }: View, evaluation: Evaluation): void {
  const { status, jobId, blockedEval, failedTgAllocs, queuedAllocations, statusDescription } = evaluation;
  const failures = Object.entries(failedTgAllocs);
  const detail = `${jobId} is ${status}: ${statusDescription} ${JSON.stringify(queuedAllocations)}`;
  if (status === 'failed')
    return expectThat(statusDescription.includes('maximum attempts'), 'evaluations do not fail', detail);
  if (status !== 'complete' || isOnEveryNode(evaluation)) return;
  const isBlocked = state.get(EVALUATIONS, blockedEval) !== undefined;
  expectThat(isBlocked === failures.length > 0, 'what cannot be placed gets a blocked evaluation', detail);
  for (const [name, queued] of Object.entries(queuedAllocations)) {
    const { coalescedFailures = -1 } = failedTgAllocs[name] ?? {};
    expectThat(queued === coalescedFailures + 1, 'an evaluation counts what it has not placed', detail);
  }
}

/** Checks the links of a new allocation, which `alloc status` shows. */
export function checkLinks({ state }: View, placed: Allocation): void {
  const previous = state.get(ALLOCATIONS, placed.previousAllocation);
  expectThat(previous === undefined || previous.nextAllocation === placed.id, 'a replacement is linked', label(placed));
  const spared = (placed.preemptedAllocations ?? [])
    .flatMap((id) => state.get(ALLOCATIONS, id) ?? [])
    .find((each) => each.desiredStatus === 'run' && !hasEnded(each));
  expectThat(spared === undefined, 'an eviction stops its allocation', label(placed));
}

/** Checks that a change of an allocation, which somebody has to act on, comes with an evaluation. */
export function checkEvaluated({ state, ledger }: View, old: Allocation, now: Allocation): void {
  const isBack = old.clientStatus === 'unknown' && !['unknown', 'lost'].includes(now.clientStatus);
  const isDrained =
    !old.desiredTransition?.migrate && now.desiredTransition?.migrate === true && ledger.step?.do !== 'stop-allocation';
  // The replacement need not wait for the rest of `stop_on_client_after`.
  const hasStopped =
    old.clientStatus === 'lost' &&
    now.clientStatus === 'complete' &&
    old.followupEvalId !== '' &&
    now.nextAllocation === '';
  if (!isBack && !isDrained && !hasStopped) return;
  const isOwn = ({ jobId, createIndex, nodeId }: Evaluation): boolean =>
    jobId === now.jobId &&
    createIndex === state.index &&
    (!isDrained || !isOnEveryNode({ type: now.jobType }) || nodeId === now.nodeId);
  expectThat(
    jobIn(state, now.jobId) === undefined || state.rows(EVALUATIONS).some(isOwn),
    'a reconnect and a drain are evaluated',
    label(now),
  );
}
