// The answer to a claim on a CSI volume is true.
import type { CsiClaimReply } from '@steppe/domain/csi/internal';
import { ALLOCATIONS, NODES } from '@steppe/state';
import { CSI_ATTACHMENTS, csiAttachmentKey } from '@steppe/state/internal';
import { collide, CSI_LABEL, isSingleNode, PLUGIN, useOf, type VolumeUse } from '../csi/volume-uses.js';
import { csiVolumeIn, hasEnded, isLive, label } from '../rows.js';
import { MINUTE, SECOND } from '../time.js';
import { expectThat, type View } from './ledger.js';
import { specOf, volumeUses } from './room.js';

export function checkClaim(view: View, allocId: string, reply: CsiClaimReply, waitedMs: number): void {
  const { state, region, ledger } = view;
  const allocation = state.get(ALLOCATIONS, allocId);
  const use = allocation && useOf(specOf(view, allocation).group, allocation);
  if (allocation === undefined || use === undefined) return;
  const { volumeId, nodeId } = use;
  const [volume, node] = [csiVolumeIn(state, volumeId), state.get(NODES, nodeId)];
  const attachments = state.rows(CSI_ATTACHMENTS).filter((each) => each.volumeId === volumeId);
  const here = attachments.find((each) => each.nodeId === nodeId);
  const isOver =
    hasEnded(allocation) || volume?.isDeleting !== false || (!isLive(allocation) && here?.status !== 'attached');
  const isAway = node?.status !== 'ready' && node?.status !== 'initializing';
  const expectTrue = (isTrue: boolean): void =>
    expectThat(isTrue, 'the answer to a claim is true', `${label(allocation)}: ${JSON.stringify(reply)}`);
  const serves = (each: Pick<VolumeUse, 'accessMode' | 'attachmentMode'>): boolean =>
    each.attachmentMode === use.attachmentMode &&
    (use.readOnly ? isSingleNode(each) === isSingleNode(use) : each.accessMode === use.accessMode);
  // The call returns as soon as there is news, and otherwise blocks, so that the node does not poll.
  expectTrue(
    reply.status === 'waiting'
      ? waitedMs >= 3 * SECOND
      : reply.status === 'refused' || waitedMs === 0 || region.time.idleMs === 0,
  );
  if (reply.status === 'granted') {
    const { readOnly, capability } = reply.grant;
    const older = state
      .rows(ALLOCATIONS)
      .filter(
        (each) =>
          !hasEnded(each) &&
          each.createIndex < allocation.createIndex &&
          state.get(NODES, each.nodeId)?.status === 'ready',
      );
    expectTrue(!volumeUses(view, older).some((other) => collide(use, other)));
    const { fsType = '', mountFlags = [] } = specOf(view, allocation).group.volumes[CSI_LABEL]?.mountOptions ?? {};
    expectTrue(capability.fsType === fsType && capability.mountFlags.join() === mountFlags.join());
    return expectTrue(
      !isOver && !isAway && here?.status === 'attached' && readOnly === use.readOnly && serves(capability),
    );
  }
  if (reply.status === 'refused') {
    const sinceMs = ledger.createdAtMs.get(here ? csiAttachmentKey(here) : '') ?? Infinity;
    const hasFailed = !region.storage.disks.has(volume?.externalId ?? '') || region.nowMs - sinceMs >= 10 * MINUTE;
    return expectTrue(isOver || (hasFailed && here?.status === 'attaching'));
  }
  // The first call has shown that the disk is gone.
  const isHopeless =
    here?.status === 'attaching' &&
    !region.storage.disks.has(volume?.externalId ?? '') &&
    region.storage.faultyUntilMs === 0 &&
    node?.csiControllerPlugins?.[PLUGIN]?.healthy === true &&
    !isAway &&
    allocation.createIndex < here.createIndex &&
    [
      region.electedAtMs,
      region.failedWriteAtMs,
      ledger.changedAtMs.get(nodeId),
      ledger.createdAtMs.get(csiAttachmentKey(here)),
    ].every((atMs = 0) => region.nowMs - atMs > MINUTE);
  expectTrue(!isHopeless);
  const others = state
    .rows(ALLOCATIONS)
    .filter((each) => each !== allocation && !hasEnded(each) && each.createIndex <= allocation.createIndex);
  const isHeld =
    volumeUses(view, others).some((other) => collide(use, other)) ||
    attachments.some((each) => each !== here && collide(use, { ...each, readOnly: false }));
  const [, status] = /^(attached|attaching|detaching) /.exec(reply.reason) ?? [];
  expectTrue(status === undefined || attachments.some((each) => each.status === status));
  const lacksPlugin = node?.csiNodePlugins?.[PLUGIN]?.healthy !== true;
  expectTrue(
    !isOver && (isAway || isHeld || (here === undefined ? lacksPlugin : here.status !== 'attached' || !serves(here))),
  );
}
