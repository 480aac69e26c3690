// Promises about voluntary changes to allocations that run.
import type { Allocation, Deployment } from '@steppe/domain';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';
import {
  allocationsOf,
  INGRESS,
  awaitsPromotion,
  groupIn,
  isCanary,
  isHealthy,
  isLive,
  isRestarting,
  isRunning,
  jobIn,
  label,
} from '../rows.js';
import { hasJustChanged, PLAN_AGE_MS, versionKey, Violation, type View } from './ledger.js';
import { hasStickyVolume, specOf } from './room.js';

export function checkDisruption(view: View, before: Allocation, after: Allocation): void {
  if (!isRunning(before)) return;
  if (after.desiredStatus === 'evict') checkEviction(view, after);
  else if (after.desiredDescription === 'alloc is being updated due to job update') checkUpdate(view, after);
  else if (after.desiredDescription === 'alloc not needed due to job update') checkScaleIn(view, after);
}

function checkEviction(view: View, evicted: Allocation): void {
  if (evicted.jobId === INGRESS) throw new Violation('the ingress is not evicted', label(evicted));
  const winner = view.state.get(ALLOCATIONS, evicted.preemptedByAllocation ?? '');
  const prioritiesOf = (each: Allocation): readonly number[] =>
    [specOf(view, each).job, jobIn(view.state, each.jobId)].flatMap((job) => job?.priority ?? []);
  if (winner !== undefined && Math.max(...prioritiesOf(winner)) - Math.min(...prioritiesOf(evicted)) >= 10) return;
  if (!hasJustChanged(view, evicted.jobId)) throw new Violation('only lower priorities are evicted', label(evicted));
}

function checkUpdate(view: View, stopped: Allocation): void {
  const { state } = view;
  const next = state.get(ALLOCATIONS, stopped.nextAllocation);
  if (next === undefined) {
    if (jobIn(state, stopped.jobId)?.stop !== false) return;
    throw new Violation('an update stops only what it replaces', label(stopped));
  }
  view.ledger.updates.add(next.id);
  const { job, group } = specOf(view, next);
  const { maxParallel = 0, canary = 0 } = group.update ?? {};
  if (maxParallel === 0) return;
  const unproven = allocationsOf(state, job.id, group.name).filter(
    (each) =>
      each.jobModifyIndex === job.jobModifyIndex &&
      isLive(each) &&
      each.clientStatus !== 'unknown' &&
      !view.ledger.wasHealthy.has(each.id) &&
      view.ledger.updates.has(each.id),
  );
  if (unproven.length > maxParallel)
    throw new Violation('an update respects max_parallel', unproven.map(label).join(', '));
  const progress = state.get(DEPLOYMENTS, next.deploymentId)?.taskGroups[group.name];
  const isGated = canary > 0 && !hasStickyVolume(group) && !view.ledger.deployed.has(versionKey(job));
  if (isGated && !isCanary(next) && progress?.promoted !== true)
    throw new Violation('an update waits for promotion', label(stopped));
}

function checkScaleIn(view: View, stopped: Allocation): void {
  const job = jobIn(view.state, stopped.jobId);
  const count = groupIn(job, stopped.taskGroup)?.count ?? 0;
  if (job?.type !== 'service' || job.stop || isCanary(stopped) || hasStickyVolume(specOf(view, stopped).group)) return;
  const others = allocationsOf(view.state, job.id, stopped.taskGroup).filter((each) => each.desiredStatus === 'run');
  if (others.some((each) => each.name === stopped.name && isRunning(each))) return;
  const isHeld = count > 0 && awaitsPromotion(view.state, job, stopped.taskGroup);
  if (isHeld && others.filter((each) => !isCanary(each)).length < (specOf(view, stopped).group.count ?? 1))
    throw new Violation('a lower count waits for the promotion', label(stopped));
  const isRecent = (timeMs: number): boolean => view.region.nowMs - timeMs < PLAN_AGE_MS;
  const awaitsNodes = [specOf(view, stopped).group, groupIn(job, stopped.taskGroup)].some(
    (group) => group?.disconnect?.replace === false || group?.reschedulePolicy?.unlimited !== true,
  );
  const working = others.filter(
    (each) => (isLive(each) && (each.clientStatus !== 'unknown' || awaitsNodes)) || isRecent(each.modifyTimeMs),
  );
  const versions = [...view.ledger.versions.values()].filter(
    ({ id, submitTimeMs }) => id === job.id && isRecent(submitTimeMs),
  );
  if (working.length < count && others.length > working.length && versions.length < 2) {
    throw new Violation('a surplus stops broken allocations first', label(stopped));
  }
}

/** @param states - before and after the commit, which may also contain a report */
export function checkPromotion(states: readonly View['state'][], before: Deployment, after: Deployment): void {
  for (const [name, { promoted, desiredCanaries, placedCanaries }] of Object.entries(after.taskGroups)) {
    if (!promoted || before.taskGroups[name]?.promoted === true) continue;
    const healthy = placedCanaries.filter((id) =>
      states.some((state) => {
        const canary = state.get(ALLOCATIONS, id);
        return canary !== undefined && (isHealthy(canary) || isRestarting(canary));
      }),
    );
    if (healthy.length < desiredCanaries) {
      throw new Violation(
        'a promotion needs healthy canaries',
        `${after.jobId}.${name} has ${healthy.length} of ${desiredCanaries}`,
      );
    }
  }
}
