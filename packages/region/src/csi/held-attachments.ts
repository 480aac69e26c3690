import { isWriteClaim } from '@steppe/domain/csi/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, type CsiAttachmentRow } from '@steppe/state/internal';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { isNodeLost, type HeldClaim } from './claims.js';

export function holdProblem({ namespace, volumeId, nodeId, usesController }: CsiAttachmentRow): string {
  // The ID is quoted if necessary, because a shell would read the brackets of a `per_alloc` volume as a pattern.
  const volume = /^[\w.-]+$/.test(volumeId) ? volumeId : `'${volumeId}'`;
  const command = `steppe volume detach -force -namespace=${namespace} ${volume} ${nodeId}`;
  const failover = usesController
    ? ''
    : '. A group with disconnect { stop_on_client_after = "1m" } does not wait for that';
  return `the node is unreachable, and its task may still write. Bring it back, or switch it off and run "${command}"${failover}`;
}

/** Whether a volume stays on a lost node, although its writer may have been stopped or purged. */
export const isHeld = (reader: StateReader, { heldBy, nodeId }: CsiAttachmentRow): boolean =>
  heldBy !== undefined && isNodeLost(reader, nodeId);

/**
 * Finds the writer that would keep an attachment if its node were lost. No such writer is needed if detaching fences
 * the node, or if the node stops the task by itself, unless the group has `replace = false`.
 */
export function findHolder(
  reader: StateReader,
  { heldBy, usesController }: CsiAttachmentRow,
  users: readonly HeldClaim[],
): string | undefined {
  const writers = users.filter(({ claim }) => isWriteClaim(claim) && claim.accessMode !== 'multi-node-multi-writer');
  if (writers.length === 0) {
    // Only these statuses come from the node itself.
    const hasEnded = ['complete', 'failed'].includes(reader.get(ALLOCATIONS, heldBy ?? '')?.clientStatus ?? '');
    return hasEnded ? undefined : heldBy;
  }
  return writers.find(({ allocation }) => {
    const group = jobOfAllocation(reader, allocation)?.taskGroups.find(({ name }) => name === allocation.taskGroup);
    const { replace, stopOnClientAfterMs = 0 } = group?.disconnect ?? {};
    return replace === false || (!usesController && stopOnClientAfterMs === 0);
  })?.allocation.id;
}

export function withHolder(row: CsiAttachmentRow, heldBy: string | undefined): CsiAttachmentRow {
  const { heldBy: _, ...rest } = row;
  return heldBy === undefined ? rest : { ...rest, heldBy };
}
