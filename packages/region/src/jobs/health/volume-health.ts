import type { Job } from '@steppe/domain';
import { MAX_EXPLAINED_GROUPS } from '@steppe/scheduler/internal';
import { EVALUATIONS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';
import { absentVolume } from '../../volumes/absent-volumes.js';
import { describeLocation } from '../../volumes/volume-locations.js';
import { explain, quoted, sanitized, type JobHealth } from './health.js';

/** Replaces the reason of a job that waits for the node with its volume. A service is then out of order, not merely queued. */
export function withVolumeReason(
  health: JobHealth,
  job: Job,
  { reader, didReadNodes }: { readonly reader: StateReader; readonly didReadNodes: () => void },
): JobHealth {
  const { status, allocationId, evaluationId = '', deploymentId = '' } = health;
  const isBatch = job.type.endsWith('batch');
  if (!['failing', 'blocked', 'degraded'].includes(status) || (isBatch && job.status === 'dead')) return health;
  // The failure of a task is a reason of its own.
  if (allocationId !== undefined && reader.get(ALLOCATIONS, allocationId)?.clientStatus !== 'unknown') return health;
  // A failed deployment tries no further placements, so the return of a volume would change nothing.
  const isWaiting = allocationId !== undefined || evaluationId !== '';
  if (!isWaiting && reader.get(DEPLOYMENTS, deploymentId)?.status === 'failed') return health;
  const groups = job.taskGroups.filter(
    ({ name, volumes }) => name === (health.group ?? name) && Object.keys(volumes).length > 0,
  );
  if (groups.length > 0) didReadNodes();
  for (const group of groups.slice(0, MAX_EXPLAINED_GROUPS)) {
    const failure = reader.get(EVALUATIONS, evaluationId)?.failedTgAllocs[group.name];
    const volume = absentVolume(reader, { job, group, failure });
    if (volume === undefined) continue;
    return sanitized({
      ...health,
      status: status === 'blocked' && !isBatch ? 'failing' : status,
      ...explain('volume', `Group ${quoted(group.name)} waits for its data: ${describeLocation(volume)}`),
      group: group.name,
      volume,
    });
  }
  return health;
}
