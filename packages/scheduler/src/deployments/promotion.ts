import type { Allocation, Deployment } from '@steppe/domain';
import { isCanarying, isServerTerminal, isTerminalAllocation, updateOrder } from '@steppe/domain/internal';
import type { DeploymentChange, DeploymentView } from './deployment-store.js';
import { withResetDeadline } from './progress-deadline.js';
import { runningText } from './running-deployment.js';

/** A promotion, or why it is not possible. */
export interface Promotion {
  readonly change: DeploymentChange;
  /** A sentence for each group with too few healthy canaries; none if the promotion is possible. */
  readonly problems: readonly string[];
}

/** Promotes the canaries of groups, so that the other allocations of these groups are updated as well. */
export function promotion(
  {
    deployment,
    allocations,
    job,
  }: Pick<DeploymentView, 'deployment' | 'allocations'> & Partial<Pick<DeploymentView, 'job'>>,
  { groups, nowMs }: { readonly groups: readonly string[] | 'all'; readonly nowMs: number },
): Promotion {
  const taskGroups: Record<string, Deployment['taskGroups'][string]> = { ...deployment.taskGroups };
  const canaries: Allocation[] = [];
  const problems: string[] = [];
  // Groups that wait for each other are promoted in turn, and the earlier canaries may be gone by then.
  const takesTurns = job !== undefined && updateOrder(job).size > 0;
  for (const [name, group] of Object.entries(deployment.taskGroups)) {
    if (groups !== 'all' && !groups.includes(name)) continue;
    const placed = new Set(group.placedCanaries);
    const own = allocations.filter((each) => placed.has(each.id) && !isServerTerminal(each));
    const healthy = own.filter(isHealthy);
    if (healthy.length < group.desiredCanaries && !(takesTurns && group.promoted)) {
      problems.push(`Task group "${name}" has ${healthy.length}/${group.desiredCanaries} healthy allocations`);
    }
    canaries.push(...own.filter(({ deploymentStatus }) => deploymentStatus?.canary === true));
    taskGroups[name] = { ...withResetDeadline(group, nowMs), promoted: true };
  }
  const promoted = { ...deployment, taskGroups };
  const isRunning = deployment.status === 'running' && !Object.values(taskGroups).some(isCanarying);
  return {
    change: {
      deployment: isRunning ? { ...promoted, statusDescription: runningText(promoted) } : promoted,
      allocations: canaries.map(asOrdinary),
    },
    problems,
  };
}

/** Promotes all canaries of a deployment with `auto_promote`, once they are healthy. */
export function automaticPromotion(view: DeploymentView, nowMs: number): DeploymentChange | undefined {
  const { status, taskGroups } = view.deployment;
  const groups = Object.values(taskGroups).filter(({ desiredCanaries }) => desiredCanaries > 0);
  // A paused deployment is never promoted automatically.
  if (status !== 'running' || !groups.some(isCanarying) || !groups.every(({ autoPromote }) => autoPromote)) {
    return undefined;
  }
  const { change, problems } = promotion(view, { groups: 'all', nowMs });
  return problems.length === 0 ? change : undefined;
}

/** Health is decided once, so it says nothing about a canary whose node is disconnected. */
const isHealthy = (allocation: Allocation): boolean =>
  allocation.deploymentStatus?.healthy === true &&
  !isTerminalAllocation(allocation) &&
  allocation.clientStatus !== 'unknown';

const asOrdinary = (canary: Allocation): Allocation => ({
  ...canary,
  deploymentStatus: canary.deploymentStatus && { ...canary.deploymentStatus, canary: false },
});
