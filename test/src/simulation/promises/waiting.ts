// A blocked evaluation knows which nodes could help it, runs again only if they may have room, and ends with its cause.
import type { Evaluation, Job, Node } from '@steppe/domain';
import { EVALUATIONS, JOBS, type Mutation, type StateSnapshot } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_VOLUMES,
  HOST_VOLUMES,
  NODES,
  SCHEDULER_CONFIGURATION,
  VOLUME_CLAIMS,
} from '@steppe/state/internal';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isOnEveryNode } from '../job-file.js';
import { hasEnded, INGRESS, isLive, jobIn } from '../rows.js';
import { MINUTE } from '../time.js';
import { expectThat, type View } from './ledger.js';
import { hasDrivers, isAllowedOn, isInDatacenters, isInPool, isOpenFor, meetsConstraints, type Spec } from './room.js';

const ANY = '*';
const CSI = 'csi';

/** Records where a mutation may have made room. */
export function recordRoom({ state, ledger }: View, { table, key }: Mutation, before: StateSnapshot): void {
  const note = (...places: readonly (string | undefined)[]): void => {
    for (const place of places) if (place !== undefined) ledger.roomIndexes.set(place, state.index);
  };
  const noteNode = (id: string): void => note(id, state.get(NODES, id)?.computedClass);
  // A node that leaves its class makes no room there, but the causes of a failed placement may name it.
  if (table === NODES.name) return note(key, ...[before, state].map((each) => each.get(NODES, key)?.computedClass));
  if (table === CSI_VOLUMES.name) return note(CSI);
  if ([HOST_VOLUMES, VOLUME_CLAIMS, SCHEDULER_CONFIGURATION].some(({ name }) => name === table)) return note(ANY);
  if (table === JOBS.name && jobIn(before, INGRESS)?.jobModifyIndex !== jobIn(state, INGRESS)?.jobModifyIndex)
    for (const { namespace, nodeId } of before.rows(HOST_VOLUMES)) if (namespace === INGRESS) noteNode(nodeId);
  const old = table === ALLOCATIONS.name ? before.get(ALLOCATIONS, key) : undefined;
  if (old === undefined) return;
  const now = state.get(ALLOCATIONS, key);
  if (old.csiClaims !== undefined && !(now && isLive(now))) note(CSI);
  if (now === undefined || hasEnded(now) || now.jobModifyIndex !== old.jobModifyIndex) noteNode(old.nodeId);
}

/** Checks an evaluation that a worker has processed. */
export function checkWakeUp({ state, ledger, region }: View, processed: Evaluation): void {
  const stored = state.get(EVALUATIONS, processed.id);
  const last = ledger.reblocked.get(processed.id) ?? stored;
  if (processed.status === 'blocked') ledger.reblocked.set(processed.id, processed);
  if (stored?.status !== 'blocked' || stored.triggeredBy !== 'queued-allocs' || last === undefined) return;
  if (region.nowMs - region.failedWriteAtMs < 2 * MINUTE) return;
  // A new leader knows only whether anything has changed since the stored result.
  const changeIndex = Math.max(state.tableIndex(NODES), state.tableIndex(ALLOCATIONS), ...ledger.roomIndexes.values());
  if (region.nowMs - region.electedAtMs < 2 * MINUTE && changeIndex > stored.snapshotIndex) return;
  const mayHelp = (place: string): boolean =>
    place === CSI
      ? last.escapedComputedClass || last.missingNonNodeResources.length > 0
      : place.startsWith('v1:')
        ? last.classEligibility[place] !== false
        : [ANY, last.nodeId].includes(place);
  const hasCause = [...ledger.roomIndexes].some(([place, index]) => index > last.snapshotIndex && mayHelp(place));
  expectThat(hasCause, 'a blocked evaluation runs only when there may be room', stored.jobId);
}

export function checkClasses(
  { state, ledger }: View,
  job: Job,
  { classEligibility, escapedComputedClass, failedTgAllocs, missingNonNodeResources }: Evaluation,
): void {
  const versions = [...ledger.versions.values()].filter(({ id }) => id === job.id);
  const specs = versions.flatMap((version) => version.taskGroups.map((group) => ({ job: version, group })));
  const isUnique = (spec: Spec): boolean =>
    [spec.job, spec.group, ...spec.group.tasks].some(({ constraints }) =>
      constraints.some(({ left, right }) => `${left} ${right}`.includes('unique')),
    );
  const failed = specs.filter(({ group }) => group.name in failedTgAllocs);
  const escapes = escapedComputedClass ? specs.some(isUnique) : !failed.every(isUnique) || failed.length === 0;
  expectThat(
    escapes,
    'a blocked evaluation knows its classes of nodes',
    `${job.id} has escaped: ${escapedComputedClass}`,
  );
  const usesCsi = ({ group }: Spec): boolean => CSI_LABEL in group.volumes;
  expectThat(
    missingNonNodeResources.length > 0 ? specs.some(usesCsi) : failed.length === 0 || !failed.every(usesCsi),
    'a blocked evaluation knows its volumes',
    job.id,
  );
  // A search that fails has visited every node.
  const hasSeen = (node: Node): boolean =>
    !isOnEveryNode(job) &&
    !escapedComputedClass &&
    failed.length > 0 &&
    versions.every((each) => isOpenFor(state, node, each)) &&
    versions.every((each) => isInPool(node, each) && isInDatacenters(node, each));
  for (const node of state.rows(NODES)) {
    const suits = (spec: Spec): boolean => meetsConstraints(node, spec) && hasDrivers(node, spec.group);
    const isEligible = classEligibility[node.computedClass];
    const isTrue =
      isEligible === undefined
        ? !hasSeen(node)
        : failed.length === 0 ||
          (isEligible ? specs.some(suits) : isOnEveryNode(job) || !failed.every((spec) => isAllowedOn(node, spec)));
    expectThat(isTrue, 'a blocked evaluation knows its classes of nodes', `${job.id} on ${node.id}: ${isEligible}`);
  }
}

/** Checks an evaluation that has just been written. */
export function checkUnblocked(view: View, evaluation: Evaluation): void {
  const { state } = view;
  const { jobId, status, failedTgAllocs } = evaluation;
  if (status === 'canceled') checkCanceled(view, evaluation);
  if (status !== 'complete' || jobIn(state, jobId) === undefined || Object.keys(failedTgAllocs).length > 0) return;
  const left = state.rows(EVALUATIONS).some((each) => each.jobId === jobId && each.status === 'blocked');
  expectThat(!left, 'nothing stays blocked after a successful evaluation', jobId);
}

/** Of two blocked evaluations, the one with the newer result stays. */
function checkCanceled({ state, ledger }: View, canceled: Evaluation): void {
  const { id, jobId, nodeId, statusDescription } = canceled;
  expectThat(!statusDescription.includes(id), 'an evaluation is canceled for another one', jobId);
  // Of those in the queue, the one that runs reads the newest state anyway.
  if (!statusDescription.startsWith('existing blocked')) return;
  const indexOf = (each: Evaluation): number =>
    Math.max(each.createIndex, (ledger.reblocked.get(each.id) ?? each).snapshotIndex);
  const others = state.rows(EVALUATIONS).filter((each) => each.jobId === jobId && each !== canceled);
  const isStale = (each: Evaluation): boolean =>
    each.status === 'blocked' && each.nodeId === nodeId && indexOf(each) < canceled.createIndex;
  const isNewest = others.every((each) => indexOf(each) < canceled.createIndex || each.id === canceled.previousEval);
  const isWanted = jobIn(state, jobId)?.stop === false;
  expectThat(!isWanted || !isNewest || !others.some(isStale), 'the newest blocked evaluation stays', jobId);
}
