import type { Allocation, TaskGroup } from '@steppe/domain';
import type { MigrateStrategy } from '@steppe/domain/internal';

/** Time for a node's health report to arrive before the server decides without it, milliseconds. */
const REPORT_GRACE_MS = 5_000;

type HealthRules = Pick<MigrateStrategy, 'healthCheck' | 'minHealthyTimeMs' | 'healthyDeadlineMs'>;

const DEFAULT_RULES: HealthRules = { healthCheck: 'checks', minHealthyTimeMs: 10_000, healthyDeadlineMs: 300_000 };

/**
 * The time from which a service allocation counts as running steadily, in Unix milliseconds; `Infinity` if it must
 * change first.
 * @param group - the group in the allocation's version of the job
 */
export function availableFromMs(allocation: Allocation, group: TaskGroup | undefined): number {
  const { clientStatus, deploymentStatus, taskStates, createTimeMs, modifyTimeMs } = allocation;
  if (clientStatus !== 'running' || Object.values(taskStates).some(({ failed }) => failed)) return Infinity;
  if (deploymentStatus?.healthy === true) return 0;
  const { healthCheck, minHealthyTimeMs, healthyDeadlineMs } = rulesOf(allocation, group);
  const stableMs = runningSinceMs(allocation) + minHealthyTimeMs;
  if (deploymentStatus?.healthy === false) return stableMs;
  // Health may never be reported: early releases report none, and with `manual` it is up to the operator.
  const overdueMs = Math.max(stableMs, createTimeMs + healthyDeadlineMs) + REPORT_GRACE_MS;
  if (healthCheck !== 'task_states' && hasChecks(group)) return overdueMs;
  return Math.min(overdueMs, modifyTimeMs + minHealthyTimeMs + REPORT_GRACE_MS);
}

/** The rules that the node applies, so that the server never decides before it. */
function rulesOf({ deploymentId }: Allocation, group: TaskGroup | undefined): HealthRules {
  const update = deploymentId === '' || group?.update?.healthCheck === 'manual' ? undefined : group?.update;
  return update ?? group?.migrate ?? DEFAULT_RULES;
}

function hasChecks(group: TaskGroup | undefined): boolean {
  const owners = group === undefined ? [] : [group, ...group.tasks];
  return owners.some(({ services }) => services.some(({ checks }) => checks.length > 0));
}

/** The last start of a task, clamped to server timestamps because the node's clock may be wrong. */
function runningSinceMs({ taskStates, createTimeMs, modifyTimeMs }: Allocation): number {
  const starts = Object.values(taskStates).map(({ state, startedAtMs }) =>
    state === 'pending' && startedAtMs > 0 ? modifyTimeMs : startedAtMs,
  );
  return Math.min(modifyTimeMs, Math.max(createTimeMs, ...starts));
}
