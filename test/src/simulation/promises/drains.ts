// A drain moves work as fast as its groups allow and no faster, and ends when nothing needs the node any more.
import type { Allocation, Node } from '@steppe/domain';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, CSI_ATTACHMENTS, NODES, type CsiAttachmentRow } from '@steppe/state/internal';
import { PLUGIN } from '../csi/volume-uses.js';
import { MIN_HEALTHY_MS } from '../model-task.js';
import {
  allocationsOf,
  allocationsOn,
  deadlineOf,
  groupIn,
  hasEnded,
  isCanary,
  isHealthy,
  isLive,
  isRestarting,
  isRunning,
  jobIn,
  label,
  mustLeave,
  successorsOf,
} from '../rows.js';
import { MINUTE, SECOND } from '../time.js';
import { checkPluginDrain } from './csi-volumes.js';
import { expectThat, type View } from './ledger.js';
import { specOf } from './room.js';
import { isAwaiting } from './successors.js';

/** How long a drain past its deadline still waits for volumes, and for disks. */
const VOLUME_GRACE_MS = 2 * MINUTE;
const DISK_GRACE_MS = 5 * MINUTE;

/** Whether a drain counts on an allocation. Without a verdict, it waits for the deadlines of the group. */
function serves(view: View, allocation: Allocation, atMs: number): boolean {
  const node = view.state.get(NODES, allocation.nodeId);
  const { deploymentStatus, desiredTransition, taskStates, createTimeMs, modifyTimeMs } = allocation;
  if (
    !isRunning(allocation) ||
    desiredTransition?.migrate ||
    isAbsent(node) ||
    deadlineOf(node as Node) <= view.region.nowMs
  )
    return false;
  if (deploymentStatus?.healthy !== undefined) return deploymentStatus.healthy;
  const stableMs = (taskStates['main']?.startedAtMs ?? 0) + MIN_HEALTHY_MS;
  const overdueMs = Math.max(stableMs, createTimeMs + 5 * MINUTE);
  const { services, update, migrate } = specOf(view, allocation).group;
  const rules = allocation.deploymentId === '' || update?.healthCheck === 'manual' ? migrate : update;
  const hasCheck = services.length > 0 && rules?.healthCheck !== 'task_states';
  return (hasCheck ? overdueMs : Math.min(overdueMs, modifyTimeMs + MIN_HEALTHY_MS)) + 5 * SECOND <= atMs;
}

const isAbsent = (node: Node | undefined): boolean =>
  node === undefined || node.status === 'down' || node.status === 'disconnected';

/** How many more allocations of its group may be unavailable. Canaries count on their own. */
function budgetOf(view: View, allocation: Allocation, atMs: number): number {
  const { migrate, count = 1 } = groupIn(jobIn(view.state, allocation.jobId), allocation.taskGroup) ?? {};
  const pool = allocationsOf(view.state, allocation.jobId, allocation.taskGroup).filter(
    (each) => isLive(each) && isCanary(each) === isCanary(allocation) && !isAwaiting(view.state, each),
  );
  return (
    pool.filter((each) => serves(view, each, atMs)).length -
    (isCanary(allocation) ? pool.length : count) +
    (migrate?.maxParallel ?? 1)
  );
}

/** Checks an allocation that a drain has just marked before its deadline. */
export function checkPace(view: View, marked: Allocation, before: StateSnapshot): void {
  const { state, region } = view;
  const job = jobIn(state, marked.jobId);
  const old = before.get(ALLOCATIONS, marked.id) as Allocation;
  const isUseful = (each: Allocation): boolean => isRunning(each) || isRestarting(each);
  if (job?.type !== 'service' || job.stop || !groupIn(job, marked.taskGroup) || ![old, marked].every(isUseful)) return;
  if ([before, state].some((each) => successorsOf(each, marked).some(isHealthy))) return;
  const earlier = { ...view, state: before };
  const together = allocationsOf(before, job.id, marked.taskGroup).filter(
    (each) =>
      isCanary(each) === isCanary(marked) &&
      serves(earlier, each, region.nowMs) &&
      state.get(ALLOCATIONS, each.id)?.desiredTransition?.migrate,
  );
  const budget = Math.max(
    budgetOf(view, marked, region.nowMs),
    budgetOf(earlier, old, region.nowMs) - (serves(earlier, old, region.nowMs) ? together.length : 0),
  );
  expectThat(budget >= 0, 'a drain respects max_parallel', label(marked));
}

/** The attachments that must leave a draining node. */
function awaitedVolumes({ state }: View, node: Node, atMs: number): readonly CsiAttachmentRow[] {
  const deadlineMs =
    node.drain !== undefined && node.drain.deadlineMs < 0 ? deadlineOf(node) - node.drain.deadlineMs : deadlineOf(node);
  if (node.drain === undefined || node.status === 'down' || atMs >= deadlineMs + VOLUME_GRACE_MS) return [];
  const staying = allocationsOn(state, node.id).filter((each) => !hasEnded(each) && !mustLeave(each, node));
  return [...state.find(CSI_ATTACHMENTS, 'node', node.id)].filter(
    ({ volumeId }) => !staying.some(({ csiClaims }) => csiClaims?.[0]?.volumeId === volumeId),
  );
}

/** The allocations of a draining node whose replacements have yet to fetch their disks. */
const awaitedDisks = ({ state }: View, node: Node, atMs: number): readonly Allocation[] =>
  allocationsOn(state, node.id).filter(({ nextAllocation, jobId, taskGroup, modifyTimeMs }) => {
    const [next, job] = [state.get(ALLOCATIONS, nextAllocation), jobIn(state, jobId)];
    const isLate = deadlineOf(node) <= atMs && atMs >= modifyTimeMs + DISK_GRACE_MS;
    return (
      !isAbsent(node) &&
      !isLate &&
      job?.stop === false &&
      groupIn(job, taskGroup)?.ephemeralDisk?.migrate &&
      next !== undefined &&
      !next.taskStates['main']?.startedAtMs
    );
  });

/** Whether its node has volumes that need it, or it is the last controller for those of other draining nodes. */
function isNeededPlugin(view: View, node: Node, atMs: number): boolean {
  const nodes = view.state.rows(NODES);
  const hasController = nodes.some(
    (each) => each.status === 'ready' && !each.drain && each.csiControllerPlugins?.[PLUGIN]?.healthy,
  );
  const isOverdue = node.status === 'down' || atMs >= deadlineOf(node) + VOLUME_GRACE_MS;
  return (
    awaitedVolumes(view, node, atMs).length > 0 ||
    (!isOverdue &&
      !hasController &&
      nodes.some((each) => awaitedVolumes(view, each, atMs).some(({ usesController }) => usesController)))
  );
}

/** Checks a plugin that a drain has just marked. */
export function checkPluginMark(view: View, node: Node, before: StateSnapshot): void {
  const isNeeded = [before, view.state].every((state) => isNeededPlugin({ ...view, state }, node, view.region.nowMs));
  const isEarly =
    node.status !== 'down' &&
    view.region.nowMs < deadlineOf(node) &&
    allocationsOn(view.state, node.id).some(
      (each) => each.jobId !== PLUGIN && !hasEnded(each) && mustLeave(each, node) && each.createIndex < before.index,
    );
  expectThat(!isNeeded && !isEarly, 'a drain stops plugins last', node.id);
  checkPluginDrain(view, node);
}

/** @param node - as it was before its drain ended */
export function checkDrained(view: View, node: Node): void {
  const { state, region } = view;
  const left = allocationsOn(state, node.id).find((each) => !hasEnded(each) && mustLeave(each, node));
  expectThat(left === undefined, 'a drain is complete once every task has ended', left ? label(left) : '');
  const disks = awaitedDisks(view, node, region.nowMs).map(
    ({ nextAllocation }) => state.get(ALLOCATIONS, nextAllocation) as Allocation,
  );
  const awaits =
    disks.some(
      (next) => isLive(next) && !next.taskStates['main'] && next.nodeId !== node.id && next.createIndex < state.index,
    ) || awaitedVolumes(view, node, region.nowMs).length > 0;
  expectThat(!awaits, 'a drain waits for disks and volumes', node.id);
}

/** Checks a draining node when the servers have nothing to do. */
export function checkDrainGoesOn(view: View, node: Node, pastMs: number): void {
  const present = allocationsOn(view.state, node.id).filter((each) => !hasEnded(each) && mustLeave(each, node));
  const awaits =
    present.length + awaitedVolumes(view, node, pastMs).length + awaitedDisks(view, node, pastMs).length > 0;
  expectThat(awaits, 'a drain ends', node.id);
  const workloads = present.filter(({ jobId }) => jobId !== PLUGIN);
  for (const each of present) {
    if (!isLive(each) || each.desiredTransition?.migrate) continue;
    if (each.jobId === PLUGIN) {
      const mayWait =
        workloads.some(({ csiClaims }) => csiClaims !== undefined || deadlineOf(node) > pastMs) &&
        pastMs < deadlineOf(node) + VOLUME_GRACE_MS + SECOND;
      expectThat(mayWait || isNeededPlugin(view, node, pastMs - SECOND), 'a drain keeps its pace', label(each));
      continue;
    }
    expectThat(deadlineOf(node) > pastMs, 'a drain keeps its deadline', label(each));
    if (isAwaiting(view.state, each)) continue;
    const isIdle = each.clientStatus !== 'running' && each.deploymentStatus?.healthy !== true;
    const mayMove =
      each.jobType === 'system'
        ? workloads.every(({ jobType }) => jobType === 'system')
        : each.jobType === 'service' &&
          (isIdle || budgetOf(view, each, pastMs) >= Number(serves(view, each, view.region.nowMs)));
    expectThat(!mayMove, 'a drain keeps its pace', label(each));
  }
}
