// Nothing waits without a reason. These promises hold whenever the servers have written nothing for some seconds.
import type { Allocation, Deployment, Node } from '@steppe/domain';
import { RESTART_NOTICE } from '@steppe/domain/internal';
import { EVALUATIONS } from '@steppe/state';
import { DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { dueLaunchMs, isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  allocationsOn,
  awaitsPromotion,
  deploymentOf,
  groupIn,
  hasEnded,
  holdsSlot,
  isActive,
  isCanary,
  isHealthy,
  isLive,
  isOutgoing,
  isParent,
  isRunning,
  jobIn,
  jobsIn,
  label,
  unknownSinceMs,
  waitsForCanaries,
} from '../rows.js';
import { MINUTE, SECOND } from '../time.js';
import { checkDetaching } from './csi-volumes.js';
import { hasSecondChance, isPromotable, lateGroups } from './deployments.js';
import { checkDrainGoesOn } from './drains.js';
import { expectThat, LULL_MS, versionKey, type View } from './ledger.js';
import { checkLogged } from './logs.js';
import { checkKeptOut, windowEndMs } from './nodes.js';
import { nodesToClear } from './preemption.js';
import { checkPolicies, checkSummary } from './reports.js';
import { dueAtMs } from './rescheduling.js';
import { checkSlotsFreed } from './restarts.js';
import { hasStickyVolume, nodesWithRoom, specOf, type Spec } from './room.js';
import { checkWaits } from './successors.js';

export function checkPromptness(view: View): void {
  const { state, region } = view;
  // A new leader gives nodes time to report.
  if (region.leader === undefined || region.nowMs - region.electedAtMs < 2 * MINUTE) return;
  // What has failed is repeated after a delay.
  if (region.nowMs - region.failedWriteAtMs < 30 * SECOND || region.nowMs - region.resumedAtMs < LULL_MS) return;
  const pastMs = region.nowMs - LULL_MS;
  for (const { status, waitUntilMs, waitMs, createTimeMs, triggeredBy, jobId } of state.rows(EVALUATIONS)) {
    const isDue = status === 'pending' && Math.max(waitUntilMs, createTimeMs + waitMs) < pastMs;
    expectThat(!isDue, 'an evaluation runs when it is due', `${triggeredBy} of ${jobId}`);
  }
  for (const check of [checkDetaching, checkLogged, checkKeptOut]) check(view);
  checkSlotsFreed(view);
  for (const node of state.rows(NODES)) checkNode(view, node, pastMs);
  for (const deployment of state.rows(DEPLOYMENTS)) if (isActive(deployment)) checkDeployment(view, deployment, pastMs);
  for (const job of jobsIn(state)) {
    const waits =
      job.stop && state.rows(EVALUATIONS).some(({ jobId, status }) => jobId === job.id && status === 'blocked');
    expectThat(!waits, 'nothing stays blocked for a stopped job', job.id);
    const isDue = !job.stop && job.periodic?.prohibitOverlap === false && job.submitTimeMs < dueLaunchMs(pastMs);
    const isLaunched = (view.ledger.launchedAtMs.get(job.id) ?? 0) >= dueLaunchMs(pastMs);
    expectThat(!isDue || isLaunched, 'periodic jobs are launched on schedule', job.id);
    checkPolicies(view, job);
    if (job.stop || isParent(job)) continue;
    checkSummary(view, job);
    for (const group of job.taskGroups) checkGroup(view, { job, group }, pastMs);
  }
}

function checkNode(view: View, node: Node, pastMs: number): void {
  const { state, region } = view;
  const { isConnected = false, connectionChangedAtMs = 0 } = region.nodes.get(node.id) ?? {};
  // A node whose last call has failed in the storage gets the time to repeat it.
  const graceMs = MINUTE + (region.failedWriteAtMs > connectionChangedAtMs - MINUTE ? 40 * SECOND : 0);
  const isSilent = !isConnected && connectionChangedAtMs < pastMs - graceMs && region.electedAtMs < pastMs - 7 * MINUTE;
  expectThat(!isSilent || node.status !== 'ready', 'a silent node is noticed', node.id);
  const isOverdue = isSilent && connectionChangedAtMs < pastMs - graceMs - 5 * MINUTE;
  expectThat(!isOverdue || !node.statusDescription.includes(RESTART_NOTICE), 'the wait for a restart ends', node.id);
  const present = allocationsOn(state, node.id).filter((each) => !hasEnded(each));
  // The leader polls for this, which an idle simulation does only twice an hour.
  const mayReturn = present.some((each) => isLive(each) && windowEndMs(view, each) > pastMs - 35 * MINUTE);
  expectThat(
    node.status !== 'disconnected' ||
      mayReturn ||
      region.time.idleMs < 2 * MINUTE ||
      region.electedAtMs > pastMs - 7 * MINUTE,
    'a node is down once its disconnect windows have ended',
    node.id,
  );
  const stopping = present.find((each) => !isLive(each));
  expectThat(
    node.status !== 'down' || stopping === undefined,
    'an allocation of an absent node is unknown or lost',
    stopping ? label(stopping) : '',
  );
  for (const each of present.filter(isLive)) {
    const job = jobIn(state, each.jobId);
    const group = groupIn(job, each.taskGroup);
    const isKept = group !== undefined || waitsForCanaries(specOf(view, each).group, job && deploymentOf(state, job));
    expectThat(job?.stop === false && isKept, 'a stopped job does not run', label(each));
    const isUnknown = each.clientStatus === 'unknown';
    const { lostAfterMs = 0, replace } = group?.disconnect ?? {};
    const isAway = node.status === 'down' || node.status === 'disconnected';
    // A window that is open keeps the length that it had.
    const hasChanged = (job?.submitTimeMs ?? 0) > unknownSinceMs(each);
    const mayWait = isUnknown && (hasChanged || replace === false || unknownSinceMs(each) + lostAfterMs > pastMs);
    expectThat(!isAway || mayWait, 'an allocation of an absent node is unknown or lost', label(each));
    expectThat(isAway || isUnknown || !each.desiredTransition?.migrate, 'a marked allocation moves', label(each));
    const isSettled =
      node.status === 'ready' && each.clientStatus === 'running' && !isOnEveryNode({ type: each.jobType });
    expectThat(!isSettled || each.followupEvalId === '', 'a running allocation has no follow-up', label(each));
  }
  for (const each of present) if (node.status === 'ready' && isRunning(each)) checkFailedTwin(view, each);
  checkWaits(view, node);
  if (node.drain !== undefined) checkDrainGoesOn(view, node, pastMs);
}

/** Once a service's allocation has reconnected, it and its replacement do not both keep the slot, even if one has failed. */
function checkFailedTwin({ state }: View, running: Allocation): void {
  if (running.jobType !== 'service' || isCanary(running) || jobIn(state, running.jobId)?.version !== 0) return;
  const twin = allocationsOf(state, running.jobId).find(
    (each) =>
      each.clientStatus === 'failed' &&
      each.desiredStatus === 'run' &&
      each.name === running.name &&
      [running.nextAllocation, running.previousAllocation].includes(each.id) &&
      state
        .rows(EVALUATIONS)
        .some(
          ({ jobId, status, snapshotIndex }) =>
            jobId === each.jobId &&
            status === 'complete' &&
            snapshotIndex >= Math.max(each.modifyIndex, running.modifyIndex),
        ),
  );
  expectThat(twin === undefined, 'no name is held twice', `${label(running)} and ${twin && label(twin)}`);
}

function checkDeployment(view: View, deployment: Deployment, pastMs: number): void {
  const { state } = view;
  const { id, jobId, status, taskGroups } = deployment;
  const job = jobIn(state, jobId);
  expectThat(
    job?.stop === false && job.jobModifyIndex === deployment.jobModifyIndex,
    'an outdated deployment is cancelled',
    jobId,
  );
  if (job === undefined || status === 'paused') return;
  expectThat(lateGroups(view, deployment, pastMs).length === 0, 'a deployment keeps its progress deadline', jobId);
  const members = allocationsOf(state, jobId).filter(
    (each) => each.deploymentId === id && each.desiredStatus === 'run',
  );
  const hopeless = members.find((each) => {
    const { reschedulePolicy } = specOf(view, each).group;
    return each.deploymentStatus?.healthy === false && !hasSecondChance(view, each) && !reschedulePolicy?.attempts;
  });
  expectThat(hopeless === undefined, 'an unhealthy allocation that is not replaced fails its deployment', jobId);
  const isDone = job.taskGroups.every(({ name, count = 1 }) => {
    const own = allocationsOf(state, jobId, name).filter(holdsSlot);
    const isProven = (each: Allocation): boolean => isHealthy(each) && !isCanary(each) && each.deploymentId === id;
    return !isOnEveryNode(job) && own.length === count && own.every(isProven);
  });
  expectThat(!isDone, 'a finished deployment succeeds', jobId);
  const promotesItself = Object.values(taskGroups).every(
    ({ desiredCanaries, autoPromote }) => desiredCanaries === 0 || autoPromote,
  );
  expectThat(!promotesItself || !isPromotable(state, deployment), 'healthy canaries are promoted automatically', jobId);
  for (const group of job.taskGroups) {
    if (!(group.name in taskGroups) || awaitsPromotion(state, job, group.name) || hasVolumes({ job, group })) continue;
    const own = allocationsOf(state, jobId, group.name).filter((each) => holdsSlot(each) && !isOutgoing(state, each));
    const unproven = own.filter((each) => each.deploymentId === id && each.deploymentStatus?.healthy !== true);
    if (!own.every(isRunning) || unproven.some((each) => each.deploymentStatus?.healthy === false)) continue;
    if (unproven.length >= (group.update?.maxParallel ?? 0) || own.length < (group.count ?? 1)) continue;
    // Replacements of the old version may have taken the free slots, and the next verdict on the new one resumes the update.
    if (unproven.length > 0 && (taskGroups[group.name]?.unhealthyAllocs ?? 0) > 0) continue;
    const outdated = own.filter((each) => each.jobModifyIndex !== job.jobModifyIndex);
    const fits = (old: Allocation): boolean =>
      nodesWithRoom(view, { job, group }, old).some((node) => !isOnEveryNode(job) || node.id === old.nodeId);
    expectThat(
      outdated.length === 0 || !(isOnEveryNode(job) ? outdated.every(fits) : outdated.some(fits)),
      'an update keeps its pace',
      `${jobId}.${group.name}`,
    );
  }
}

/** Whether room depends on the name of the allocation, or on plugins. The promises at rest judge these groups. */
const hasVolumes = ({ group }: Spec): boolean => hasStickyVolume(group) || CSI_LABEL in group.volumes;

function checkGroup(view: View, spec: Spec, pastMs: number): void {
  const { state, ledger, region } = view;
  const { job, group } = spec;
  const deployment = deploymentOf(state, job);
  const isHalted =
    deployment?.status === 'paused' || deployment?.status === 'failed' || ledger.rejectedAtMs.has(versionKey(job));
  // A missed deadline alone says nothing about the only version of a service.
  const hasOnlyTimedOut =
    job.type === 'service' &&
    job.version === 0 &&
    deployment?.statusDescription.includes('deadline') === true &&
    deployment.taskGroups[group.name]?.unhealthyAllocs === 0;
  if (
    job.type === 'sysbatch' ||
    hasVolumes(spec) ||
    (isHalted && !hasOnlyTimedOut) ||
    awaitsPromotion(state, job, group.name)
  )
    return;
  const own = allocationsOf(state, job.id, group.name).filter((each) => !isCanary(each) || isOnEveryNode(job));
  // While a new version fails, replacements keep their old one, which may need other room.
  const isFailing = deployment?.status === 'running' && (deployment.taskGroups[group.name]?.unhealthyAllocs ?? 0) > 0;
  if (isFailing && !isOnEveryNode(job) && own.some((each) => each.jobModifyIndex !== job.jobModifyIndex)) return;
  const isRequested = ({ clientStatus, desiredTransition, modifyIndex, nodeId }: Allocation): boolean =>
    clientStatus === 'failed' &&
    (desiredTransition?.forceReschedule === true ||
      (job.type === 'system' &&
        state
          .rows(EVALUATIONS)
          .some(
            (each) =>
              each.jobId === job.id &&
              ledger.requested.has(each.id) &&
              each.status === 'complete' &&
              Object.keys(each.failedTgAllocs).length === 0 &&
              each.createIndex > Math.max(modifyIndex, state.get(NODES, nodeId)?.modifyIndex ?? 0),
          )));
  const isOverdue = (each: Allocation): boolean =>
    (each.clientStatus === 'failed' ||
      (each.clientStatus === 'unknown' &&
        !isOnEveryNode(job) &&
        group.disconnect?.replace !== false &&
        state.get(NODES, each.nodeId)?.status === 'disconnected')) &&
    each.jobModifyIndex === job.jobModifyIndex &&
    !(job.type === 'system' && each.deploymentId !== '' && each.deploymentStatus?.healthy !== true) &&
    (dueAtMs(job, each, region.nowMs) < pastMs || isRequested(each));
  const isReserved = (each: Allocation): boolean =>
    // An original that was kept after a reconnect still names its stopped replacement, but holds the slot.
    (job.type === 'batch' &&
      each.desiredDescription.includes('tainted') &&
      (each.nextAllocation === '' || each.jobModifyIndex === job.jobModifyIndex)) ||
    (each.nextAllocation === '' &&
      each.clientStatus === 'lost' &&
      (group.disconnect?.stopOnClientAfterMs ?? 0) > 0 &&
      each.modifyTimeMs > pastMs - 3 * MINUTE);
  const holders = own.filter(
    (each) =>
      (holdsSlot(each) &&
        !isOverdue(each) &&
        !(hasEnded(each) && job.type === 'batch' && each.jobModifyIndex !== job.jobModifyIndex)) ||
      isReserved(each),
  );
  const lacksOn = (node: Node): boolean =>
    holders.filter(({ nodeId }) => !isOnEveryNode(job) || nodeId === node.id).length < (group.count ?? 1);
  const free = nodesWithRoom(view, spec).find(lacksOn);
  expectThat(free === undefined, 'room is used at once', `${job.id}.${group.name} fits on ${free?.id}`);
  const full = nodesToClear(view, spec).find(lacksOn);
  expectThat(
    full === undefined,
    'a higher priority gets its room',
    `${job.id}.${group.name} could evict on ${full?.id}`,
  );
}
