import type { Allocation, Deployment } from '@steppe/domain';
import type { GroupDeployment } from '@steppe/domain/internal';

/**
 * Updates a deployment's counters for a reported allocation health, even if the deployment is terminal.
 * @param before - the allocation before the report
 */
export function withHealth(
  deployment: Deployment,
  before: Pick<Allocation, 'deploymentStatus'>,
  after: Pick<Allocation, 'deploymentStatus' | 'taskGroup'>,
  nowMs: number,
): Deployment {
  const group = deployment.taskGroups[after.taskGroup];
  const was = before.deploymentStatus?.healthy;
  const is = after.deploymentStatus?.healthy;
  // Nomad: an allocation that was unhealthy once never counts as healthy.
  if (group === undefined || is === undefined || was === is || was === false) return deployment;
  const counted = is ? withHealthy(group, nowMs) : withUnhealthy(group, was === true);
  return {
    ...deployment,
    taskGroups: { ...deployment.taskGroups, [after.taskGroup]: counted },
    modifyTimeMs: nowMs,
  };
}

const withHealthy = (group: GroupDeployment, nowMs: number): GroupDeployment => ({
  ...group,
  healthyAllocs: group.healthyAllocs + 1,
  requireProgressByMs:
    group.progressDeadlineMs === 0 ? 0 : Math.max(group.requireProgressByMs, nowMs + group.progressDeadlineMs),
});

const withUnhealthy = (group: GroupDeployment, wasHealthy: boolean): GroupDeployment => ({
  ...group,
  healthyAllocs: group.healthyAllocs - (wasHealthy ? 1 : 0),
  unhealthyAllocs: group.unhealthyAllocs + 1,
});
