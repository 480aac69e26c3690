// Garbage collection deletes only what has ended, after its threshold, and then does delete it.
import type { Allocation, Deployment, Job } from '@steppe/domain';
import { EVALUATIONS, JOBS, type Mutation, type StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, NODES, VOLUME_CLAIMS } from '@steppe/state/internal';
import { isBatch } from '../job-file.js';
import {
  allocationsOf,
  allocationsOn,
  deploymentOf,
  groupIn,
  hasEnded,
  isActive,
  isApp,
  isCanary,
  isLive,
  isParent,
  jobIn,
  jobsIn,
} from '../rows.js';
import { HOUR, MINUTE, SECOND } from '../time.js';
import { expectThat, hasJustChanged, PLAN_AGE_MS, type View } from './ledger.js';

interface Deleted {
  readonly jobId: string;
  readonly hasEnded: boolean;
  readonly endedAtMs: number;
  readonly thresholdMs: number;
}

const JOB_THRESHOLD_MS = 4 * HOUR;
const NODE_THRESHOLD_MS = 24 * HOUR;

const isOver = (job: Job | undefined): boolean =>
  job === undefined || job.stop || (isBatch(job) && job.status === 'dead');

function describe({ table, key }: Mutation, state: StateSnapshot): Deleted | undefined {
  const thresholdOf = (type: string, jobId: string): number =>
    isBatch({ type }) ? (isOver(jobIn(state, jobId)) ? JOB_THRESHOLD_MS : 24 * HOUR) : HOUR;
  const allocation = table === ALLOCATIONS.name && state.get(ALLOCATIONS, key);
  if (allocation) {
    const { jobId, jobType, modifyTimeMs, nextAllocation, taskStates } = allocation;
    // A successor changes the modify time, perhaps long after the end.
    const finishedAtMs = nextAllocation === '' ? 0 : (taskStates['main']?.finishedAtMs ?? 0);
    const endedAtMs = finishedAtMs > 0 ? Math.min(finishedAtMs, modifyTimeMs) : modifyTimeMs;
    return { jobId, hasEnded: hasEnded(allocation), endedAtMs, thresholdMs: thresholdOf(jobType, jobId) };
  }
  const evaluation = table === EVALUATIONS.name && state.get(EVALUATIONS, key);
  if (evaluation) {
    const { jobId, type, status, modifyTimeMs } = evaluation;
    const isOpen = status === 'pending' || status === 'blocked';
    return { jobId, hasEnded: !isOpen, endedAtMs: modifyTimeMs, thresholdMs: thresholdOf(type, jobId) };
  }
  const deployment = table === DEPLOYMENTS.name && state.get(DEPLOYMENTS, key);
  if (deployment) {
    const { jobId, modifyTimeMs } = deployment;
    const isUsed = allocationsOf(state, jobId).some((each) => each.deploymentId === key && isLive(each));
    return {
      jobId,
      hasEnded: !isActive(deployment) && !isUsed && !isDecisive(state, deployment),
      endedAtMs: modifyTimeMs,
      thresholdMs: HOUR,
    };
  }
  const job = table === JOBS.name && jobIn(state, key.slice(key.indexOf('/') + 1));
  if (job) return { jobId: job.id, hasEnded: isOver(job), endedAtMs: job.submitTimeMs, thresholdMs: JOB_THRESHOLD_MS };
  const node = table === NODES.name && state.get(NODES, key);
  if (!node) return undefined;
  const isGone = node.status === 'down' && !allocationsOn(state, key).some(isLive);
  return { jobId: '', hasEnded: isGone, endedAtMs: node.statusUpdatedAt * SECOND, thresholdMs: NODE_THRESHOLD_MS };
}

export function checkDeletion({ ledger, region }: View, mutation: Mutation, before: StateSnapshot): void {
  const deleted = describe(mutation, before);
  const { step } = ledger;
  if (deleted === undefined || (step?.do === 'purge' && step.job === deleted.jobId)) return;
  if (step?.do === 'purge-node' && mutation.key === step.node) return;
  const detail = `${mutation.table} ${mutation.key.slice(0, 12)} of ${deleted.jobId}`;
  expectThat(deleted.hasEnded, 'garbage collection keeps what has not ended', detail);
  expectThat(mutation.table !== JOBS.name || !ledger.tags.has(deleted.jobId), 'a tagged version is kept', detail);
  const allocation = mutation.table === ALLOCATIONS.name ? before.get(ALLOCATIONS, mutation.key) : undefined;
  if (allocation !== undefined) ledger.collected.set(allocation.id, { allocation, atMs: region.nowMs });
  const isNeeded = (state: StateSnapshot): boolean =>
    allocation !== undefined && decides({ ledger, region, state }, allocation, region.nowMs) === 'yes';
  expectThat(
    !isNeeded(before) || hasJustChanged({ ledger, region, state: before }, deleted.jobId),
    'garbage collection keeps what decides something',
    detail,
  );
  const isForced = region.nowMs - ledger.forcedGcAtMs < (region.failedWriteAtMs > 0 ? MINUTE : 2 * PLAN_AGE_MS);
  expectThat(
    isForced || region.nowMs - deleted.endedAtMs >= deleted.thresholdMs,
    'garbage collection keeps its thresholds',
    detail,
  );
}

/** Whether it is the newest deployment of the current version, or the newest successful one. */
function isDecisive(state: StateSnapshot, deployment: Deployment): boolean {
  const job = jobIn(state, deployment.jobId);
  const [successful] = state
    .rows(DEPLOYMENTS)
    .filter(({ jobId, status }) => jobId === deployment.jobId && status === 'successful')
    .toSorted((a, b) => b.createIndex - a.createIndex);
  return job?.stop === false && [deploymentOf(state, job)?.id, successful?.id].includes(deployment.id);
}

/** Whether an allocation that has ended still decides something, by its slot, its failure or its disk. */
function decides({ state, ledger }: View, allocation: Allocation, atMs: number): 'yes' | 'maybe' | 'no' {
  const job = jobIn(state, allocation.jobId);
  const group = groupIn(job, allocation.taskGroup);
  const { desiredStatus, nextAllocation, clientStatus, jobModifyIndex, desiredDescription, modifyTimeMs, name } =
    allocation;
  if (job?.stop !== false) return 'no';
  const isLast = nextAllocation === '';
  // A collection decides while the successors that it deletes still exist.
  const gone = ledger.collected.get(nextAllocation);
  const next = state.get(ALLOCATIONS, nextAllocation) ?? (gone && gone.atMs > atMs ? gone.allocation : undefined);
  if (group?.ephemeralDisk?.sticky) {
    if (next !== undefined && isLive(next) && Object.keys(next.taskStates).length === 0) return 'yes';
    const isAwaited = isLast
      ? atMs - modifyTimeMs < HOUR
      : next !== undefined && (!next.taskStates['main']?.startedAtMs || next.desiredDescription.includes('reconnect'));
    const isEvicted = isLast && desiredStatus === 'evict' && job.type === 'system';
    if (isAwaited) return isEvicted ? 'yes' : 'maybe';
  }
  if (isBatch(job))
    return jobModifyIndex === job.jobModifyIndex && (isLast || desiredStatus === 'run')
      ? job.status === 'dead' || hasGone(allocation)
        ? 'maybe'
        : 'yes'
      : 'no';
  if (job.type === 'system') {
    if (clientStatus !== 'failed' || !isLast) return 'no';
    return atMs - modifyTimeMs < HOUR
      ? 'yes'
      : allocation.deploymentId !== '' &&
          jobModifyIndex === job.jobModifyIndex &&
          allocation.deploymentStatus?.healthy !== true
        ? 'maybe'
        : 'no';
  }
  if (!group?.count) return 'no';
  if (clientStatus === 'failed' && desiredStatus === 'run') return 'yes';
  const own = allocationsOf(state, job.id, group.name).filter((each) => !isCanary(each));
  const isShort =
    own.filter((each) => isLive(each) && each.clientStatus !== 'unknown' && !each.awaitsSuccessor).length < group.count;
  const isDisplaced =
    hasGone(allocation) || desiredStatus === 'run' || /is lost|being migrated/.test(desiredDescription);
  if (!isShort || !isDisplaced || isCanary(allocation) || (!isLast && allocation.allocStates.length === 0)) return 'no';
  return isLast && own.every((each) => each === allocation || each.name !== name || each.nextAllocation !== '')
    ? 'yes'
    : 'maybe';
}

const hasGone = ({ desiredStatus, clientStatus }: Allocation): boolean =>
  desiredStatus === 'evict' || clientStatus === 'lost';

export function checkForcedCollection(view: View): void {
  const { ledger, region } = view;
  if (ledger.isGcUndisturbed && region.failedWriteAtMs < ledger.forcedGcAtMs)
    checkCollected(view, ledger.forcedGcAtMs - MINUTE);
}

/** Checks that a collection has deleted what had ended before a time. */
export function checkCollected(view: View, cutoffMs: number): void {
  const { state, ledger } = view;
  const expectKept = (isNeeded: boolean, what: string): void =>
    expectThat(isNeeded, 'garbage collection deletes what has ended', what);
  const isNew = ({ modifyTimeMs }: { readonly modifyTimeMs: number }): boolean => modifyTimeMs >= cutoffMs;
  for (const { id, status, statusUpdatedAt } of state.rows(NODES))
    expectKept(
      status !== 'down' ||
        (statusUpdatedAt + 1) * SECOND > cutoffMs ||
        allocationsOn(state, id).some((each) => isLive(each) || isNew(each)),
      id,
    );
  for (const deployment of state.rows(DEPLOYMENTS)) {
    const members = allocationsOf(state, deployment.jobId).filter(({ deploymentId }) => deploymentId === deployment.id);
    const isUsed = isActive(deployment) || isNew(deployment) || members.some((each) => isLive(each) || isNew(each));
    const hasChanged =
      state.rows(DEPLOYMENTS).some(isNew) || jobsIn(state).some(({ submitTimeMs }) => submitTimeMs >= cutoffMs);
    expectKept(isUsed || hasChanged || isDecisive(state, deployment), `a deployment of ${deployment.jobId}`);
  }
  for (const evaluation of state.rows(EVALUATIONS)) {
    const { id, jobId, status, triggeredBy } = evaluation;
    const own = allocationsOf(state, jobId);
    const isUsed = own.some(
      (each) => isNew(each) || (each.evalId === id && (!hasEnded(each) || decides(view, each, cutoffMs) !== 'no')),
    );
    const hasChanged = (jobIn(state, jobId)?.submitTimeMs ?? 0) >= cutoffMs;
    expectKept(
      isUsed || hasChanged || isNew(evaluation) || status === 'pending' || status === 'blocked',
      `${triggeredBy} of ${jobId}`,
    );
  }
  for (const job of jobsIn(state)) {
    const hasClaims = job.parentId === '' && [...state.rows(VOLUME_CLAIMS)].some(({ jobId }) => jobId === job.id);
    if (!isOver(job) || hasClaims || ledger.tags.has(job.id) || isParent(job) || isApp(job)) continue;
    const own = allocationsOf(state, job.id);
    const evaluations = state.rows(EVALUATIONS).filter(({ jobId }) => jobId === job.id);
    const isBusy = !own.every(hasEnded) || evaluations.some(({ status }) => status === 'pending');
    expectKept(job.submitTimeMs >= cutoffMs || [...own, ...evaluations].some(isNew) || isBusy, job.id);
  }
}
