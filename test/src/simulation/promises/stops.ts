// An allocation stops, or changes in place, only for the reason that it shows.
import type { Allocation, Job, TaskGroup } from '@steppe/domain';
import { ALLOCATIONS, DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  deploymentOf,
  groupIn,
  hasEnded,
  holdsSlot,
  indexOf,
  isCanary,
  isHealthy,
  isLive,
  isOutgoing,
  isRunning,
  jobIn,
  label,
  successorsOf,
  unknownSinceMs,
} from '../rows.js';
import { expectThat, PLAN_AGE_MS } from './ledger.js';
import type { Decision } from './plans.js';
import { dueAtMs } from './rescheduling.js';
import { hasStickyVolume, isAllowedOn, isEquipped, isOpen, meetsConstraints, shortage, specOf } from './room.js';

interface Stop extends Decision {
  readonly stopped: Allocation;
  /** The current version. */
  readonly job: Job;
  readonly group: TaskGroup;
}

const NOT_NEEDED = 'alloc not needed due to job update';

const REASONS: Readonly<Record<string, (stop: Stop) => boolean>> = {
  [NOT_NEEDED]: (stop) => (isOnEveryNode(stop.job) ? isExcluded(stop) : isSurplus(stop)),
  'alloc is being updated due to job update': cannotStay,
  'alloc is being migrated': (stop) =>
    (stop.stopped.desiredTransition?.migrate === true ||
      (hasEnded(stop.stopped) && isOutgoing(stop.state, stop.stopped))) &&
    !(
      stop.job.type === 'batch' &&
      stop.stopped.nextAllocation === '' &&
      isPastDeadline(stop.state, stop.stopped, stop.region.nowMs)
    ) &&
    !isCutOff(stop),
  'alloc not needed as node is tainted': ({ stopped, job, state, region }) =>
    stopped.desiredTransition?.migrate === true &&
    (isOnEveryNode(job) || (job.type === 'batch' && isPastDeadline(state, stopped, region.nowMs))),
  'alloc is lost since its node is down': isLost,
  'alloc not needed due to disconnected client reconnect': isDuplicate,
  'alloc was rescheduled because it failed': ({ stopped }) => stopped.clientStatus === 'failed',
};

export function checkStop(decision: Decision, stopped: Allocation): void {
  const job = jobIn(decision.state, stopped.jobId);
  const group = groupIn(job, stopped.taskGroup);
  if (job === undefined || job.stop || group === undefined || stopped.desiredStatus !== 'run') return;
  const description = decision.stops.get(stopped.id) ?? '';
  const isTrue = REASONS[description]?.({ ...decision, stopped, job, group }) === true;
  expectThat(isTrue, 'an allocation stops for a true reason', `${label(stopped)}: ${description}`);
}

function isPastDeadline(state: Stop['state'], { nodeId }: Allocation, nowMs: number): boolean {
  const { drain, status } = state.get(NODES, nodeId) ?? {};
  if (drain === undefined || status === 'down') return false;
  return drain.deadlineMs !== 0 && nowMs >= (drain.updatedAtMs ?? drain.startedAtMs) + drain.deadlineMs;
}

/** A disconnected node does not learn of a stop, so a group that allows no second copy waits for it. */
function isCutOff({ state, stopped, group, region, added }: Stop): boolean {
  const { disconnect, reschedulePolicy } = group;
  const isOpenWindow = Math.min(region.nowMs, unknownSinceMs(stopped)) + (disconnect?.lostAfterMs ?? 0) > region.nowMs;
  const isSingle =
    disconnect?.replace === false || (isOpenWindow && !reschedulePolicy?.unlimited && !reschedulePolicy?.attempts);
  return (
    isSingle &&
    state.get(NODES, stopped.nodeId)?.status === 'disconnected' &&
    isLive(stopped) &&
    stopped.nextAllocation === '' &&
    !stopped.desiredTransition?.forceReschedule &&
    added.some(({ previousAllocation }) => previousAllocation === stopped.id)
  );
}

function isExcluded(stop: Stop): boolean {
  const { state, stopped, job, group } = stop;
  const node = state.get(NODES, stopped.nodeId);
  if (node === undefined || indexOf(stopped) >= (group.count ?? 1)) return true;
  if (stopped.jobModifyIndex === job.jobModifyIndex)
    return !meetsConstraints(node, {
      job: { ...job, constraints: [] },
      group: { ...group, constraints: [], tasks: [] },
    });
  const fitsElsewhere = state.rows(NODES).some((each) => isOpen(each) && isEquipped(each, stop));
  return !meetsConstraints(node, stop) || (!isEquipped(node, stop) && fitsElsewhere);
}

function isSurplus(stop: Stop): boolean {
  const { state, stopped, job, group, stops } = stop;
  // It goes with its slot, or with its version.
  if (isOutgoing(state, stopped)) {
    const staying = successorsOf(state, stopped).filter(({ id }) => !stops.has(id));
    return (
      staying.length === 0 || staying.some((each) => isHealthy(each) && each.jobModifyIndex > stopped.jobModifyIndex)
    );
  }
  const own = allocationsOf(state, job.id, group.name).filter(
    (each) => isCanary(each) === isCanary(stopped) && !isOutgoing(state, each),
  );
  const left = own.filter((each) => holdsSlot(each) && stops.get(each.id) !== NOT_NEEDED);
  if (isCanary(stopped)) {
    const { status, taskGroups } = state.get(DEPLOYMENTS, stopped.deploymentId) ?? {};
    const isWanted = stopped.jobModifyIndex === job.jobModifyIndex && (status === 'running' || status === 'paused');
    const isPassedOver =
      isHealthy(stopped) && left.some((each) => isRunning(each) && !isHealthy(each) && !stops.has(each.id));
    expectThat(!isWanted || !isPassedOver, 'scaling in follows its order', `${label(stopped)} is a healthy canary`);
    return !isWanted || left.length >= (taskGroups?.[group.name]?.desiredCanaries ?? 0);
  }
  const { count = 1 } = group;
  if (count === 0 || (hasStickyVolume(group) && indexOf(stopped) >= count)) return true;
  // Allocations that leave are replaced only if there is room, and finished or abandoned batch work keeps its slot.
  const reserved = own.filter(
    (each) =>
      !holdsSlot(each) &&
      each.nextAllocation === '' &&
      (job.type === 'batch' || (each.clientStatus === 'lost' && each.followupEvalId !== '')),
  );
  const isLeaving = stopped.desiredTransition?.migrate === true || !isRunning(stopped);
  if (left.length + reserved.length < count) return false;
  const works = (each: Allocation): boolean => isRunning(each) && each.deploymentStatus?.healthy !== false;
  const hasTwin = own.some((each) => each !== stopped && holdsSlot(each) && each.name === stopped.name);
  const isReturned = left.some(
    (each) =>
      each.name === stopped.name &&
      each.jobModifyIndex === stopped.jobModifyIndex &&
      isRunning(each) &&
      !stops.has(each.id),
  );
  if (isReturned && !isLeaving) return false;
  const brokenTwin = left.find(
    (each) =>
      each.name === stopped.name &&
      !stops.has(each.id) &&
      each.nextAllocation === '' &&
      ['failed', 'unknown'].includes(each.clientStatus) &&
      !stop.added.some(({ previousAllocation }) => previousAllocation === each.id) &&
      (each.clientStatus === 'unknown'
        ? group.disconnect?.replace === false
        : dueAtMs(job, each, stop.region.nowMs) > stop.region.nowMs + PLAN_AGE_MS),
  );
  expectThat(
    isLeaving || job.type !== 'service' || brokenTwin === undefined,
    'a name stays with an allocation that works',
    label(stopped),
  );
  const kept = left.filter((each) => !stops.has(each.id) && isLive(each) && each.clientStatus !== 'unknown');
  const passed = kept.find((each) => (works(each) ? indexOf(each) > indexOf(stopped) : isRunning(each)));
  const mayStillRun =
    stopped.clientStatus === 'unknown' &&
    (group.disconnect?.replace === false ||
      (stopped.nextAllocation === '' && dueAtMs(job, stopped, stop.region.nowMs) === Infinity));
  const higher = kept.find((each) => indexOf(each) > indexOf(stopped));
  expectThat(
    !mayStillRun || hasTwin || stopped.desiredTransition?.migrate === true || higher === undefined,
    'scaling in follows its order',
    `${label(stopped)} may still run`,
  );
  const failed = left.find(
    (each) =>
      each.clientStatus === 'failed' &&
      (job.type === 'service' || each.jobModifyIndex === job.jobModifyIndex) &&
      !stops.has(each.id) &&
      each.followupEvalId !== '' &&
      dueAtMs(job, each, stop.region.nowMs) > stop.region.nowMs + PLAN_AGE_MS,
  );
  expectThat(
    isLeaving || hasTwin || hasStickyVolume(group) || failed === undefined,
    'scaling in follows its order',
    `${label(stopped)} before ${failed && label(failed)}`,
  );
  const detail = `${label(stopped)} before ${passed && label(passed)}`;
  expectThat(isLeaving || hasTwin || !works(stopped) || !passed, 'scaling in follows its order', detail);
  return true;
}

/** Whether the tasks of two versions would start with other settings. */
export function differs(a: TaskGroup, b: TaskGroup): boolean {
  const settingsOf = ({ tasks, networks, volumes, ephemeralDisk, meta }: TaskGroup): string =>
    JSON.stringify([
      meta,
      networks,
      volumes,
      ephemeralDisk,
      tasks.map((task) => [task.driver, task.env, task.resources]),
    ]);
  return settingsOf(a) !== settingsOf(b);
}

function cannotStay(stop: Stop): boolean {
  const { state, stopped, job, group, added } = stop;
  const node = state.get(NODES, stopped.nodeId);
  if (stopped.jobModifyIndex === job.jobModifyIndex || stopped.clientStatus === 'unknown') return false;
  if (node === undefined || hasEnded(stopped) || differs(specOf(stop, stopped).group, group)) return true;
  const isRenamed = added.some(
    ({ previousAllocation, name }) => previousAllocation === stopped.id && name !== stopped.name,
  );
  const lacks = shortage(stop, node, { job, group, name: stopped.name }, (each) => each !== stopped && !hasEnded(each));
  return isRenamed || !isAllowedOn(node, stop) || lacks !== undefined;
}

function isLost({ state, stopped, group, region }: Stop): boolean {
  const { status = 'down' } = state.get(NODES, stopped.nodeId) ?? {};
  const { lostAfterMs = 0, replace } = group.disconnect ?? {};
  if (status !== 'down' && status !== 'disconnected') return false;
  const isUnwanted = stopped.desiredTransition?.migrate === true || indexOf(stopped) >= (group.count ?? 1);
  if (isUnwanted || isCanary(stopped) || state.get(NODES, stopped.nodeId) === undefined) return true;
  if (replace === false)
    return allocationsOf(state, stopped.jobId, group.name).filter(holdsSlot).length > (group.count ?? 1);
  return status === 'down' || region.nowMs - unknownSinceMs(stopped) >= lostAfterMs || lostAfterMs === 0;
}

function isDuplicate({ state, stopped, job, group, stops }: Stop): boolean {
  if (stopped.clientStatus === 'failed') return true;
  const twins = allocationsOf(state, job.id, group.name).filter(
    (each) => each !== stopped && each.name === stopped.name && holdsSlot(each) && !stops.has(each.id),
  );
  const [twin] = twins;
  if (twin === undefined)
    return allocationsOf(state, job.id).some(
      (each) => each !== stopped && each.name === stopped.name && stops.has(each.id),
    );
  if (twins.length > 1 || !isRunning(stopped) || !isLive(twin) || isCanary(twin) !== isCanary(stopped)) return true;
  const scoreOf = ({ metrics, nodeId }: Allocation): number =>
    metrics?.scoreMetaData.find((each) => each.nodeId === nodeId)?.normScore ?? 0;
  const startOf = ({ taskStates }: Allocation): number => taskStates['main']?.startedAtMs || Infinity;
  const isPreferred =
    {
      keep_original: twin.createIndex <= stopped.createIndex,
      keep_replacement: twin.createIndex >= stopped.createIndex,
      longest_running: startOf(twin) <= startOf(stopped),
    }[group.disconnect?.reconcile ?? ''] ??
    (scoreOf(twin) - scoreOf(stopped) || stopped.createIndex - twin.createIndex) >= 0;
  const isRight =
    twin.clientStatus !== 'unknown' &&
    (twin.jobModifyIndex === stopped.jobModifyIndex ? isPreferred : twin.jobModifyIndex > stopped.jobModifyIndex);
  expectThat(isRight, 'a reconnect keeps the allocation that the job prefers', `${label(twin)}, not ${label(stopped)}`);
  return true;
}

export function checkInPlace(decision: Decision, old: Allocation, updated: Allocation): void {
  const { state } = decision;
  const node = state.get(NODES, old.nodeId);
  if (updated.clientStatus === 'unknown' && old.clientStatus !== 'unknown') {
    const { lostAfterMs = 0, replace } = groupIn(jobIn(state, old.jobId), old.taskGroup)?.disconnect ?? {};
    const isAway = replace === false ? node?.status !== 'ready' : node?.status === 'disconnected' && lostAfterMs > 0;
    expectThat(isAway, 'only an allocation of a disconnected node is unknown', label(old));
  }
  const losesFollowUp = isRunning(updated) && old.followupEvalId !== '' && updated.followupEvalId === '';
  expectThat(
    !losesFollowUp || node?.status === 'ready' || updated.jobModifyIndex !== old.jobModifyIndex,
    'a disconnect ends when the node is ready',
    label(old),
  );
  if (updated.jobModifyIndex === old.jobModifyIndex || state.get(ALLOCATIONS, old.id) === undefined) return;
  const spec = specOf(decision, updated);
  const fits = node !== undefined && isLive(old) && old.clientStatus !== 'unknown' && meetsConstraints(node, spec);
  expectThat(
    fits && !differs(specOf(decision, old).group, spec.group),
    'only what can stay is updated in place',
    label(old),
  );
  const { status } = deploymentOf(state, spec.job) ?? {};
  const isHalted = (status === 'paused' || status === 'failed') && spec.group.update?.maxParallel !== 0;
  expectThat(!isHalted, 'a halted deployment updates nothing', label(old));
}
