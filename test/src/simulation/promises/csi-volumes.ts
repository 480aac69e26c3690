// Promises about CSI volumes, judged by what the nodes and the storage system have.
import type { Allocation, Node, TaskGroup } from '@steppe/domain';
import { ALLOCATIONS, CSI_ATTACHMENTS, CSI_VOLUMES, NODES, type CsiAttachmentRow } from '@steppe/state/internal';
import type { Mount } from '../csi/model-mounts.js';
import { collide, CSI_LABEL, isSingleNode, PLUGIN } from '../csi/volume-uses.js';
import { allocationsOn, csiVolumeIn, deadlineOf, hasEnded, isLive, label } from '../rows.js';
import { MINUTE } from '../time.js';
import { expectThat, Violation, type View } from './ledger.js';
import { volumeUses } from './room.js';

/** Runs after each commit, mount and call to the storage system. */
export function checkVolumeSafety(view: View): void {
  const { state, region } = view;
  if (state.tableIndex(CSI_VOLUMES) === 0) return;
  recordAbandoned(view);
  const mounts = trustedMounts(view);
  for (const mount of mounts) {
    const disk = region.storage.disks.get(mount.externalId);
    const user = label(mount.task.allocation);
    if (disk === undefined) throw new Violation('no volume is deleted in use', user);
    if (mount.needsAttachment && !disk.has(mount.nodeId)) throw new Violation('a mounted volume is attached', user);
    const rival = mounts.find((other) => other !== mount && collide(mount, other) && areActive([mount, other]));
    if (rival !== undefined)
      throw new Violation('no volume has conflicting users', `${user} and ${label(rival.task.allocation)}`);
  }
  for (const [id, disk] of region.storage.disks) {
    if (disk.size > 1 && [...disk.values()].some((accessMode) => isSingleNode({ accessMode })))
      throw new Violation('a single-node volume is attached once', id);
  }
  const uses = volumeUses(view, state.rows(ALLOCATIONS).filter(isLive));
  for (const use of uses) {
    if (csiVolumeIn(state, use.volumeId)?.isDeleting !== false)
      throw new Violation('no volume is deleted in use', use.volumeId);
    if (uses.some((other) => other !== use && collide(use, other)))
      throw new Violation('no volume has conflicting claims', use.volumeId);
  }
}

/** A file system that several nodes may mount is safe from a writer that has ended. */
const areActive = (mounts: readonly Mount[]): boolean =>
  mounts.some(isSingleNode) || mounts.every(({ task }) => !task.hasEnded);

/** Only the storage system could fence a task that the servers have given up on. */
function recordAbandoned({ state, region, ledger }: View): void {
  for (const node of region.nodes.values()) {
    const isDown = ['down', 'disconnected'].includes(state.get(NODES, node.id)?.status ?? 'down');
    for (const task of [...node.tasks.values(), ...node.mounts.all.keys()]) {
      const { id } = task.allocation;
      const stored = state.get(ALLOCATIONS, id);
      if (isProtected(task.group, node.mounts.all.get(task))) continue;
      if (stored?.clientStatus === 'lost' || (isDown && !(stored && isLive(stored)))) ledger.abandoned.add(id);
    }
  }
}

/** The servers never give up on a writer that must not be replaced, or that nothing else would stop. */
function isProtected({ disconnect, volumes }: TaskGroup, mount: Mount | undefined): boolean {
  const request = volumes[CSI_LABEL];
  const isUnfenced = mount?.needsAttachment === false && !disconnect?.stopOnClientAfterMs;
  const isExclusive = request?.readOnly === false && /^single-node-.*writer$|single-writer$/.test(request.accessMode);
  return isExclusive && (disconnect?.replace === false || isUnfenced);
}

const isHeld = ({ state, region }: View, id: string): boolean =>
  state
    .rows(CSI_ATTACHMENTS)
    .some(
      ({ volumeId, nodeId, heldBy }) =>
        volumeId === id && heldBy !== undefined && !region.nodes.get(nodeId)?.isConnected,
    );

const trustedMounts = ({ region, ledger }: View): readonly Mount[] =>
  [...region.nodes.values()]
    .flatMap(({ mounts }) => [...mounts.all.values()])
    .filter(({ task }) => !ledger.abandoned.has(task.allocation.id));

/** Checks a node whose plugin a drain has just marked. */
export function checkPluginDrain(view: View, node: Node): void {
  if (view.region.nowMs >= deadlineOf(node) + 2 * MINUTE || node.status === 'down') return;
  if (trustedMounts(view).some(({ nodeId }) => nodeId === node.id))
    throw new Violation('a drain stops plugins last', node.id);
}

/** A volume goes only to a node that can use it, and only once it has left the nodes that exclude that use. */
function checkNewAttachment(states: readonly View['state'][], row: CsiAttachmentRow): void {
  const isPossible = states.some((state) => {
    const rival = state
      .rows(CSI_ATTACHMENTS)
      .find((each) => each.volumeId === row.volumeId && each.nodeId !== row.nodeId && [each, row].some(isSingleNode));
    const { status = 'down' } = state.get(NODES, row.nodeId) ?? {};
    return rival === undefined && hasPlugin(state, row.nodeId) && status !== 'down' && status !== 'disconnected';
  });
  expectThat(isPossible, 'a volume is attached only where it can be used', `${row.volumeId} on ${row.nodeId}`);
}

/** A volume is not taken from an allocation that may still run. */
export function checkAttachment({ state }: View, key: string, before: View['state']): void {
  const [old, now] = [before.get(CSI_ATTACHMENTS, key), state.get(CSI_ATTACHMENTS, key)];
  if (old === undefined && now !== undefined) checkNewAttachment([before, state], now);
  if (old?.status !== 'attached' || now?.status !== 'detaching') return;
  const usersIn = (each: View['state']): readonly Allocation[] =>
    allocationsOn(each, now.nodeId).filter(
      (one) =>
        one.csiClaims?.[0]?.volumeId === now.volumeId &&
        (one.clientStatus === 'running' || one.clientStatus === 'unknown') &&
        (isLive(one) || each.get(NODES, now.nodeId)?.status === 'ready'),
    );
  const user = usersIn(before).find(({ id }) => usersIn(state).some((each) => each.id === id));
  expectThat(user === undefined, 'a volume is detached after its users', user ? label(user) : '');
}

/** An attachment that nobody claims is detached at once. */
export function checkDetaching({ state }: View): void {
  for (const { status, nodeId, volumeId } of state.rows(CSI_ATTACHMENTS)) {
    const isAway = ['down', 'disconnected'].includes(state.get(NODES, nodeId)?.status ?? 'down');
    const isUsed = allocationsOn(state, nodeId).some(
      (each) => (isAway ? isLive(each) : !hasEnded(each)) && each.csiClaims?.[0]?.volumeId === volumeId,
    );
    expectThat(isUsed || status !== 'attached', 'every attachment has a claim', `${volumeId} on ${nodeId}`);
  }
}

export function checkVolumesAtRest(view: View): void {
  const { state, region } = view;
  const uses = volumeUses(
    view,
    state.rows(ALLOCATIONS).filter((each) => !hasEnded(each)),
  );
  for (const { id, externalId } of state.rows(CSI_VOLUMES)) {
    const rows = state.rows(CSI_ATTACHMENTS).filter(({ volumeId }) => volumeId === id);
    const isLeaving = rows.some(({ status }) => status === 'detaching');
    expectThat(
      !isLeaving || isHeld(view, id) || lacksPlugin(view, id),
      'every attachment has a claim',
      `${id} is detaching`,
    );
    if (isOutOfOrder(view, id)) continue;
    const stray = rows.find(
      ({ nodeId, status }) =>
        status !== 'attached' || !uses.some((use) => use.volumeId === id && use.nodeId === nodeId),
    );
    if (stray !== undefined)
      throw new Violation('every attachment has a claim', `${id} is ${stray.status} on ${stray.nodeId}`);
    const ofDisk = state
      .rows(CSI_ATTACHMENTS)
      .filter(
        ({ volumeId, usesController }) => usesController && csiVolumeIn(state, volumeId)?.externalId === externalId,
      );
    const stored = [...new Set(ofDisk.map(({ nodeId }) => nodeId))].toSorted().join();
    const actual = [...(region.storage.disks.get(externalId)?.keys() ?? [])].toSorted().join();
    if (stored !== actual)
      throw new Violation('the servers know what is attached', `${id} is on [${actual}], not [${stored}]`);
  }
}

const hasPlugin = (state: View['state'], nodeId: string): boolean =>
  state.get(NODES, nodeId)?.csiNodePlugins?.[PLUGIN]?.healthy === true;

function lacksPlugin({ state, region }: View, id: string): boolean {
  const nodes = [...region.nodes.values()].filter(({ isConnected }) => isConnected);
  const without = nodes.filter((node) => !hasPlugin(state, node.id));
  const isStuck = without.some(({ mounts }) =>
    [...mounts.all.values()].some(({ volumeId, task }) => volumeId === id && task.hasEnded),
  );
  return isStuck || without.length === nodes.length;
}

/** Whether a volume lacks a plugin that it needs, is held on a lost node, or has lost its disk. */
export function isOutOfOrder(view: View, id: string): boolean {
  const volume = csiVolumeIn(view.state, id);
  return (
    volume !== undefined &&
    (lacksPlugin(view, id) || isHeld(view, id) || !view.region.storage.disks.has(volume.externalId))
  );
}

/** Whether an allocation cannot get its volume, for a cause outside the servers. */
export const lacksStorage = (view: View, allocation: Allocation): boolean =>
  allocation.desiredStatus === 'run' &&
  ['pending', 'failed'].includes(allocation.clientStatus) &&
  volumeUses(view, [allocation]).some(
    ({ volumeId, nodeId }) => isOutOfOrder(view, volumeId) || !hasPlugin(view.state, nodeId),
  );
