// Keeps the ledger, and checks the promises that hold after every commit.
import type { Allocation, Deployment, Evaluation, Job, Node } from '@steppe/domain';
import { EVALUATIONS, JOBS, type Commit, type StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, CSI_ATTACHMENTS, DEPLOYMENTS, NODES, RESTART_SLOTS } from '@steppe/state/internal';
import { dueLaunchMs, isBatch } from '../job-file.js';
import {
  allocationsOf,
  groupIn,
  isCanary,
  isHealthy,
  isLive,
  isParent,
  isRunning,
  jobIn,
  jobsIn,
  label,
} from '../rows.js';
import { MINUTE, SECOND } from '../time.js';
import { checkDeletion } from './collection.js';
import { checkAttachment } from './csi-volumes.js';
import { checkDeploymentWrite, recordMember } from './deployments.js';
import { checkDisruption, checkPromotion } from './disruptions.js';
import { checkEvaluated, checkLinks, checkOutcome, checkTrigger } from './evaluations.js';
import { groupKey, PLAN_AGE_MS, versionKey, Violation, workKey, type View } from './ledger.js';
import { LAUNCHED } from './logs.js';
import { checkMark, checkNodeChange } from './nodes.js';
import { checkPlacement } from './placements.js';
import { checkSlot } from './restarts.js';
import { isOpen, specOf } from './room.js';
import { checkStatus } from './statuses.js';
import { checkAwaiting } from './successors.js';
import { checkUnblocked, recordRoom } from './waiting.js';

export function checkCommit(view: View, { mutations }: Commit, before: StateSnapshot): void {
  const { state, ledger } = view;
  const keysOf = ({ name }: { readonly name: string }): readonly string[] =>
    mutations.filter(({ table }) => table === name).map(({ key }) => key);
  for (const mutation of mutations) if (mutation.op === 'delete') checkDeletion(view, mutation, before);
  for (const mutation of mutations) {
    recordRoom(view, mutation, before);
    if (mutation.op === 'put' && mutation.table === ALLOCATIONS.name) ledger.isGcUndisturbed = false;
    const isNew = mutation.op === 'put' && mutation.createIndex === 0;
    if (isNew && [CSI_ATTACHMENTS.name, RESTART_SLOTS.name].includes(mutation.table))
      ledger.createdAtMs.set(mutation.key, view.region.nowMs);
  }
  for (const id of keysOf(NODES)) nodeChanged(view, id, before.get(NODES, id));
  if (ledger.step?.do === 'purge-node') ledger.eligibility.delete(ledger.step.node);
  for (const id of keysOf(JOBS).map((key) => key.slice(key.indexOf('/') + 1))) {
    const [old, job] = [jobIn(before, id), jobIn(state, id)];
    if (job !== undefined && job.jobModifyIndex !== old?.jobModifyIndex) jobSubmitted(view, job, old);
    else if (job === undefined && old !== undefined) jobDeleted(view, old, before);
  }
  for (const evaluation of keysOf(EVALUATIONS).flatMap((id) => state.get(EVALUATIONS, id) ?? [])) {
    if (before.get(EVALUATIONS, evaluation.id) === undefined) evaluationCreated(view, evaluation, before);
    else checkOutcome(view, evaluation);
    if (evaluation.status !== before.get(EVALUATIONS, evaluation.id)?.status) checkUnblocked(view, evaluation);
  }
  const written = keysOf(ALLOCATIONS).flatMap((id) => state.get(ALLOCATIONS, id) ?? []);
  for (const allocation of written) {
    const old = before.get(ALLOCATIONS, allocation.id);
    if (old !== undefined) checkStatus(view, before, allocation);
    if (old !== undefined) allocationChanged(view, old, allocation);
    if (allocation.desiredTransition?.migrate && !old?.desiredTransition?.migrate) checkMark(view, allocation, before);
    if (allocation.awaitsSuccessor && !old?.awaitsSuccessor) checkAwaiting(view, allocation, before);
    recordMember(view, allocation);
    ledger.placed.add(versionKey(allocation));
  }
  for (const allocation of written) {
    if (allocation.createIndex !== state.index) continue;
    checkPlacement(view, allocation, before);
    checkLinks(view, allocation);
    recordCount(view, allocation);
  }
  for (const id of keysOf(DEPLOYMENTS)) {
    const [old, deployment] = [before.get(DEPLOYMENTS, id), state.get(DEPLOYMENTS, id)];
    if (deployment !== undefined) checkDeploymentWrite(view, old, deployment, before);
    if (old === undefined || deployment === undefined) continue;
    checkPromotion([before, state], old, deployment);
    if (old.status !== deployment.status) deploymentChanged(view, deployment);
  }
  for (const key of keysOf(CSI_ATTACHMENTS)) checkAttachment(view, key, before);
  for (const id of keysOf(RESTART_SLOTS)) checkSlot(view, id, before);
}

const settingsOf = (node: Node | undefined): string =>
  JSON.stringify([
    node?.computedClass,
    node?.resources,
    node?.reserved,
    node?.csiNodePlugins,
    node?.maxAllocs,
    node?.drivers,
  ]);

function nodeChanged(view: View, id: string, old: Node | undefined): void {
  const { state, ledger, region } = view;
  const node = state.get(NODES, id);
  if (old !== undefined && settingsOf(old) !== settingsOf(node)) ledger.changedAtMs.set(id, region.nowMs);
  if (node === undefined) return;
  if (old !== undefined) checkNodeChange(view, old, node);
  if (isOpen(node) && (old === undefined || !isOpen(old))) ledger.openedAtMs.set(id, region.nowMs);
  if (old === undefined && ledger.eligibility.get(id) === 'ineligible' && node.schedulingEligibility === 'eligible') {
    throw new Violation('garbage collection leaves a node ineligible', id);
  }
  ledger.eligibility.set(id, node.schedulingEligibility);
}

function evaluationCreated(view: View, evaluation: Evaluation, before: StateSnapshot): void {
  const { ledger } = view;
  const { id, type, triggeredBy, jobId } = evaluation;
  checkTrigger(view, evaluation, before);
  if (triggeredBy === 'job-register') ledger.requested.add(id);
  if (type !== 'sysbatch' || triggeredBy !== 'node-update') return;
  const job = jobIn(before, jobId);
  const hasFinished = allocationsOf(before, jobId).every((each) => ledger.finished.has(workKey(each)));
  if (job?.status === 'dead' && hasFinished) ledger.unasked.add(id);
}

function jobSubmitted({ ledger, region, state }: View, job: Job, old: Job | undefined): void {
  ledger.versions.set(versionKey(job), job);
  ledger.changedAtMs.set(job.id, region.nowMs);
  ledger.launchedAtMs.set(job.parentId || job.id, region.nowMs);
  forget(ledger.disks, job);
  for (const group of old?.taskGroups ?? []) {
    const count = job.stop ? 0 : (groupIn(job, group.name)?.count ?? 0);
    ledger.established.set(groupKey(job, group), Math.min(count, ledger.established.get(groupKey(job, group)) ?? 0));
  }
  const parent = old === undefined && ledger.step?.do !== 'launch' ? jobIn(state, job.parentId) : undefined;
  if (parent === undefined) return;
  ledger.unlogged.set(`${LAUNCHED} ${job.id}`, region.nowMs);
  if (parent.stop && parent.jobModifyIndex < state.index) throw new Violation('a stopped job does not run', job.id);
  const isCatchingUp = region.nowMs - region.electedAtMs < PLAN_AGE_MS;
  if (!isCatchingUp && !job.id.endsWith(`-${Math.floor(dueLaunchMs(region.nowMs) / SECOND)}`))
    throw new Violation('periodic jobs are launched on schedule', job.id);
  const overlaps = jobsIn(state).some(
    ({ id, parentId }) => parentId === parent.id && allocationsOf(state, id).some(isLive),
  );
  if (parent.periodic?.prohibitOverlap === true && overlaps) throw new Violation('launches do not overlap', job.id);
}

function jobDeleted({ ledger, region }: View, job: Job, before: StateSnapshot): void {
  ledger.changedAtMs.set(job.id, region.nowMs);
  forget(ledger.established, job);
  forget(ledger.disks, job);
  ledger.tags.delete(job.id);
  if (ledger.step?.do === 'purge' && ledger.step.job === job.id) return forget(ledger.volumes, job);
  const isOver = job.stop || (isBatch(job) && !isParent(job) && !allocationsOf(before, job.id).some(isLive));
  if (!isOver) throw new Violation('garbage collection keeps a job that is wanted', job.id);
}

function forget(byName: Map<string, unknown>, job: Job): void {
  for (const name of byName.keys()) if (name.startsWith(`${job.id}.`)) byName.delete(name);
}

function allocationChanged(view: View, old: Allocation, allocation: Allocation): void {
  const { ledger, region, state } = view;
  const { job, group } = specOf(view, allocation);
  if (allocation.deploymentStatus?.healthy === true) ledger.wasHealthy.add(allocation.id);
  checkDisruption(view, old, allocation);
  checkEvaluated(view, old, allocation);
  const { isFinished } = region.nodes.get(allocation.nodeId)?.tasks.get(allocation.id) ?? {};
  const isDrained = allocation.desiredDescription.includes('tainted') && allocation.nextAllocation === '';
  if (isFinished && isDrained && allocation.clientStatus === 'complete') recordSuccess(view, allocation);
  if (old.clientStatus === 'failed' && old.desiredStatus !== allocation.desiredStatus)
    ledger.stoppedAtMs.set(allocation.id, region.nowMs);
  if (!isLive(old) || isLive(allocation)) return;
  if (allocation.clientStatus !== 'failed') ledger.stoppedAtMs.set(allocation.id, region.nowMs);
  if (isBatch(job) && allocation.desiredStatus === 'run' && allocation.clientStatus === 'complete') {
    if (isFinished !== true) throw new Violation('interrupted work does not count as finished', label(allocation));
    if (allocation.nextAllocation === '') recordSuccess(view, allocation);
  }
  const isCurrent = jobIn(state, job.id)?.jobModifyIndex === job.jobModifyIndex;
  const isNeeded = isCurrent && !isCanary(allocation) && !allocation.desiredDescription.includes('not needed');
  if (job.type === 'service' && group.ephemeralDisk?.sticky && isNeeded && allocation.nextAllocation === '') {
    ledger.disks.set(allocation.name, allocation.id);
  }
}

function recordSuccess({ ledger, state }: View, allocation: Allocation): void {
  if (!ledger.finished.has(workKey(allocation))) ledger.finished.set(workKey(allocation), state.index);
}

function recordCount({ state, ledger }: View, { jobId, taskGroup }: Allocation): void {
  const job = jobIn(state, jobId);
  const group = groupIn(job, taskGroup);
  if (job === undefined || group === undefined) return;
  const names = new Set(
    allocationsOf(state, jobId, taskGroup)
      .filter((each) => isLive(each) && !isCanary(each))
      .map(({ name }) => name),
  );
  const key = groupKey(job, group);
  ledger.established.set(key, Math.max(ledger.established.get(key) ?? 0, Math.min(names.size, group.count ?? 1)));
}

function deploymentChanged(view: View, deployment: Deployment): void {
  const { ledger, region, state } = view;
  const key = versionKey(deployment);
  if (deployment.status === 'successful') for (const versions of [ledger.deployed, ledger.stable]) versions.add(key);
  if (deployment.status !== 'failed') return;
  if (deployment.statusDescription.includes('deadline')) checkMissedDeadline(view, deployment);
  if (!ledger.deployed.has(key)) ledger.rejectedAtMs.set(key, region.nowMs);
  else if (
    allocationsOf(state, deployment.jobId).every(
      (each) => versionKey(each) === key && each.deploymentId !== deployment.id,
    )
  ) {
    throw new Violation('an unchanged job does not fail to deploy', key);
  }
}

/** A failed deployment excuses much, so it must have a cause outside the servers. */
function checkMissedDeadline({ state, region }: View, deployment: Deployment): void {
  if (region.nowMs - region.electedAtMs < PLAN_AGE_MS)
    throw new Violation('a new leader fails no deployment', versionKey(deployment));
  const isWaiting = state
    .rows(EVALUATIONS)
    .some(({ jobId, status }) => jobId === deployment.jobId && status === 'blocked');
  const isTroubled = allocationsOf(state, deployment.jobId).some(
    (each) =>
      region.nowMs - each.modifyTimeMs < 2 * MINUTE ||
      (each.deploymentId === deployment.id &&
        each.desiredStatus === 'run' &&
        (each.nextAllocation === '' || isRunning(each)) &&
        !isHealthy(each)) ||
      (isLive(each) && each.clientStatus === 'unknown' && each.nextAllocation === ''),
  );
  if (!isWaiting && !isTroubled) throw new Violation('a deployment of a good version goes on', versionKey(deployment));
}
