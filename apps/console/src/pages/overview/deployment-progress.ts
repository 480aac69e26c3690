import type { Deployment, DeploymentState } from '@steppe/api';
import { hasCanaries } from '../job/deployment-progress.js';

interface Progress {
  /** Allocations; only canaries while there are some to promote. */
  readonly healthy: number;
  readonly unhealthy: number;
  readonly desired: number;
  readonly text: string;
  readonly needsPromotion: boolean;
}

export function progressOf({ TaskGroups, Status }: Pick<Deployment, 'TaskGroups' | 'Status'>): Progress {
  const all = Object.values(TaskGroups ?? {});
  const canarying = all.filter(hasCanaries);
  const isCanarying = canarying.length > 0;
  const sum = (count: (group: DeploymentState) => number): number =>
    (isCanarying ? canarying : all).reduce((total, group) => total + count(group), 0);
  const desiredIn = (group: DeploymentState): number => (isCanarying ? group.DesiredCanaries : group.DesiredTotal);
  const desired = sum(desiredIn);
  const healthy = sum((group) => Math.min(group.HealthyAllocs, desiredIn(group)));
  // Replacements can fail too, so that there are more failures than places.
  const unhealthy = Math.min(
    desired - healthy,
    sum(({ UnhealthyAllocs }) => UnhealthyAllocs),
  );
  const noun = isCanarying ? (desired === 1 ? ' canary' : ' canaries') : '';
  return {
    healthy,
    unhealthy,
    desired,
    text: `${healthy} of ${desired}${noun} healthy`,
    needsPromotion: Status === 'running' && healthy === desired && canarying.some(({ AutoPromote }) => !AutoPromote),
  };
}
