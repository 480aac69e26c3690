import { isWriteClaim } from '@steppe/domain/csi/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, type CsiAttachmentRow } from '@steppe/state/internal';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { hasSafeguard } from '../settings/safeguards.js';
import { isNodeLost, type HeldClaim } from './claims.js';

export const HOLD_PROBLEM =
  'the node is unreachable, and its task may still write. Bring it back, or switch it off and run "steppe volume detach -force"';

/** Whether a volume stays on a lost node, although its writer may have been stopped or purged. */
export const isHeld = (reader: StateReader, { heldBy, nodeId }: CsiAttachmentRow): boolean =>
  heldBy !== undefined && hasSafeguard(reader, 'holdCsiVolumes') && isNodeLost(reader, nodeId);

/** The only writer of an attachment that is in use, if its group has `replace = false`. */
export function findHolder(
  reader: StateReader,
  { heldBy }: CsiAttachmentRow,
  users: readonly HeldClaim[],
): string | undefined {
  if (!hasSafeguard(reader, 'holdCsiVolumes')) return undefined;
  const writers = users.filter(({ claim }) => isWriteClaim(claim) && claim.accessMode !== 'multi-node-multi-writer');
  if (writers.length === 0) {
    // Only these statuses come from the node itself.
    const hasEnded = ['complete', 'failed'].includes(reader.get(ALLOCATIONS, heldBy ?? '')?.clientStatus ?? '');
    return hasEnded ? undefined : heldBy;
  }
  return writers.find(({ allocation }) => {
    const group = jobOfAllocation(reader, allocation)?.taskGroups.find(({ name }) => name === allocation.taskGroup);
    return group?.disconnect?.replace === false;
  })?.allocation.id;
}

export function withHolder(row: CsiAttachmentRow, heldBy: string | undefined): CsiAttachmentRow {
  const { heldBy: _, ...rest } = row;
  return heldBy === undefined ? rest : { ...rest, heldBy };
}
