import type { Allocation, NodeCredentials } from '@steppe/domain';
import { volumeName, type VolumeRequest } from '@steppe/domain/internal';
import type { CsiClaimReply } from '@steppe/domain/csi/internal';
import type { Phase, Startable } from '@steppe/runtime';
import type { Leadership, StateReader } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_ATTACHMENTS,
  csiAttachmentKey,
  csiRivalsValue,
  csiVolumeKey,
  NODES,
} from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { requireNodeSecret } from '../nodes/node-secrets.js';
import { AttacherRecords } from './attacher-records.js';
import { AttachmentReconciler, type AttachmentReconcilerDeps } from './attachment-reconciler.js';
import { volumeRequestsOf, decideClaim, type ClaimDecision } from './attachment-rules.js';

export interface CsiAttachmentsDeps extends AttachmentReconcilerDeps {
  readonly leadership: Leadership;
}

interface ClaimQuery {
  readonly allocId: string;
  /** The label of a `volume` block. */
  readonly volume: string;
  readonly signal?: AbortSignal;
}

const MAX_WAIT_MS = 3_000;

/** Grants the claims of allocations on CSI volumes, and runs a reconciler for each attachment, on the leader. */
export class CsiAttachments implements Startable {
  readonly name = 'csi-attachments';
  readonly phase: Phase = 'work';
  readonly #deps: CsiAttachmentsDeps;
  readonly #attachers: AttacherRecords;
  /** By the key of the attachment. */
  readonly #running = new Map<
    string,
    { readonly reconciler: AttachmentReconciler; readonly controller: AbortController }
  >();
  readonly #subscriptions: (() => void)[] = [];
  /** As announced: `isLeader` can be false for a moment while a late renewal of the lease arrives. */
  #isLeading = false;

  constructor(deps: CsiAttachmentsDeps) {
    this.#deps = deps;
    this.#attachers = new AttacherRecords(deps);
  }

  async start(): Promise<void> {
    const { state, leadership } = this.#deps;
    this.#subscriptions.push(
      leadership.onDidChange((isLeader) => {
        this.#isLeading = isLeader;
        this.#restart();
      }),
      state.onDidCommit((commit) => {
        if (commit === undefined) return this.#restart();
        if (state.snapshot().tableIndex(CSI_ATTACHMENTS) !== commit.index) return;
        for (const { table, key, op } of commit.mutations) {
          if (table !== CSI_ATTACHMENTS.name) continue;
          if (op === 'put') void this.#run(key);
          else this.#cancel(key);
        }
      }),
    );
    this.#isLeading = leadership.isLeader;
    this.#restart();
    await this.#attachers.start();
  }

  async stop(): Promise<void> {
    for (const unsubscribe of this.#subscriptions.splice(0)) unsubscribe();
    for (const key of this.#running.keys()) this.#cancel(key);
    await this.#attachers.stop();
  }

  /**
   * Blocks for a few seconds, until an allocation may mount a volume. Idempotent.
   * @throws NO_LEADER, NODE_SECRET_MISMATCH, and what a transaction throws
   */
  async claim(node: NodeCredentials, { allocId, volume, signal }: ClaimQuery): Promise<CsiClaimReply> {
    const { state, leadership, clock } = this.#deps;
    const deadlineMs = clock.monotonic() + MAX_WAIT_MS;
    for (;;) {
      signal?.throwIfAborted();
      if (!leadership.isLeader) throw regionError('NO_LEADER');
      const snapshot = state.snapshot();
      requireNodeSecret(snapshot, node.id, node.secret);
      const allocation = snapshot.get(ALLOCATIONS, allocId);
      // Does not reveal whether another node has the allocation.
      if (allocation?.nodeId !== node.id) return { status: 'refused', reason: 'the allocation is not on this node' };
      const request = volumeRequestsOf(snapshot, allocation)[volume];
      if (request?.type !== 'csi') return { status: 'refused', reason: 'the job no longer has this volume' };
      const decision = this.#decide(snapshot, allocation, request);
      if (decision.status === 'attach') {
        await this.#storeAttachment(allocId, request);
        continue;
      }
      const timeoutMs = deadlineMs - clock.monotonic();
      if (decision.status !== 'waiting' || timeoutMs <= 0) return decision;
      const { namespace, nodeId } = allocation;
      const volumeId = volumeName(request, allocation);
      const value = csiRivalsValue(csiVolumeKey(namespace, volumeId), request);
      const targets = [
        { table: CSI_ATTACHMENTS, where: { index: 'volume', value } },
        { table: ALLOCATIONS, where: { index: 'csiVolume', value } },
        { table: CSI_ATTACHMENTS, key: csiAttachmentKey({ namespace, nodeId, volumeId }) },
        { table: ALLOCATIONS, key: allocId },
        { table: NODES, key: node.id },
      ];
      await state.waitBeyond(targets, snapshot.index, { timeoutMs, ...(signal && { signal }) });
    }
  }

  #decide(reader: StateReader, allocation: Allocation, request: VolumeRequest): ClaimDecision {
    const decision = decideClaim(reader, allocation, request);
    if (decision.status !== 'waiting') return decision;
    const { namespace, nodeId } = allocation;
    const key = csiAttachmentKey({ namespace, nodeId, volumeId: volumeName(request, allocation) });
    const { status, problem } = reader.get(CSI_ATTACHMENTS, key) ?? {};
    const hasFailed = status === 'attaching' && this.#running.get(key)?.reconciler.hasFailedFor(allocation);
    return hasFailed && problem ? { status: 'refused', reason: problem } : decision;
  }

  async #storeAttachment(allocId: string, request: VolumeRequest): Promise<void> {
    await this.#deps.state.transact((tx) => {
      const allocation = tx.get(ALLOCATIONS, allocId);
      const decision = allocation && decideClaim(tx, allocation, request);
      if (decision?.status === 'attach') tx.put(CSI_ATTACHMENTS, decision.attachment);
    });
  }

  #restart(): void {
    for (const key of this.#running.keys()) this.#cancel(key);
    for (const row of this.#deps.state.snapshot().rows(CSI_ATTACHMENTS)) void this.#run(csiAttachmentKey(row));
  }

  #cancel(key: string): void {
    this.#running.get(key)?.controller.abort();
    this.#running.delete(key);
  }

  async #run(key: string): Promise<void> {
    const { state } = this.#deps;
    if (!this.#isLeading || this.#running.has(key)) return;
    const controller = new AbortController();
    const reconciler = new AttachmentReconciler(key, controller.signal, this.#deps);
    this.#running.set(key, { reconciler, controller });
    // Leaves the commit listener before it reads or writes.
    await Promise.resolve();
    while (!controller.signal.aborted) {
      const row = state.snapshot().get(CSI_ATTACHMENTS, key);
      if (row === undefined) this.#cancel(key);
      else await reconciler.reconcile(row);
    }
  }
}
