import type { Allocation } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, CSI_ATTACHMENTS, NODES, type CsiAttachmentRow } from '@steppe/state/internal';

/** The attachments that a drain removes from a node. @param stays - whether an allocation keeps its volumes */
export function leavingAttachments(
  reader: StateReader,
  nodeId: string,
  stays: (allocation: Allocation) => boolean,
): readonly CsiAttachmentRow[] {
  const attachments = [...reader.find(CSI_ATTACHMENTS, 'node', nodeId)];
  if (attachments.length === 0) return [];
  const staying = [...reader.find(ALLOCATIONS, 'node', nodeId)].filter(
    (each) => !isClientTerminal(each) && stays(each),
  );
  return attachments.filter((attachment) => !staying.some((each) => usesAttachment(each, attachment)));
}

export const usesAttachment = (
  { namespace, nodeId, csiClaims = [] }: Allocation,
  attachment: CsiAttachmentRow,
): boolean =>
  nodeId === attachment.nodeId &&
  namespace === attachment.namespace &&
  csiClaims.some(({ volumeId }) => volumeId === attachment.volumeId);

/** Whether the drains under way take all controllers of a plugin. */
export function losesAllControllers(reader: StateReader, pluginId: string): boolean {
  for (const { status, drain, csiControllerPlugins } of reader.find(NODES, 'csiController', pluginId)) {
    if (status === 'ready' && drain === undefined && csiControllerPlugins?.[pluginId]?.healthy === true) return false;
  }
  return true;
}
