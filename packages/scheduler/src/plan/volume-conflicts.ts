import type { Allocation, Job, Plan, TaskGroup } from '@steppe/domain';
import { isClientTerminal, volumeName } from '@steppe/domain/internal';
import { hasRivalWriter, isOfGroup, usableVolume } from '../feasibility/volumes.js';
import type { SchedulingState } from '../state/scheduling-state.js';

/**
 * Finds nodes on which a plan places an allocation whose volume cannot be used: it is being deleted, or another
 * allocation has claimed it since the plan was made.
 */
export function volumeConflicts(
  state: SchedulingState,
  { job, nodeUpdate, nodeAllocation }: Pick<Plan, 'job' | 'nodeUpdate' | 'nodeAllocation'>,
): ReadonlyMap<string, string> {
  const conflicts = new Map<string, string>();
  const groupOf = groupFinder(state);
  for (const [nodeId, placed] of Object.entries(nodeAllocation)) {
    for (const each of placed) {
      // Only new allocations have no index yet.
      const group = each.createIndex === 0 ? groupOf(each) : undefined;
      if (group !== undefined && lacksCsiVolume(state, each)) conflicts.set(nodeId, unavailable(each));
      const requests = Object.values(group?.volumes ?? {}).filter(({ type }) => type === 'host');
      if (requests.length === 0) continue;
      const node = state.node(nodeId);
      const isUsable = requests.every(
        (request) => node !== undefined && usableVolume(node, volumeName(request, each), state) !== undefined,
      );
      if (!isUsable) conflicts.set(nodeId, unavailable(each));
      const gone = new Set([each.id, ...(nodeUpdate[nodeId] ?? []).map(({ allocationId }) => allocationId)]);
      const others = [...state.allocationsOfNode(nodeId), ...placed].filter(
        (other) => !isClientTerminal(other) && !gone.has(other.id),
      );
      const isShared = requests.some((request) => {
        if (request.sticky && others.some((other) => isOfGroup(other, job, each.taskGroup))) return true;
        const isDynamic = node?.hostVolumes?.[volumeName(request, each)]?.created !== undefined;
        return isDynamic && !request.readOnly && hasRivalWriter(each, request, others, state);
      });
      if (isShared) conflicts.set(nodeId, `another allocation uses the volume of allocation "${each.name}"`);
    }
  }
  return conflicts;
}

const unavailable = ({ name }: Allocation): string => `a volume of allocation "${name}" is not available`;

const lacksCsiVolume = ({ csi }: SchedulingState, { namespace, csiClaims }: Allocation): boolean =>
  csiClaims?.some(({ volumeId }) => csi.volume(namespace, volumeId)?.isDeleting !== false) === true;

/** Looks up the groups of allocations. Most allocations of a plan belong to the same version of their job. */
export function groupFinder(state: SchedulingState): (allocation: Allocation) => TaskGroup | undefined {
  const jobs = new Map<number, Job | undefined>();
  return ({ namespace, jobId, jobModifyIndex, taskGroup }) => {
    if (!jobs.has(jobModifyIndex)) {
      jobs.set(jobModifyIndex, state.jobVersion(namespace, jobId, jobModifyIndex) ?? state.job(namespace, jobId));
    }
    return jobs.get(jobModifyIndex)?.taskGroups.find(({ name }) => name === taskGroup);
  };
}
