// A new allocation has the right name, version and deployment.
import type { Allocation, Job } from '@steppe/domain';
import { ALLOCATIONS } from '@steppe/state';
import { isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  deploymentOf,
  groupIn,
  holdsSlot,
  indexOf,
  isActive,
  isCanary,
  isHealthy,
  jobIn,
  label,
} from '../rows.js';
import { expectThat, versionKey } from './ledger.js';
import type { Decision } from './plans.js';
import { hasStickyVolume } from './room.js';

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
  if (placed.jobModifyIndex !== job.jobModifyIndex) {
    const isHeld = isHalted || isCanarying || (progress?.unhealthyAllocs ?? 0) > 0;
    const isSame = isOnEveryNode(job) || previous?.jobModifyIndex === placed.jobModifyIndex;
    return expectThat(isHeld && isSame, 'an old version is placed only while its update is held', label(placed));
  }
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
  const isDeploying = deployment !== undefined && isActive(deployment) && progress !== undefined;
  expectThat(
    !isDeploying || placed.deploymentId === deployment.id,
    'a deployment has all new allocations',
    label(placed),
  );
  const isNew = !ledger.stable.has(versionKey(job)) && deployment === undefined && !ledger.placed.has(versionKey(job));
  expectThat(!isRolling || !isNew, 'a new version gets a deployment', label(placed));
  if (isKept) checkOrder(decision, previous);
  checkIndex(decision, placed, previous);
}

/** An update replaces what does not work first. */
function checkOrder({ state, stops }: Decision, replaced: Allocation): void {
  if (stops.get(replaced.id) !== 'alloc is being updated due to job update' || !isHealthy(replaced)) return;
  const broken = allocationsOf(state, replaced.jobId, replaced.taskGroup).find(
    (each) =>
      each.jobModifyIndex === replaced.jobModifyIndex &&
      holdsSlot(each) &&
      each.clientStatus === 'failed' &&
      !stops.has(each.id) &&
      each.rescheduleTracker?.lastReschedule !== 'no placement',
  );
  const hasRoom = replaced.metrics?.nodesExhausted === 0 && replaced.metrics.nodesFiltered === 0;
  expectThat(broken === undefined || !hasRoom, 'an update replaces broken allocations first', label(replaced));
}

function checkIndex({ state, added, stops }: Decision, placed: Allocation, previous: Allocation | undefined): void {
  const job = jobIn(state, placed.jobId);
  const group = groupIn(job, placed.taskGroup);
  if (group === undefined || isCanary(placed)) return;
  const own = allocationsOf(state, placed.jobId, group.name);
  const hasTwin = own.some((each) => each !== previous && each.name === previous?.name && each.desiredStatus === 'run');
  const isRenamed = previous !== undefined && previous.name !== placed.name && !hasTwin;
  const isTaken = added.some((each) => each !== placed && each.name === previous?.name);
  expectThat(!isRenamed || isTaken, 'a replacement keeps its name', label(placed));
  const hasAway = own.some((each) => each.clientStatus === 'unknown' && !stops.has(each.id));
  if (previous !== undefined || (hasAway && !hasStickyVolume(group))) return;
  expectThat(indexOf(placed) < (group.count ?? 1), 'a new allocation takes a low index', label(placed));
}
