import type { Allocation, Node } from '@steppe/domain';
import { isClientTerminal, volumeName } from '@steppe/domain/internal';
import { isPermanentCsiFailure, type CsiFailure, type CsiGrant } from '@steppe/domain/csi/internal';
import { Backoff, type Clock, type Logger } from '@steppe/runtime';
import type { StateReader, StateStore, StateTransaction, WatchTarget } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_ATTACHMENTS,
  CSI_VOLUMES,
  csiAttachmentKey,
  csiRivalsValue,
  csiVolumeKey,
  NODES,
  type CsiAttachmentRow,
} from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { usesAttachment } from '../nodes/drained-volumes.js';
import { describeAttachment, grantOf, UNREADABLE_SECRETS, usersOf, volumeRequestsOf } from './attachment-rules.js';
import { isNodeLost } from './claims.js';
import { findHolder, holdProblem, isHeld, withHolder } from './held-attachments.js';
import { controllerCapabilities, type CsiPluginCalls } from './plugin-calls.js';
import { aliasesOf } from './shared-storage.js';

export interface AttachmentReconcilerDeps {
  readonly state: StateStore;
  readonly calls: CsiPluginCalls;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY = { baseMs: 200, maxMs: 15_000 };
const IDLE_MS = 3_600_000;
/** After this time of errors, the allocation fails, so that it is rescheduled to another node. */
const ATTACH_DEADLINE_MS = 600_000;

/** Attaches one volume to one node while it is claimed there, and detaches it afterwards. */
export class AttachmentReconciler {
  readonly #key: string;
  readonly #signal: AbortSignal;
  readonly #deps: AttachmentReconcilerDeps;
  readonly #backoff = new Backoff(RETRY);
  #failingSinceMs: number | undefined;
  /** The index at the start of the last attempt to attach, if it failed for good. */
  #failedAtIndex = 0;

  constructor(key: string, signal: AbortSignal, deps: AttachmentReconcilerDeps) {
    this.#key = key;
    this.#signal = signal;
    this.#deps = deps;
  }

  /** Whether attaching has failed for good. Each allocation gets an attempt of its own. */
  hasFailedFor({ createIndex }: Allocation): boolean {
    return createIndex <= this.#failedAtIndex;
  }

  /** Takes the next step, or waits until there may be one. Never rejects. */
  async reconcile(row: CsiAttachmentRow): Promise<void> {
    const { state, logger } = this.#deps;
    const snapshot = state.snapshot();
    const wait = async (targets: readonly WatchTarget[], timeoutMs: number): Promise<void> => {
      await state.waitBeyond([...usersWatch(row), ...targets], snapshot.index, { timeoutMs, signal: this.#signal });
    };
    const users = usersOf(snapshot, row);
    const isUsed = users.length > 0;
    const holder = isUsed ? findHolder(snapshot, row, users) : row.heldBy;
    if (row.status === 'attached' && isUsed && holder === row.heldBy)
      return wait([{ table: CSI_ATTACHMENTS, key: this.#key }], IDLE_MS);
    try {
      if (row.status === 'detaching') await this.#detach(snapshot, row);
      else if (holder !== row.heldBy) await this.#update(row, (tx) => tx.put(CSI_ATTACHMENTS, withHolder(row, holder)));
      else if (isUsed) await this.#attach(snapshot, row);
      else await this.#markDetaching(row);
      this.#backoff.reset();
      this.#failingSinceMs = undefined;
      this.#failedAtIndex = 0;
    } catch (error) {
      if (this.#signal.aborted) return;
      const problem = errorMessage(error);
      if (problem !== row.problem) {
        const { namespace, volumeId: volume, nodeName: node, status } = row;
        logger.warn('failed to reconcile CSI attachment', { namespace, volume, node, status, error: problem });
        // The next attempt stores it again.
        await this.#update(row, (tx) => tx.put(CSI_ATTACHMENTS, { ...row, problem })).catch(() => undefined);
      }
      await wait(retryWatch(row), this.#backoff.next());
    }
  }

  async #attach(reader: StateReader, row: CsiAttachmentRow): Promise<void> {
    const { calls, clock } = this.#deps;
    const { pluginId, externalNodeId, accessMode } = row;
    // After a restore, the volume can still be on another node, from which some plugins would take it.
    const rivals = csiRivalsValue(csiVolumeKey(row.namespace, row.volumeId), { accessMode, readOnly: true });
    for (const other of reader.find(CSI_ATTACHMENTS, 'volume', rivals))
      if (other.nodeId !== row.nodeId) throw new Error(describeAttachment(other));
    const { externalId, secrets, capability, context } = argumentsOf(reader, row);
    const readOnly =
      accessMode.endsWith('reader-only') &&
      controllerCapabilities(reader, pluginId)?.includes('PUBLISH_READONLY') === true;
    const request = { externalId, externalNodeId, secrets, capability, context, readOnly };
    const result = await calls.controller(pluginId, 'ControllerPublishVolume', request, this.#signal);
    if ('reply' in result) {
      const { publishContext } = result.reply;
      return this.#update(row, (tx) =>
        tx.put(CSI_ATTACHMENTS, { ...row, status: 'attached', publishContext, problem: '' }),
      );
    }
    const nowMs = clock.monotonic();
    // Without a controller, another node would be no better.
    this.#failingSinceMs = result.failure.code === 'UNAVAILABLE' ? undefined : (this.#failingSinceMs ?? nowMs);
    const isOverdue = nowMs - (this.#failingSinceMs ?? nowMs) >= ATTACH_DEADLINE_MS;
    this.#failedAtIndex = isOverdue || isPermanentCsiFailure(result.failure) ? reader.index : 0;
    throw callFailed('ControllerPublishVolume', result.failure);
  }

  /** There is no way back, because the outcome of a call to detach can be unknown. */
  #markDetaching(row: CsiAttachmentRow): Promise<void> {
    return this.#update(row, (tx) => {
      if (usersOf(tx, row).length === 0) tx.put(CSI_ATTACHMENTS, { ...row, status: 'detaching', problem: '' });
    });
  }

  async #detach(reader: StateReader, row: CsiAttachmentRow): Promise<void> {
    const { state, calls } = this.#deps;
    const { namespace, volumeId, nodeId, pluginId, externalNodeId } = row;
    // A lost node is asked too, because it may have just returned.
    const release = await calls.node(
      nodeId,
      { pluginId, method: 'ConfirmRelease', request: { namespace, volumeId } },
      this.#signal,
    );
    if ('reply' in release && !release.reply.isReleased)
      throw new Error(release.reply.problem || 'the volume is still mounted');
    if ('failure' in release && !isNodeLost(state.snapshot(), nodeId)) throw new Error(release.failure.message);
    if ('failure' in release && isHeld(state.snapshot(), row)) throw new Error(holdProblem(row));
    // The last volume of a disk detaches it.
    if (sharesDisk(state.snapshot(), row)) {
      return this.#update(row, (tx) => {
        if (sharesDisk(tx, row)) tx.delete(CSI_ATTACHMENTS, this.#key);
      });
    }
    if (row.usesController) {
      const { externalId, secrets } = argumentsOf(reader, row);
      const request = { externalId, externalNodeId, secrets };
      const result = await calls.controller(pluginId, 'ControllerUnpublishVolume', request, this.#signal);
      // Nothing is attached if the disk or the machine no longer exists.
      if ('failure' in result && result.failure.code !== 'NOT_FOUND')
        throw callFailed('ControllerUnpublishVolume', result.failure);
    }
    await this.#update(row, (tx) => tx.delete(CSI_ATTACHMENTS, this.#key));
  }

  /** Writes unless the row has changed during the step. */
  async #update(row: CsiAttachmentRow, write: (tx: StateTransaction) => void): Promise<void> {
    await this.#deps.state.transact((tx) => {
      if (tx.get(CSI_ATTACHMENTS, this.#key)?.modifyIndex === row.modifyIndex) write(tx);
    });
  }
}

const callFailed = (method: string, { code, message }: CsiFailure): Error =>
  new Error(`${method}: ${code}: ${message}`);

/** Whether another volume with the same external ID is attached to the node. */
function sharesDisk(reader: StateReader, { namespace, volumeId, nodeId }: CsiAttachmentRow): boolean {
  const volume = reader.get(CSI_VOLUMES, csiVolumeKey(namespace, volumeId));
  const keys = (volume === undefined ? [] : aliasesOf(reader, volume)).map((alias) =>
    csiAttachmentKey({ nodeId, namespace: alias.namespace, volumeId: alias.id }),
  );
  return keys.some((key) => reader.get(CSI_ATTACHMENTS, key) !== undefined);
}

/** The mount options are those of the attachment's first user. */
function argumentsOf(reader: StateReader, attachment: CsiAttachmentRow): CsiGrant {
  const volume = reader.get(CSI_VOLUMES, csiVolumeKey(attachment.namespace, attachment.volumeId));
  if (volume === undefined) throw new Error('the volume is not registered');
  const user = usersOf(reader, attachment)[0]?.allocation;
  const request =
    user &&
    Object.values(volumeRequestsOf(reader, user)).find(
      (each) => each.type === 'csi' && volumeName(each, user) === volume.id,
    );
  const grant = grantOf(reader, { volume, attachment, request });
  if (grant === undefined) throw new Error(UNREADABLE_SECRETS);
  return grant;
}

/** What adds, changes or ends a claim on the attachment's node. */
function usersWatch(row: CsiAttachmentRow): readonly WatchTarget[] {
  const { nodeId } = row;
  const useOf = (each: Allocation | undefined): string | undefined =>
    each && !isClientTerminal(each) && usesAttachment(each, row)
      ? `${each.desiredStatus} ${each.jobModifyIndex}`
      : undefined;
  const claims: WatchTarget<Allocation> = {
    table: ALLOCATIONS,
    where: { index: 'node', value: nodeId },
    matters: (before, after) => useOf(before) !== useOf(after),
  };
  const node: WatchTarget<Node> = {
    table: NODES,
    key: nodeId,
    matters: (before, after) => before?.status !== after?.status,
  };
  return [claims, node];
}

/** What makes a retry worthwhile before its time: corrected secrets, a controller that returns, or the end of a hold. */
function retryWatch(row: CsiAttachmentRow): readonly WatchTarget[] {
  const { namespace, volumeId, pluginId } = row;
  const isHealthy = (node: Node | undefined): boolean => node?.csiControllerPlugins?.[pluginId]?.healthy === true;
  const controllers: WatchTarget<Node> = {
    table: NODES,
    where: { index: 'csiController', value: pluginId },
    matters: (before, after) => !isHealthy(before) && isHealthy(after),
  };
  const hold: WatchTarget<CsiAttachmentRow> = {
    table: CSI_ATTACHMENTS,
    key: csiAttachmentKey(row),
    matters: (before, after) => before?.heldBy !== after?.heldBy,
  };
  return [
    controllers,
    ...(row.heldBy === undefined ? [] : [hold]),
    { table: CSI_VOLUMES, key: csiVolumeKey(namespace, volumeId) },
  ];
}
