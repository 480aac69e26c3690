// An evaluation leaves work unplaced only if it cannot be placed, and says why.
import type { Evaluation } from '@steppe/domain';
import { NODES } from '@steppe/state/internal';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isBatch, isOnEveryNode } from '../job-file.js';
import { allocationsOf, deploymentOf, hasEnded, holdsSlot, isCanary, isHealthy, isRunning } from '../rows.js';
import type { Processing } from '../watched-backend.js';
import { expectThat, workKey, type View } from './ledger.js';
import { hasStickyVolume, isEquipped, isOpen, meetsConstraints, nodesWithRoom, type Spec } from './room.js';

/** An evaluation gives up after five plans in a row of which nothing was committed, or two for batch work. */
export function checkAttempts({ evaluation, results }: Processing): void {
  const { jobId, status } = evaluation;
  const fruitless = results.length - 1 - results.findLastIndex(({ allocIndex }) => allocIndex > 0);
  const refused = results.slice(results.length - fruitless).filter(({ rejectedNodes }) => rejectedNodes.length > 0);
  const limit = isBatch(evaluation) ? 2 : 5;
  expectThat(
    status === 'failed' ? refused.length === limit : refused.length < limit,
    'an evaluation has its attempts',
    `${jobId} is ${status} after ${refused.length}`,
  );
  for (const { rejectedNodes, refreshIndex, allocIndex, nodeAllocation, nodeUpdate } of results) {
    const isEmpty = rejectedNodes.length > 0 && Object.keys({ ...nodeAllocation, ...nodeUpdate }).length === 0;
    expectThat(
      refreshIndex > 0 === rejectedNodes.length > 0 && (allocIndex === 0) === isEmpty,
      'only a rejected plan is made again',
      jobId,
    );
  }
}

/** Each failure has its causes. The regions are small enough for all nodes to be named. */
export function checkExplained({ jobId, failedTgAllocs }: Evaluation): void {
  for (const { causes, constraintFiltered } of Object.values(failedTgAllocs)) {
    const isVague = Object.keys(constraintFiltered).some((reason) => reason.includes('other clients'));
    expectThat(causes !== undefined && !isVague, 'the causes of a failed placement are true', `${jobId} names none`);
  }
}

/** Checks a group of an evaluation that has changed nothing. */
export function checkQueued(view: View, { queuedAllocations, failedTgAllocs }: Evaluation, spec: Spec): void {
  const { state } = view;
  const { job, group } = spec;
  if (isOnEveryNode(job) && !(CSI_LABEL in group.volumes)) checkRepeats(view, spec);
  const { status = 'running', taskGroups } = deploymentOf(state, job) ?? {};
  const { unhealthyAllocs = 0 } = taskGroups?.[group.name] ?? {};
  const own = allocationsOf(state, job.id, group.name).filter(holdsSlot);
  if (status === 'paused' || status === 'failed' || unhealthyAllocs > 0 || !own.every(isRunning)) return;
  const outdated = own.filter((each) => each.jobModifyIndex !== job.jobModifyIndex);
  const detail = `${job.id}.${group.name}`;
  if (isOnEveryNode(job)) {
    const nodes = state.rows(NODES).filter(isOpen);
    const isUnsupported =
      outdated.length === own.length &&
      !nodes.some((node) => isEquipped(node, spec)) &&
      nodes.some((node) => meetsConstraints(node, spec) && outdated.some(({ nodeId }) => nodeId === node.id));
    return expectThat(
      !isUnsupported || group.name in failedTgAllocs,
      'an update that no node supports is reported',
      detail,
    );
  }
  if (
    job.type === 'service' &&
    job.version === 0 &&
    group.volumes[CSI_LABEL]?.perAlloc === true &&
    !hasStickyVolume(group) &&
    queuedAllocations[group.name]
  )
    checkOwnVolumes(view, spec);
  const hasOwnVolumes = hasStickyVolume(group) || group.volumes[CSI_LABEL]?.perAlloc === true;
  if (!queuedAllocations[group.name] || hasOwnVolumes || group.update?.canary || own.some(isCanary)) return;
  // A waiting group queues only replacements, which cannot take the place of another allocation.
  const mayWait = 'steppe_update_after' in group.meta && taskGroups?.[group.name] === undefined;
  const isFull =
    !mayWait && own.length >= (group.count ?? 1) && own.every((each) => outdated.includes(each) || isHealthy(each));
  const fits =
    nodesWithRoom(view, spec).length > 0 ||
    (isFull && outdated.some((old) => nodesWithRoom(view, spec, old).length > 0));
  expectThat(!fits, 'what fits is placed', detail);
}

/** An evaluation repeats sysbatch work that was interrupted, and a failure that a user has rescheduled by force. */
function checkRepeats(view: View, spec: Spec): void {
  const { job, group } = spec;
  const own = allocationsOf(view.state, job.id, group.name);
  if (group.count !== 1 || own.some((each) => each.jobModifyIndex !== job.jobModifyIndex)) return;
  for (const node of nodesWithRoom(view, spec)) {
    const here = own.filter(({ nodeId }) => nodeId === node.id);
    if (here.length === 0 || !here.every(hasEnded)) continue;
    const isDue =
      job.type === 'sysbatch'
        ? here.every((each) => each.desiredStatus !== 'run' && !view.ledger.finished.has(workKey(each)))
        : job.version === 0 && here.every(({ desiredTransition }) => desiredTransition?.forceReschedule);
    expectThat(!isDue, 'what fits is placed', `${job.id}.${group.name} on ${node.id}`);
  }
}

/** An allocation whose own volume is missing does not hold up the others. */
function checkOwnVolumes(view: View, { job, group }: Spec): void {
  const known = new Set(allocationsOf(view.state, job.id).map(({ name }) => name));
  for (let index = 0; index < (group.count ?? 1); index += 1) {
    const name = `${job.id}.${group.name}[${index}]`;
    expectThat(known.has(name) || nodesWithRoom(view, { job, group, name }).length === 0, 'what fits is placed', name);
  }
}
