// A drain stops an instance of an app only once its successor is healthy, unless there is no room for one.
import type { Allocation, Node } from '@steppe/domain';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import {
  allocationsOf,
  allocationsOn,
  groupIn,
  isApp,
  isCanary,
  isHealthy,
  isLive,
  isRunning,
  jobIn,
  label,
  successorsOf,
} from '../rows.js';
import { expectThat, PLAN_AGE_MS, type View } from './ledger.js';
import { nodesWithRoom, specOf } from './room.js';

function startsFirst(state: StateSnapshot, { jobId, taskGroup }: Allocation): boolean {
  const job = jobIn(state, jobId);
  return job?.stop === false && isApp(job) && (groupIn(job, taskGroup)?.update?.canary ?? 0) > 0;
}

/** Checks an allocation that has just begun to await a successor. */
export function checkAwaiting({ state }: View, awaiting: Allocation, before: StateSnapshot): void {
  const isRight = [before, state].some(
    (each) => startsFirst(each, awaiting) && each.get(NODES, awaiting.nodeId)?.drain !== undefined,
  );
  expectThat(isRight, 'only a drained instance of an app awaits a successor', label(awaiting));
}

/** Checks an allocation that a drain has just marked before its deadline. */
export function checkStartedFirst(view: View, marked: Allocation, before: StateSnapshot): void {
  const { state, region } = view;
  const old = before.get(ALLOCATIONS, marked.id) as Allocation;
  const mustServe = [before, state].every((each) => {
    const own = each.get(ALLOCATIONS, marked.id) as Allocation;
    const isPresent = each.get(NODES, own.nodeId)?.status === 'ready';
    return startsFirst(each, own) && isRunning(own) && !isCanary(own) && isPresent;
  });
  if (!mustServe || [before, state].some((each) => successorsOf(each, marked).some(isHealthy))) return;
  const isQuiet = ({ id, modifyIndex }: Node): boolean =>
    modifyIndex < old.allocModifyIndex &&
    allocationsOn(state, id).every(({ modifyTimeMs }) => region.nowMs - modifyTimeMs > PLAN_AGE_MS);
  const sharesName = allocationsOf(before, old.jobId).some(
    (each) => each !== old && each.name === old.name && each.desiredStatus === 'run' && !isCanary(each),
  );
  const hasRoom = !sharesName && nodesWithRoom(view, specOf(view, old)).some(isQuiet);
  const isAlone = [before, state].some((each) => successorsOf(each, marked).length === 0);
  expectThat(old.awaitsSuccessor === true && isAlone && !hasRoom, 'a drain starts the replacement first', label(old));
  const isTold = state.get(NODES, old.nodeId)?.events.some(({ details }) => details['unreplaced_alloc'] === old.id);
  expectThat(isTold === true, 'a drain says that it stops an instance first', label(old));
}

/** Whether an allocation has had its turn in a drain, and something may yet take over from it. */
export const isAwaiting = (state: StateSnapshot, allocation: Allocation): boolean =>
  allocation.awaitsSuccessor === true &&
  (successorsOf(state, allocation).length > 0 ||
    allocationsOf(state, allocation.jobId).some(
      (each) =>
        each.name === allocation.name &&
        each.createIndex > allocation.createIndex &&
        ((isCanary(each) && each.desiredStatus === 'run' && each.deploymentStatus?.healthy !== true) ||
          (each.clientStatus === 'lost' && each.nextAllocation === '')),
    ));

/** Checks a node when the servers have nothing to do. */
export function checkWaits({ state }: View, node: Node): void {
  for (const each of allocationsOn(state, node.id)) {
    if (each.awaitsSuccessor !== true || !isLive(each)) continue;
    expectThat(node.drain !== undefined, 'a canceled drain takes its successors back', label(each));
    expectThat(!successorsOf(state, each).some(isHealthy), 'a healthy successor ends the wait', label(each));
    const isTold = /^Drain (keeps|waits)/.test(node.events.at(-1)?.message ?? '');
    expectThat(isTold || !isAwaiting(state, each), 'a drain says why it waits', label(each));
  }
}
