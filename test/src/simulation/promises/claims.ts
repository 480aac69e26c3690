// The answer to a claim on a CSI volume is true.
import { isDeepStrictEqual } from 'node:util';
import type { CsiCall } from '@steppe/domain/csi/internal';
import { ALLOCATIONS, CSI_ATTACHMENTS, csiAttachmentKey, NODES } from '@steppe/state/internal';
import { collide, CSI_LABEL, isSingleNode, PLUGIN, useOf, type VolumeUse } from '../csi/volume-uses.js';
import type { Claim } from '../network.js';
import { allocationsOn, csiVolumeIn, hasEnded, isLive, label } from '../rows.js';
import { MINUTE, SECOND } from '../time.js';
import { expectThat, type View } from './ledger.js';
import { specOf, volumeUses } from './room.js';

const ATTACH_DEADLINE_MS = 10 * MINUTE;

/** A disk is attached with the mount options of one of its users on that node. */
export function checkCall(view: View, { method, request }: CsiCall): void {
  if (method !== 'ControllerPublishVolume') return;
  const asked = allocationsOn(view.state, request.externalNodeId)
    .filter(
      ({ csiClaims }) => csiVolumeIn(view.state, csiClaims?.[0]?.volumeId ?? '')?.externalId === request.externalId,
    )
    .map((each) => specOf(view, each).group.volumes[CSI_LABEL]?.mountOptions?.fsType ?? '');
  const isRight = asked.length === 0 || asked.includes(request.capability.fsType);
  expectThat(isRight, 'a volume is attached as its job asks', request.externalId);
}

export function checkClaim(view: View, { nodeId: asker, allocId, reply, waitedMs }: Claim): void {
  const { state, region, ledger } = view;
  const allocation = state.get(ALLOCATIONS, allocId);
  if (allocation?.nodeId !== asker)
    return expectThat(reply.status === 'refused', 'a node gets only its own volumes', `${asker} for ${allocId}`);
  const use = useOf(specOf(view, allocation).group, allocation);
  if (use === undefined) return expectThat(reply.status === 'refused', 'a node gets only its own volumes', allocId);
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
    // The data of a single writer is safe only once its node has unmounted the volume.
    const isSingleWriter = ({ accessMode }: Pick<VolumeUse, 'accessMode'>): boolean =>
      accessMode.endsWith('single-writer');
    const isLeaving = attachments.some((each) => each.status === 'detaching' && isSingleWriter(each));
    expectTrue(use.readOnly || !isSingleWriter(use) || !isLeaving);
    const { fsType = '', mountFlags = [] } = specOf(view, allocation).group.volumes[CSI_LABEL]?.mountOptions ?? {};
    expectTrue(capability.fsType === fsType && capability.mountFlags.join() === mountFlags.join());
    // Writers may share the staged mount, so the `ro` of one group must stay out of it.
    const isShared = mountFlags.includes('ro') && capability.accessMode.endsWith('writer');
    expectTrue(
      isDeepStrictEqual(reply.grant.stagingFlags, isShared ? mountFlags.filter((flag) => flag !== 'ro') : undefined),
    );
    return expectTrue(
      !isOver && !isAway && here?.status === 'attached' && readOnly === use.readOnly && serves(capability),
    );
  }
  const sinceMs = ledger.createdAtMs.get(here ? csiAttachmentKey(here) : '') ?? Infinity;
  const outage = region.storage.outages.get(volume?.externalId ?? '');
  if (reply.status === 'refused') {
    // Without a controller, another node would be no better.
    const hasErrors =
      Math.max(region.storage.faultyUntilMs, outage?.untilMs ?? 0) > sinceMs + ATTACH_DEADLINE_MS - MINUTE;
    const hasFailed =
      !region.storage.disks.has(volume?.externalId ?? '') ||
      (hasErrors && region.nowMs - sinceMs >= ATTACH_DEADLINE_MS);
    return expectTrue(isOver || (hasFailed && here?.status === 'attaching'));
  }
  // The first call shows that a disk is gone, and other errors count after a deadline.
  const isGone = !region.storage.disks.has(volume?.externalId ?? '');
  const patienceMs = MINUTE + (isGone ? 0 : ATTACH_DEADLINE_MS);
  const isHopeless =
    here?.status === 'attaching' &&
    (isGone || region.storage.isBroken(volume?.externalId ?? '')) &&
    region.storage.faultyUntilMs === 0 &&
    node?.csiControllerPlugins?.[PLUGIN]?.healthy === true &&
    !isAway &&
    allocation.createIndex < here.createIndex &&
    [region.electedAtMs, region.failedWriteAtMs, ledger.changedAtMs.get(nodeId), sinceMs, outage?.fromMs].every(
      (atMs = 0) => region.nowMs - atMs > patienceMs,
    );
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
  // A writer is recorded in the commit after that of its attachment, and the wait of a call can end between the two.
  const isUnrecorded =
    here?.status === 'attached' && here.heldBy === undefined && !use.readOnly && /recording/.test(reply.reason);
  expectTrue(
    !isOver &&
      (isAway ||
        isHeld ||
        isUnrecorded ||
        (here === undefined ? lacksPlugin : here.status !== 'attached' || !serves(here))),
  );
}
