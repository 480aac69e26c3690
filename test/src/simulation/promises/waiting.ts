// A blocked evaluation knows which nodes could help it, runs again only if they may have room, and ends with its cause.
import type { Evaluation, Job } from '@steppe/domain';
import {
  ALLOCATIONS,
  EVALUATIONS,
  HOST_VOLUMES,
  NODES,
  SCHEDULER_CONFIGURATION,
  VOLUME_CLAIMS,
  type Mutation,
  type StateSnapshot,
} from '@steppe/state';
import { CSI_VOLUMES } from '@steppe/state/internal';
import { isOnEveryNode } from '../job-file.js';
import { hasEnded, isLive, jobIn } from '../rows.js';
import { MINUTE } from '../time.js';
import { expectThat, type View } from './ledger.js';
import { hasDrivers, isAllowedOn, meetsConstraints, type Spec } from './room.js';

const ANY = '*';
const CSI = 'csi';

/** Records where a mutation may have made room. */
export function recordRoom({ state, ledger }: View, { table, key }: Mutation, before: StateSnapshot): void {
  const note = (...places: readonly (string | undefined)[]): void => {
    for (const place of places) if (place !== undefined) ledger.roomIndexes.set(place, state.index);
  };
  const noteNode = (id: string): void => note(id, state.get(NODES, id)?.computedClass);
  if (table === NODES.name) return noteNode(key);
  if (table === CSI_VOLUMES.name) return note(CSI);
  if ([HOST_VOLUMES, VOLUME_CLAIMS, SCHEDULER_CONFIGURATION].some(({ name }) => name === table)) return note(ANY);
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
  if (region.nowMs - Math.max(region.electedAtMs, region.failedWriteAtMs) < 2 * MINUTE) return;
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
  { classEligibility, escapedComputedClass, failedTgAllocs }: Evaluation,
): void {
  const versions = [...ledger.versions.values()].filter(({ id }) => id === job.id);
  const specs = versions.flatMap((version) => version.taskGroups.map((group) => ({ job: version, group })));
  const isUnique = (spec: Spec): boolean =>
    [spec.job, spec.group, ...spec.group.tasks].some(({ constraints }) =>
      constraints.some(({ left }) => left.includes('unique')),
    );
  const failed = specs.filter(({ group }) => group.name in failedTgAllocs);
  const escapes = escapedComputedClass ? specs.some(isUnique) : !failed.every(isUnique) || failed.length === 0;
  expectThat(
    escapes,
    'a blocked evaluation knows its classes of nodes',
    `${job.id} has escaped: ${escapedComputedClass}`,
  );
  for (const node of state.rows(NODES)) {
    const suits = (spec: Spec): boolean => meetsConstraints(node, spec) && hasDrivers(node, spec.group);
    const isEligible = classEligibility[node.computedClass];
    const isTrue =
      isEligible === undefined ||
      failed.length === 0 ||
      (isEligible ? specs.some(suits) : isOnEveryNode(job) || !failed.every((spec) => isAllowedOn(node, spec)));
    expectThat(isTrue, 'a blocked evaluation knows its classes of nodes', `${job.id} on ${node.id}: ${isEligible}`);
  }
}

/** Checks an evaluation that has just been written. */
export function checkUnblocked({ state }: View, { jobId, status, failedTgAllocs }: Evaluation): void {
  if (status !== 'complete' || jobIn(state, jobId) === undefined || Object.keys(failedTgAllocs).length > 0) return;
  const left = state.rows(EVALUATIONS).some((each) => each.jobId === jobId && each.status === 'blocked');
  expectThat(!left, 'nothing stays blocked after a successful evaluation', jobId);
}
