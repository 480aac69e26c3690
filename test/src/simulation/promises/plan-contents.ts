// A plan writes only what has to change, and only to deployments that are under way.
import { isDeepStrictEqual } from 'node:util';
import type { Allocation, AllocationStop, Job } from '@steppe/domain';
import { ALLOCATIONS, DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  deploymentOf,
  groupIn,
  hasEnded,
  holdsSlot,
  isActive,
  isCanary,
  isLive,
  isRunning,
  jobIn,
  label,
  waitsForCanaries,
} from '../rows.js';
import { expectThat } from './ledger.js';
import type { Decision } from './plans.js';

export function checkContents(decision: Decision): void {
  const { state, plan, added } = decision;
  const job = jobIn(state, plan.job.id);
  for (const stop of Object.values(plan.nodeUpdate).flat()) checkEnd(decision, stop);
  const stored = state.get(DEPLOYMENTS, plan.deployment?.id ?? '');
  const written = [plan.deployment?.id, ...(plan.deploymentUpdates ?? []).map(({ deploymentId }) => deploymentId)];
  const joined = added.filter((each) => each.jobModifyIndex === job?.jobModifyIndex).map((each) => each.deploymentId);
  for (const deployment of [...written, ...joined].flatMap((id) => state.get(DEPLOYMENTS, id ?? '') ?? []))
    expectThat(isActive(deployment), 'a deployment that has ended stays as it is', plan.job.id);
  if (job === undefined || plan.deployment === undefined) return;
  expectThat(
    !isDeepStrictEqual(stored?.taskGroups, plan.deployment.taskGroups),
    'a plan writes a deployment only to change it',
    job.id,
  );
  const isRepeated = stored === undefined && deploymentOf(state, job)?.status === 'successful';
  const hasOutdated = allocationsOf(state, job.id).some(
    (each) => holdsSlot(each) && each.jobModifyIndex !== job.jobModifyIndex,
  );
  expectThat(!isRepeated || hasOutdated, 'a replacement needs no deployment', job.id);
  if (isOnEveryNode(job)) return;
  for (const [name, { desiredTotal }] of Object.entries(plan.deployment.taskGroups)) {
    const before = stored?.taskGroups[name];
    const isRight =
      before === undefined
        ? desiredTotal > 0 && stored?.status !== 'paused'
        : desiredTotal === before.desiredTotal || (stored?.status === 'running' && isComplete(decision, job, name));
    expectThat(isRight, 'a deployment wants what its group lacks', `${job.id}.${name} wants ${desiredTotal}`);
  }
}

/** Whether every slot has a working allocation of the current version. */
function isComplete({ state, stops, added }: Decision, job: Job, name: string): boolean {
  const works = (each: Allocation): boolean =>
    isRunning(each) && each.jobModifyIndex === job.jobModifyIndex && each.deploymentStatus?.healthy !== false;
  const kept = allocationsOf(state, job.id, name).filter((each) => holdsSlot(each) && !stops.has(each.id));
  return (
    added.every(({ taskGroup }) => taskGroup !== name) &&
    kept.filter((each) => works(each) && !isCanary(each)).length >= (groupIn(job, name)?.count ?? 1)
  );
}

function checkEnd(
  { state, plan }: Decision,
  { allocationId, clientStatus, desiredDescription, followupEvalId }: AllocationStop,
): void {
  const stopped = state.get(ALLOCATIONS, allocationId) as Allocation;
  const job = jobIn(state, stopped.jobId);
  const { status = 'down' } = state.get(NODES, stopped.nodeId) ?? {};
  const isGivenUp = status === 'down' || (status === 'disconnected' && isLive(stopped));
  expectThat(
    clientStatus !== 'lost' || (isGivenUp && !hasEnded(stopped)),
    'an allocation of an absent node is unknown or lost',
    `${label(stopped)} is not lost`,
  );
  expectThat(
    stopped.desiredStatus === 'run' ||
      [stopped.desiredDescription, 'alloc is lost since its node is down'].includes(desiredDescription),
    'an allocation stops for a true reason',
    `${label(stopped)}: ${desiredDescription}`,
  );
  const needsNoReplacement =
    stopped.desiredStatus === 'stop' &&
    (stopped.nextAllocation !== '' || !/migrated|is lost/.test(stopped.desiredDescription));
  expectThat(!needsNoReplacement || !followupEvalId, 'a follow-up is needed', label(stopped));
  const group = groupIn(job, stopped.taskGroup);
  const isUnwanted =
    job?.stop !== false || !(group?.count || waitsForCanaries(group, plan.deployment ?? deploymentOf(state, job)));
  expectThat(!isUnwanted || isLive(stopped) || clientStatus === 'lost', 'an allocation stops once', label(stopped));
}
