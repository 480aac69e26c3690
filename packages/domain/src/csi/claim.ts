import { flag, text, wireSchema, type WireOf } from '../wire/wire-schema.js';

/** An allocation's use of a CSI volume of its namespace. It is part of the allocation, and so cannot outlive it. */
export const CSI_CLAIM_WIRE = wireSchema({
  volumeId: text('VolumeID'),
  readOnly: flag('ReadOnly'),
  accessMode: text('AccessMode'),
  attachmentMode: text('AttachmentMode'),
});
export type CsiClaim = WireOf<typeof CSI_CLAIM_WIRE>;

type Access = Pick<CsiClaim, 'readOnly' | 'accessMode'>;

export const isWriteClaim = ({ readOnly, accessMode }: Access): boolean =>
  !readOnly && !accessMode.endsWith('reader-only');

export const isSingleNodeMode = (accessMode: string): boolean => accessMode.startsWith('single-node');

/** Whether two allocations must not use a volume at the same time. The stricter access mode decides. */
export function claimsConflict(a: Access, b: Access, isSameNode: boolean): boolean {
  const both = [a, b];
  if (!isSameNode && both.some(({ accessMode }) => isSingleNodeMode(accessMode))) return true;
  return both.every(isWriteClaim) && both.some(({ accessMode }) => accessMode !== 'multi-node-multi-writer');
}

/** Whether `mount_flags` ask for a read-only mount. An entry may have several flags. */
export const hasReadOnlyFlag = (mountFlags: readonly string[]): boolean =>
  mountFlags.some((entry) => entry.split(',').includes('ro'));
