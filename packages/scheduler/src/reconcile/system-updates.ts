import type { Allocation } from '@steppe/domain';
import { isCanarying, isTerminalAllocation, type GroupDeployment } from '@steppe/domain/internal';
import { canaryCount, progressAfter, rollingUpdate, type GroupWork } from '../deployments/group-progress.js';
import { updateLimit } from './update-limit.js';
import type { VersionChanges } from './version-changes.js';

/** How many allocations of a system job's group may be replaced now because the job has changed. */
export interface SystemUpdateStep {
  readonly limit: number;
  /** Whether the next ones are canaries, or have to wait until these are promoted. */
  readonly isCanarying: boolean;
  /** The canaries that the group lacks beyond `limit`, as during a pause. Only the replacements of failed ones become such. */
  readonly heldCanaries?: number;
  /** The group's part of the deployment after the plan; `undefined` if it has none. */
  readonly progress: GroupDeployment | undefined;
}

export function systemUpdateStep(work: GroupWork, { inPlace, destructive }: VersionChanges): SystemUpdateStep {
  const { job, group, deployments, allocations } = work;
  const { current } = deployments;
  const strategy = rollingUpdate(job, group);
  // The number of canaries is a percentage of the nodes.
  const desiredCanaries = Math.min(
    strategy?.maxParallel ?? 0,
    Math.ceil((canaryCount(work) * destructive.length) / 100),
  );
  const progress = progressAfter(work, { desiredTotal: 0, desiredCanaries });
  const limit = updateLimit(strategy, current, allocations, inPlace);
  if (progress === undefined || !isCanarying(progress)) return { limit, isCanarying: false, progress };
  const lacking = progress.desiredCanaries - liveCanaries(progress, allocations);
  const allowed = Math.max(0, Math.min(limit, lacking));
  return { limit: allowed, isCanarying: true, heldCanaries: lacking - allowed, progress };
}

function liveCanaries({ placedCanaries }: GroupDeployment, allocations: readonly Allocation[]): number {
  const canaries = new Set(placedCanaries);
  return allocations.filter((each) => canaries.has(each.id) && !isTerminalAllocation(each)).length;
}
