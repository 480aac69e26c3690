import type { Allocation, Deployment, Job, Plan } from '@steppe/domain';
import { isActiveDeployment, isCanarying, type GroupDeployment } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { allocationFinder } from '../state/allocation-finder.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { withStartedDeadlines } from './progress-deadline.js';
import { runningText } from './running-deployment.js';

/**
 * Returns the deployments to write together with the allocations of a plan: a new one, those whose status changes, and
 * those whose counters change. The writer sets their indexes.
 * @param state - the state that the write builds on
 * @param written - the allocations that the same write contains, see `planWrites`
 */
export function deploymentWrites(
  state: SchedulingState,
  {
    job: { namespace, id },
    deployment,
    deploymentUpdates = [],
  }: Pick<Plan, 'job' | 'deployment' | 'deploymentUpdates'>,
  written: readonly Allocation[],
  nowMs: number,
): readonly Deployment[] {
  const ids = new Set([
    deployment?.id ?? '',
    ...[...deploymentUpdates, ...written].map(({ deploymentId }) => deploymentId),
  ]);
  const known =
    state.deploymentById === undefined
      ? state.deploymentsOfJob(namespace, id)
      : [...ids].flatMap((each) => state.deploymentById?.(each) ?? []);
  const rows = new Map(known.map((row) => [row.id, row]));
  if (deployment !== undefined) {
    const existing = rows.get(deployment.id);
    if (existing !== undefined) rows.set(existing.id, withDesired(existing, deployment));
    else if (isOf(deployment, state.job(namespace, id))) {
      rows.set(deployment.id, { ...deployment, createTimeMs: nowMs });
    }
  }
  for (const { deploymentId, status, statusDescription } of deploymentUpdates) {
    const row = rows.get(deploymentId);
    if (row !== undefined && isActiveDeployment(row)) rows.set(row.id, { ...row, status, statusDescription });
  }
  const joined = newcomers(state, written);
  for (const [deploymentId, allocations] of groupBy(joined, (each) => each.deploymentId)) {
    const row = rows.get(deploymentId);
    if (row !== undefined) rows.set(row.id, withPlaced(row, allocations, nowMs));
  }
  const before = new Set(known);
  // Differs from Nomad: the progress deadline also applies to a group with no successful placement.
  return [...rows.values()]
    .filter((row) => !before.has(row))
    .map((row) => ({ ...withStartedDeadlines(row, nowMs), modifyTimeMs: nowMs }));
}

/** Whether the deployment's job still runs. It may have been stopped or purged since it was planned. */
const isOf = ({ jobCreateIndex }: Deployment, job: Job | undefined): boolean =>
  job?.stop === false && job.createIndex === jobCreateIndex;

/**
 * Applies a plan's desired values to an existing deployment, but keeps its counters, which may be newer than the plan.
 */
function withDesired(existing: Deployment, planned: Deployment): Deployment {
  if (!isActiveDeployment(existing)) return existing;
  const taskGroups = Object.entries(planned.taskGroups).map(([name, group]) => {
    const { desiredTotal, desiredCanaries } = group;
    const own = existing.taskGroups[name];
    return [name, own === undefined ? group : { ...own, desiredTotal, desiredCanaries }] as const;
  });
  const merged = { ...existing, taskGroups: { ...existing.taskGroups, ...Object.fromEntries(taskGroups) } };
  // A system job drops the canaries that no node can take.
  const hasDropped = awaitsPromotion(existing) && !awaitsPromotion(merged);
  // A group that has waited for a promotion may have canaries of its own.
  const hasMore = Object.values(existing.taskGroups).some(({ promoted }) => promoted) && awaitsPromotion(merged);
  return existing.status === 'running' && (hasDropped || hasMore)
    ? { ...merged, statusDescription: runningText(merged) }
    : merged;
}

const awaitsPromotion = ({ taskGroups }: Deployment): boolean => Object.values(taskGroups).some(isCanarying);

/** The allocations that a write places in a deployment, or moves to it. */
function newcomers(state: SchedulingState, written: readonly Allocation[]): readonly Allocation[] {
  const deployed = written.filter(({ deploymentId }) => deploymentId !== '');
  // Only new allocations have no index yet.
  const first = deployed.find(({ createIndex }) => createIndex > 0);
  if (first === undefined) return deployed;
  const known = allocationFinder(state, first.namespace, first.jobId);
  return deployed.filter(({ id, deploymentId }) => known(id)?.deploymentId !== deploymentId);
}

function withPlaced(row: Deployment, allocations: readonly Allocation[], nowMs: number): Deployment {
  const taskGroups = { ...row.taskGroups };
  for (const [name, placed] of groupBy(allocations, ({ taskGroup }) => taskGroup)) {
    const group = taskGroups[name];
    if (group !== undefined) taskGroups[name] = countedGroup(group, placed, nowMs);
  }
  return { ...row, taskGroups };
}

function countedGroup(group: GroupDeployment, placed: readonly Allocation[], nowMs: number): GroupDeployment {
  const { progressDeadlineMs, requireProgressByMs, placedCanaries, placedAllocs } = group;
  const canaries = placed.filter(({ deploymentStatus }) => deploymentStatus?.canary === true).map(({ id }) => id);
  return {
    ...group,
    placedAllocs: placedAllocs + placed.length,
    placedCanaries: [...placedCanaries, ...canaries],
    // The first placement resets the progress deadline, however long it waited for a node.
    requireProgressByMs:
      placedAllocs === 0 && progressDeadlineMs > 0 ? nowMs + progressDeadlineMs : requireProgressByMs,
  };
}
