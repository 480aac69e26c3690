// A new allocation has the right name, version and deployment.
import type { Allocation, Deployment, Job } from '@steppe/domain';
import { ALLOCATIONS, DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  awaitedBy,
  deploymentOf,
  groupIn,
  holdsSlot,
  indexOf,
  isActive,
  isCanary,
  isHealthy,
  isLive,
  isRunning,
  jobIn,
  label,
  versionOf,
  waitsForCanaries,
} from '../rows.js';
import { expectThat, versionKey } from './ledger.js';
import type { Decision } from './plans.js';
import { hasStickyVolume, isOpen, nodesWithRoom, specOf } from './room.js';

export function checkVersion(decision: Decision, placed: Allocation): void {
  const { state, plan, ledger } = decision;
  const job = jobIn(state, placed.jobId) as Job;
  const { update } = groupIn(job, placed.taskGroup) ?? {};
  const deployment = plan.deployment ?? deploymentOf(state, job);
  const progress = deployment?.taskGroups[placed.taskGroup];
  const isRolling = (update?.maxParallel ?? 0) > 0;
  const isCanarying = progress !== undefined && progress.desiredCanaries > 0 && !progress.promoted;
  const isHalted = isRolling && (deployment?.status === 'paused' || deployment?.status === 'failed');
  const previous = state.get(ALLOCATIONS, placed.previousAllocation);
  const beside = awaitedBy(state, placed);
  if (beside !== undefined) {
    const updated = plan.nodeAllocation[beside.nodeId]?.find(({ id }) => id === beside.id) ?? beside;
    return expectThat(placed.jobModifyIndex === updated.jobModifyIndex, 'a successor keeps its version', label(placed));
  }
  if (isRolling && deployment !== undefined) checkHeld(decision, placed, deployment);
  if (placed.jobModifyIndex !== job.jobModifyIndex) {
    const waits = waitsForCanaries(groupIn(job, placed.taskGroup), deployment);
    const isHeld = waits || isHalted || isCanarying || (progress?.unhealthyAllocs ?? 0) > 0;
    const isSame = isOnEveryNode(job) || previous?.jobModifyIndex === placed.jobModifyIndex;
    return expectThat(isHeld && isSame, 'an old version is placed only while its update is held', label(placed));
  }
  const isGivenUp = (each: Allocation): boolean =>
    each.name === placed.name &&
    each.jobModifyIndex === job.jobModifyIndex &&
    each.allocStates.length === 0 &&
    each.nextAllocation === '' &&
    (decision.stops.get(each.id) ?? each.desiredDescription).includes('tainted');
  const isRepeated = job.type === 'batch' && allocationsOf(state, job.id).some(isGivenUp);
  expectThat(!isRepeated, 'batch work that a deadline has stopped does not run again', label(placed));
  const isOld =
    previous !== undefined &&
    previous.jobModifyIndex !== job.jobModifyIndex &&
    previous.jobModifyIndex >= job.createIndex;
  const isKept = isOld && holdsSlot(previous) && job.type === 'service' && !isCanary(placed);
  expectThat(
    !isKept || !(isHalted || isCanarying),
    'a replacement keeps its version while an update is held',
    label(placed),
  );
  expectThat(
    !isCanary(placed) || (isCanarying && !(isHalted && previous === undefined)),
    'only an update has canaries',
    label(placed),
  );
  if (isCanarying && isOnEveryNode(job)) checkSystemCanary(decision, placed, progress.desiredCanaries);
  const isDeploying = deployment !== undefined && isActive(deployment) && progress !== undefined;
  expectThat(
    !isDeploying || placed.deploymentId === deployment.id,
    'a deployment has all new allocations',
    label(placed),
  );
  const isNew = !ledger.stable.has(versionKey(job)) && deployment === undefined && !ledger.placed.has(versionKey(job));
  expectThat(!isRolling || !isNew, 'a new version gets a deployment', label(placed));
  if (isKept && isRolling) checkOrder(decision, previous);
  checkIndex(decision, placed, previous);
}

/** A canary that has failed runs again on its node, so that the version reaches no further node without a promotion. */
function checkSystemCanary({ state, added, stops }: Decision, placed: Allocation, desired: number): void {
  const canaries = [...allocationsOf(state, placed.jobId), ...added].filter(
    (each) => isCanary(each) && each.taskGroup === placed.taskGroup && each.deploymentId === placed.deploymentId,
  );
  const live = canaries.filter((each) => isLive(each) && !stops.has(each.id));
  const failed = canaries.filter(
    ({ id, clientStatus, nextAllocation, nodeId }) =>
      clientStatus === 'failed' &&
      nextAllocation === '' &&
      state.rows(NODES).some((node) => node.id === nodeId && isOpen(node)) &&
      !live.some(({ previousAllocation }) => previousAllocation === id),
  );
  const isUpdate = stops.get(placed.previousAllocation) === 'alloc is being updated due to job update';
  const isRight = isCanary(placed)
    ? !isUpdate || live.length + failed.length <= desired
    : live.length >= desired || !failed.some(({ id }) => id === placed.previousAllocation);
  expectThat(isRight, 'a group has no more canaries than it asks for', label(placed));
}

/** A deployment that is paused, has failed or is failing spreads neither its version nor its count. */
function checkHeld(
  decision: Decision,
  placed: Allocation,
  { id, status, statusDescription, taskGroups, jobModifyIndex }: Deployment,
): void {
  const { state, stops } = decision;
  const own = allocationsOf(state, placed.jobId, placed.taskGroup);
  if (isOnEveryNode({ type: placed.jobType })) {
    const [deployed] = state
      .rows(DEPLOYMENTS)
      .filter(
        (each) => each.jobId === placed.jobId && each.status === 'successful' && placed.taskGroup in each.taskGroups,
      )
      .toSorted((a, b) => b.createIndex - a.createIndex);
    const isStored =
      deployed !== undefined && versionOf(state, { ...placed, jobModifyIndex: deployed.jobModifyIndex }) !== undefined;
    return expectThat(
      status !== 'failed' || !isStored || placed.jobModifyIndex === deployed.jobModifyIndex,
      'a rejected version does not spread',
      label(placed),
    );
  }
  const hasOldVersion = own.some(
    (each) => isRunning(each) && each.jobModifyIndex < jobModifyIndex && !stops.has(each.id),
  );
  const hasOnlyTimedOut =
    statusDescription.includes('deadline') && taskGroups[placed.taskGroup]?.unhealthyAllocs === 0 && !hasOldVersion;
  const isHalted = (status === 'paused' || status === 'failed') && !hasOnlyTimedOut;
  expectThat(!isHalted || placed.previousAllocation !== '', 'a halted deployment adds nothing', label(placed));
  const previous = state.get(ALLOCATIONS, placed.previousAllocation);
  const isFailing = own.some(
    (each) =>
      each.deploymentId === id &&
      isRunning(each) &&
      !isCanary(each) &&
      each.deploymentStatus?.healthy === false &&
      !stops.has(each.id),
  );
  const isMoved = previous !== undefined && !isCanary(previous) && stops.get(previous.id) === 'alloc is being migrated';
  expectThat(
    !isFailing || !isMoved || placed.jobModifyIndex === previous.jobModifyIndex,
    'a replacement keeps its version while an update is held',
    label(placed),
  );
}

/** An update replaces what does not work first. */
function checkOrder(decision: Decision, replaced: Allocation): void {
  const { state, stops, added } = decision;
  if (stops.get(replaced.id) !== 'alloc is being updated due to job update' || !isHealthy(replaced)) return;
  const isBroken = (each: Allocation): boolean =>
    each.clientStatus === 'failed' || (isRunning(each) && each.deploymentId !== '' && !isHealthy(each));
  const broken = allocationsOf(state, replaced.jobId, replaced.taskGroup).find(
    (each) =>
      each.jobModifyIndex === replaced.jobModifyIndex && holdsSlot(each) && isBroken(each) && !stops.has(each.id),
  );
  const spec = specOf(decision, added[0] as Allocation);
  const hasRoom =
    added.length === 1 &&
    !hasStickyVolume(spec.group) &&
    nodesWithRoom(decision, { ...spec, name: broken?.name ?? '' }, broken).length > 0;
  expectThat(broken === undefined || !hasRoom, 'an update replaces broken allocations first', label(replaced));
}

/** A new allocation continues one that has lost its slot, and none that was given up on purpose. */
function checkPredecessor(
  { createIndex }: Job,
  own: readonly Allocation[],
  placed: Allocation,
  previous: Allocation | undefined,
): void {
  if (isOnEveryNode({ type: placed.jobType })) return;
  const wasGivenUp = (each: Allocation): boolean =>
    each.clientStatus !== 'lost' && /not needed|being updated/.test(each.desiredDescription);
  const last = own.filter(({ name }) => name === placed.name).toSorted((a, b) => b.createIndex - a.createIndex)[0];
  const isAwaiting =
    last !== undefined &&
    last.nextAllocation === '' &&
    last.jobModifyIndex >= createIndex &&
    !isCanary(last) &&
    (last.desiredStatus === 'evict' ||
      last.clientStatus === 'lost' ||
      /is lost|being migrated/.test(last.desiredDescription));
  expectThat(
    previous === undefined ? !isAwaiting : !wasGivenUp(previous),
    'a replacement is linked',
    `${label(placed)} after ${last && label(last)}`,
  );
}

function checkIndex({ state, added, stops }: Decision, placed: Allocation, previous: Allocation | undefined): void {
  const job = jobIn(state, placed.jobId);
  const group = groupIn(job, placed.taskGroup);
  if (job === undefined || group === undefined || isCanary(placed)) return;
  const own = allocationsOf(state, placed.jobId, group.name);
  checkPredecessor(job, own, placed, previous);
  const isSkipped = (each: Allocation): boolean =>
    each.name === placed.name &&
    each.clientStatus === 'failed' &&
    each.nextAllocation === '' &&
    holdsSlot(each) &&
    !isCanary(each) &&
    !stops.has(each.id) &&
    each.jobModifyIndex >= job.createIndex;
  const skipped = previous === undefined && job.type === 'service' ? own.find(isSkipped) : undefined;
  expectThat(skipped === undefined, 'a replacement is linked', `${label(placed)} after ${skipped && label(skipped)}`);
  const hasTwin = own.some((each) => each !== previous && each.name === previous?.name && each.desiredStatus === 'run');
  const isRenamed = previous !== undefined && previous.name !== placed.name && !hasTwin;
  const isTaken = added.some((each) => each !== placed && each.name === previous?.name);
  expectThat(!isRenamed || isTaken, 'a replacement keeps its name', label(placed));
  const hasAway = own.some((each) => each.clientStatus === 'unknown' && !stops.has(each.id));
  if (previous !== undefined || (hasAway && !hasStickyVolume(group))) return;
  expectThat(indexOf(placed) < (group.count ?? 1), 'a new allocation takes a low index', label(placed));
}
