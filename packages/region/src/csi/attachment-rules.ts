import type { Allocation } from '@steppe/domain';
import { isClientTerminal, isServerTerminal, volumeName, type VolumeRequest } from '@steppe/domain/internal';
import {
  claimsConflict,
  isSingleNodeMode,
  isWriteClaim,
  type CsiClaim,
  type CsiClaimReply,
  type CsiGrant,
} from '@steppe/domain/csi/internal';
import type { StateReader, Unindexed } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_ATTACHMENTS,
  CSI_VOLUMES,
  csiAttachmentKey,
  csiRivalsValue,
  csiVolumeKey,
  NODES,
  type CsiAttachmentRow,
  type CsiVolumeRow,
} from '@steppe/state/internal';
import { csiHoldProblem } from '../import/csi-holds.js';
import { usesAttachment } from '../nodes/drained-volumes.js';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { unreadableIn } from '../unreadable/unreadable-rows.js';
import { claimsAmong, isNodeLost, type HeldClaim } from './claims.js';
import { findHolder, holdProblem, isHeld } from './held-attachments.js';
import { chooseMountFlags, mountFlagsProblem } from './mount-flags.js';
import { controllerCapabilities } from './plugin-calls.js';
import { hasController } from './plugins.js';
import { openVolumeSecrets } from './volume-secrets.js';

export type ClaimDecision =
  | CsiClaimReply
  | { readonly status: 'attach'; readonly attachment: Unindexed<CsiAttachmentRow> };

export const UNREADABLE_SECRETS = 'the secrets of the volume cannot be decrypted';

const waiting = (reason: string): CsiClaimReply => ({ status: 'waiting', reason });
const refused = (reason: string): CsiClaimReply => ({ status: 'refused', reason });

/** The `volume` blocks of an allocation's group, by label. */
export function volumeRequestsOf(reader: StateReader, allocation: Allocation): Readonly<Record<string, VolumeRequest>> {
  const group = jobOfAllocation(reader, allocation)?.taskGroups.find(({ name }) => name === allocation.taskGroup);
  return group?.volumes ?? {};
}

/** Decides whether an allocation may mount a volume now, and what has to happen first. */
export function decideClaim(reader: StateReader, allocation: Allocation, request: VolumeRequest): ClaimDecision {
  const { namespace, nodeId } = allocation;
  const { readOnly, accessMode, attachmentMode } = request;
  const volumeId = volumeName(request, allocation);
  const held = { allocation, claim: { volumeId, readOnly, accessMode, attachmentMode } };
  const volume = reader.get(CSI_VOLUMES, csiVolumeKey(namespace, volumeId));
  const attachment = reader.get(CSI_ATTACHMENTS, csiAttachmentKey({ nodeId, namespace, volumeId }));
  if (isClientTerminal(allocation)) return refused(`the allocation is ${allocation.clientStatus}`);
  // Poststop tasks may still use a volume that has not left the node.
  if (isServerTerminal(allocation) && attachment?.status !== 'attached') return refused('the allocation is stopped');
  if (!allocation.csiClaims?.some((claim) => claim.volumeId === volumeId))
    return refused('the allocation has no claim');
  if (volume === undefined) return refused('the volume does not exist');
  if (volume.isDeleting) return refused('the volume is being deleted');
  const flagsProblem =
    request.mountOptions && mountFlagsProblem(request, openVolumeSecrets(reader, volume)?.mountFlags ?? []);
  if (flagsProblem !== undefined) return refused(flagsProblem);
  if (isNodeLost(reader, nodeId)) return waiting('the node has missed its heartbeats');
  const conflict = csiHoldProblem(reader, volume, held.claim) ?? findConflict(reader, held);
  if (conflict !== undefined) return waiting(conflict);
  if (attachment === undefined) return newAttachment(reader, volume, allocation, held.claim);
  if (attachment.status !== 'attached' || !serves(attachment, held.claim))
    return waiting(describeAttachment(attachment));
  // The writer must be recorded first, because that is no longer possible once the node is lost.
  if (attachment.heldBy === undefined && findHolder(reader, attachment, [held]) !== undefined)
    return waiting('the servers are recording the writer');
  const grant = grantOf(reader, { volume, attachment, request });
  return grant === undefined ? refused(UNREADABLE_SECRETS) : { status: 'granted', grant };
}

/** The claims that keep an attachment. */
export function usersOf(reader: StateReader, attachment: CsiAttachmentRow): readonly HeldClaim[] {
  const users = [...reader.find(ALLOCATIONS, 'node', attachment.nodeId)].filter(
    (each) => !isClientTerminal(each) && usesAttachment(each, attachment),
  );
  return claimsAmong(reader, users, attachment.volumeId).filter(({ claim }) => serves(attachment, claim));
}

/** A volume is attached to a node in one mode, which readers can share with writers. */
function serves(
  { accessMode, attachmentMode }: Pick<CsiClaim, 'accessMode' | 'attachmentMode'>,
  claim: CsiClaim,
): boolean {
  if (attachmentMode !== claim.attachmentMode) return false;
  return isWriteClaim(claim)
    ? accessMode === claim.accessMode
    : isSingleNodeMode(accessMode) === isSingleNodeMode(claim.accessMode);
}

function findConflict(reader: StateReader, { allocation, claim }: HeldClaim): string | undefined {
  const { namespace, nodeId } = allocation;
  const key = csiVolumeKey(namespace, claim.volumeId);
  const rivals = csiRivalsValue(key, claim);
  const claims = claimsAmong(reader, reader.find(ALLOCATIONS, 'csiVolume', rivals), claim.volumeId);
  // Only the younger allocation waits, so that two cannot wait for each other.
  const rival = claims.find(
    (other) =>
      isOlder(other.allocation, allocation) && claimsConflict(claim, other.claim, other.allocation.nodeId === nodeId),
  )?.allocation;
  if (rival !== undefined) return `in use by allocation ${rival.id.slice(0, 8)} on node ${rival.nodeName}`;
  if (unreadableIn(reader, CSI_ATTACHMENTS).some((row) => row.key.endsWith(`/${key}`)))
    return 'a stored attachment of the volume cannot be read';
  for (const other of reader.find(CSI_ATTACHMENTS, 'volume', rivals)) {
    if (other.nodeId === nodeId) continue;
    if (isSingleNodeMode(claim.accessMode) || isSingleNodeMode(other.accessMode)) return describeAttachment(other);
    if (!claimsConflict(claim, { accessMode: other.accessMode, readOnly: false }, false)) continue;
    // Its last user may have been the single writer, whose data is safe only once it is unmounted.
    if (other.status === 'detaching' || usersOf(reader, other).length === 0) return describeAttachment(other);
    if (isHeld(reader, other)) return `${describeAttachment(other)}: ${holdProblem(other)}`;
  }
  return undefined;
}

const isOlder = (a: Allocation, b: Allocation): boolean =>
  a.createIndex === b.createIndex ? a.id < b.id : a.createIndex < b.createIndex;

export function describeAttachment({
  status,
  nodeName,
  accessMode,
  attachmentMode,
  problem,
}: CsiAttachmentRow): string {
  if (status === 'attached') return `attached to node ${nodeName} as ${accessMode}, ${attachmentMode}`;
  return `${status === 'attaching' ? 'attaching to' : 'detaching from'} node ${nodeName}${problem && `: ${problem}`}`;
}

export function newAttachment(
  reader: StateReader,
  volume: CsiVolumeRow,
  { nodeId, nodeName }: Pick<Allocation, 'nodeId' | 'nodeName'>,
  claim: CsiClaim,
): ClaimDecision {
  const { namespace, pluginId } = volume;
  const plugin = reader.get(NODES, nodeId)?.csiNodePlugins?.[pluginId];
  if (plugin === undefined) return waiting(`CSI plugin ${pluginId} is not running on this node`);
  if (!plugin.healthy) return waiting(`CSI plugin ${pluginId} is unhealthy on this node: ${plugin.healthDescription}`);
  const needsController = plugin.requiresController && hasController(reader, pluginId);
  const capabilities = needsController ? controllerCapabilities(reader, pluginId) : [];
  if (capabilities === undefined) return waiting(`CSI plugin ${pluginId} has no healthy controller`);
  const usesController = capabilities.includes('PUBLISH_UNPUBLISH_VOLUME');
  // A reader that comes first must not keep writers off its node.
  const writable = claim.accessMode.endsWith('reader-only')
    ? volume.requestedCapabilities.find((each) => each.accessMode.endsWith('writer') && serves(each, claim))
    : undefined;
  const { accessMode, attachmentMode } = writable ?? claim;
  return {
    status: 'attach',
    attachment: {
      namespace,
      volumeId: volume.id,
      nodeId,
      nodeName,
      externalNodeId: plugin.externalNodeId,
      pluginId,
      usesController,
      accessMode,
      attachmentMode,
      status: usesController ? 'attaching' : 'attached',
      publishContext: {},
      problem: '',
    },
  };
}

interface VolumeUse {
  readonly volume: CsiVolumeRow;
  readonly attachment: CsiAttachmentRow;
  readonly request: VolumeRequest | undefined;
}

/** The arguments of the plugin's calls; `undefined` if the secrets cannot be decrypted. */
export function grantOf(reader: StateReader, { volume, attachment, request }: VolumeUse): CsiGrant | undefined {
  const opened = openVolumeSecrets(reader, volume);
  if (opened === undefined) return undefined;
  const { namespace, volumeId, pluginId, accessMode, attachmentMode, publishContext } = attachment;
  const { fsType = '', mountFlags: ofJob = [] } = request?.mountOptions ?? {};
  const { mountFlags, stagingFlags } = chooseMountFlags(ofJob, opened.mountFlags);
  return {
    namespace,
    volumeId,
    pluginId,
    externalId: volume.externalId,
    capability: {
      accessMode,
      attachmentMode,
      fsType: fsType || volume.fsType,
      mountFlags,
    },
    ...(accessMode.endsWith('writer') && stagingFlags !== undefined && { stagingFlags }),
    readOnly: request !== undefined && !isWriteClaim(request),
    secrets: opened.secrets,
    context: volume.context,
    publishContext,
    expandTo: volume.needsNodeExpansion ? volume.capacity : 0,
  };
}
