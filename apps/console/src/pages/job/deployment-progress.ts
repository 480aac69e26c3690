import type { Deployment, DeploymentState, Job } from '@steppe/api';

export const ENDED: readonly Deployment['Status'][] = ['successful', 'failed', 'cancelled'];

export const isActive = ({ Status }: Pick<Deployment, 'Status'>): boolean => !ENDED.includes(Status);

export const hasCanaries = ({ DesiredCanaries, Promoted }: DeploymentState): boolean =>
  DesiredCanaries > 0 && !Promoted;

export const isPromotable = (group: DeploymentState): boolean =>
  hasCanaries(group) && group.HealthyAllocs >= group.DesiredCanaries;

/** Whether a deployment has canaries that only a user promotes. */
export const needsPromotion = (deployment: Deployment): boolean =>
  isActive(deployment) &&
  Object.values(deployment.TaskGroups ?? {}).some((group) => hasCanaries(group) && !group.AutoPromote);

/** How far a group has come. The parts add up to at most `total`. */
interface Progress {
  readonly text: string;
  readonly total: number;
  readonly healthy: number;
  readonly starting: number;
  readonly unhealthy: number;
}

/** The counters of a deployment include replaced allocations, so they can exceed what it wants. */
export function progressOf(group: DeploymentState): Progress {
  const { DesiredCanaries, DesiredTotal, PlacedAllocs, HealthyAllocs, UnhealthyAllocs } = group;
  const wanted = hasCanaries(group) ? DesiredCanaries : DesiredTotal;
  const healthy = Math.min(wanted, HealthyAllocs);
  const starting = Math.max(0, Math.min(wanted - healthy, PlacedAllocs - HealthyAllocs - UnhealthyAllocs));
  const canaries = wanted === 1 ? ' canary' : ' canaries';
  return {
    text: `${healthy} of ${wanted}${hasCanaries(group) ? canaries : ''} healthy`,
    total: Math.max(wanted, DesiredTotal),
    healthy,
    starting,
    unhealthy: Math.min(wanted - healthy - starting, UnhealthyAllocs),
  };
}

/** The version that a failed deployment has reverted its job to. */
export function revertedTo({ StatusDescription }: Pick<Deployment, 'StatusDescription'>): number | undefined {
  const [, version] = / - rolling back to job version (\d+)$/.exec(StatusDescription) ?? [];
  return version === undefined ? undefined : Number(version);
}

/** The failed deployment of the current version, or the one whose revert has created that. @param deployments - newest first */
export function failedDeployment(
  { Version }: Pick<Job, 'Version'>,
  deployments: readonly Deployment[],
): Deployment | undefined {
  const current = deployments.find(({ JobVersion }) => JobVersion === Version);
  if (current?.Status === 'failed') return current;
  return deployments.find(
    (each) => each.Status === 'failed' && each.JobVersion === Version - 1 && revertedTo(each) !== undefined,
  );
}
