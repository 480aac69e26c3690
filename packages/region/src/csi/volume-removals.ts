import type { Allocation } from '@steppe/domain';
import { isServerTerminal } from '@steppe/domain/internal';
import type { Indexed, StateReader, StateTransaction } from '@steppe/state';
import {
  CSI_ATTACHMENTS,
  CSI_VOLUMES,
  csiAttachmentKey,
  csiVolumeKey,
  NODES,
  type CsiAttachmentRow,
  type CsiVolumeRow,
} from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { csiHoldProblem } from '../import/csi-holds.js';
import { readJob } from '../scheduling/job-rows.js';
import { unreadableIn } from '../unreadable/unreadable-rows.js';
import { newAttachment } from './attachment-rules.js';
import { withHolder } from './held-attachments.js';
import type { CsiOperationsDeps } from './operations-deps.js';
import { refused, requireController, requireReply, requireSecrets, requireVolume } from './refusals.js';
import { aliasesOf, describeOther } from './shared-storage.js';
import type { VolumeLocks } from './volume-locks.js';
import type { VolumeSecrets } from './volume-secrets.js';
import { csiVolumeTargets, csiVolumeUsage, type CsiVolumeKey, type CsiVolumeUsage } from './volume-status.js';

/** How long a request waits for stopped tasks to end, and for their volume to be detached. */
const RELEASE_WAIT_MS = 15_000;
/** After these failures, the plugin may still be deleting the volume. */
const UNFINISHED: ReadonlySet<string> = new Set(['DEADLINE_EXCEEDED', 'ABORTED', 'CANCELLED', 'UNAVAILABLE']);
const UNKNOWN_OUTCOME = '. The plugin may still delete it, so jobs cannot use it: delete it again';

/** Deletes, deregisters and detaches volumes, but never one that a task uses. */
export class VolumeRemovals {
  readonly #deps: CsiOperationsDeps;
  readonly #locks: VolumeLocks;

  constructor(deps: CsiOperationsDeps, locks: VolumeLocks) {
    this.#deps = deps;
    this.#locks = locks;
  }

  /** Keeps the storage. @param options - `force`: also forgets the attachments that cannot be removed */
  async deregister(
    key: CsiVolumeKey,
    { force }: { readonly force: boolean },
    signal: AbortSignal,
  ): Promise<Indexed<void>> {
    await this.#awaitRelease(key, signal);
    return this.#locks.volume(key, signal, () =>
      this.#deps.state.transact((tx) => {
        requireVolume(tx, key);
        const { claims, attachments } = csiVolumeUsage(tx, key);
        requireUnused(key, { claims, attachments: force ? [] : attachments });
        for (const attachment of attachments) tx.delete(CSI_ATTACHMENTS, csiAttachmentKey(attachment));
        tx.delete(CSI_VOLUMES, csiVolumeKey(key.namespace, key.id));
      }),
    );
  }

  /** Destroys the storage. @param secrets - override those of the volume */
  async delete(key: CsiVolumeKey, secrets: VolumeSecrets['secrets'], signal: AbortSignal): Promise<Indexed<void>> {
    await this.#awaitRelease(key, signal);
    return this.#locks.volume(key, signal, async () =>
      this.#locks.name(requireVolume(this.#deps.state.snapshot(), key), signal, () =>
        this.#destroy(key, secrets, signal),
      ),
    );
  }

  /**
   * Waits until the leader has detached the volume from a node, or says what prevents it.
   * @param options - `force`: the operator vouches that a stopped writer on a lost node no longer runs
   */
  async detach(
    key: CsiVolumeKey,
    { nodeId, force = false }: { readonly nodeId: string; readonly force?: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { state } = this.#deps;
    const onNode = (reader: StateReader): CsiVolumeUsage => {
      const { claims, attachments } = csiVolumeUsage(reader, key);
      return {
        claims: claims.filter(({ allocation }) => allocation.nodeId === nodeId),
        attachments: attachments.filter((attachment) => attachment.nodeId === nodeId),
      };
    };
    await state.transact((tx) => {
      const volume = requireVolume(tx, key);
      const usage = onNode(tx);
      const [attachment] = usage.attachments;
      if (isFree(usage)) assumeAttached(tx, volume, nodeId);
      else if (force && attachment?.heldBy !== undefined && usage.claims.length === 0)
        tx.put(CSI_ATTACHMENTS, { ...withHolder(attachment, undefined), problem: '' });
    });
    await this.#awaitRelease(key, signal, onNode);
    const { claims, attachments } = onNode(state.snapshot());
    const user = claims[0]?.allocation;
    if (user !== undefined) {
      const advice = isServerTerminal(user) ? 'has not ended yet' : 'must be stopped first';
      throw refused(`volume in use: ${key.id}: allocation ${user.id} ${advice}`);
    }
    if (attachments[0] !== undefined) throw refused(`volume ${key.id} is ${detaching(attachments[0])}`);
  }

  async #destroy(key: CsiVolumeKey, overrides: VolumeSecrets['secrets'], signal: AbortSignal): Promise<Indexed<void>> {
    const { state, clock, calls } = this.#deps;
    const { value: marked } = await state.transact((tx) => {
      const volume = requireVolume(tx, key);
      requireUnused(key, csiVolumeUsage(tx, key));
      const hold = csiHoldProblem(tx, volume);
      if (hold !== undefined) throw refused(`cannot delete volume ${key.id}: ${hold}`);
      requireReadable(tx, volume);
      const [alias] = aliasesOf(tx, volume);
      if (alias !== undefined) {
        throw refused(
          `cannot delete volume ${key.id}: ${describeOther(alias, key)} has the same external ID and would lose its data. Deregister one of them`,
        );
      }
      requireController(tx, volume.pluginId, 'CREATE_DELETE_VOLUME');
      tx.put(CSI_VOLUMES, { ...volume, isDeleting: true, modifyTimeMs: clock.now() });
      return { ...volume, secrets: { ...requireSecrets(tx, volume).secrets, ...overrides } };
    });
    const { pluginId, externalId, secrets } = marked;
    const result = await calls
      .controllerToEnd(pluginId, 'DeleteVolume', { externalId, secrets }, signal)
      // The caller has left before the call was sent, so the mark must go.
      .catch((error: unknown) => ({ failure: { code: 'NOT_SENT', message: errorMessage(error) } }));
    const code = 'failure' in result ? result.failure.code : 'OK';
    const isGone = code === 'OK' || code === 'NOT_FOUND';
    // An earlier attempt that is unfinished keeps its mark too.
    const isDeleting = marked.isDeleting || UNFINISHED.has(code);
    const written = await state.transact((tx) => {
      const rowKey = csiVolumeKey(key.namespace, key.id);
      const current = tx.get(CSI_VOLUMES, rowKey);
      if (current?.createIndex !== marked.createIndex) return;
      if (!isGone) tx.put(CSI_VOLUMES, { ...current, isDeleting });
      else {
        requireUnused(key, csiVolumeUsage(tx, key));
        tx.delete(CSI_VOLUMES, rowKey);
      }
    });
    if (!isGone) requireReply('delete volume', result, isDeleting ? UNKNOWN_OUTCOME : '');
    return written;
  }

  /** Returns at once if an allocation that is meant to run claims the volume. */
  async #awaitRelease(
    key: CsiVolumeKey,
    signal: AbortSignal,
    usageIn = (reader: StateReader): CsiVolumeUsage => csiVolumeUsage(reader, key),
  ): Promise<void> {
    const { state, clock } = this.#deps;
    const deadline = clock.monotonic() + RELEASE_WAIT_MS;
    for (;;) {
      signal.throwIfAborted();
      const snapshot = state.snapshot();
      const usage = usageIn(snapshot);
      const timeoutMs = deadline - clock.monotonic();
      const isEnding = usage.claims.every(({ allocation }) => isStopping(snapshot, allocation));
      if (isFree(usage) || !isEnding || timeoutMs <= 0) return;
      await state.waitBeyond(csiVolumeTargets(key), snapshot.index, { timeoutMs, signal });
    }
  }
}

/** The storage system can have an attachment that the state lacks, from before an import or a restore. */
function assumeAttached(tx: StateTransaction, volume: CsiVolumeRow, nodeId: string): void {
  const nodeName = tx.get(NODES, nodeId)?.name;
  if (nodeName === undefined) throw refused(`Unknown node: ${nodeId}`);
  const claim = {
    volumeId: volume.id,
    readOnly: false,
    accessMode: '',
    attachmentMode: '',
    ...volume.requestedCapabilities[0],
  };
  const decision = newAttachment(tx, volume, { nodeId, nodeName }, claim);
  const problem = volume.isDeleting
    ? 'it is being deleted'
    : (csiHoldProblem(tx, volume) ?? ('reason' in decision ? decision.reason : undefined));
  if (problem !== undefined)
    throw refused(
      `volume ${volume.id} has no known attachment to node ${nodeName}, and the plugin was not asked: ${problem}`,
    );
  if (decision.status === 'attach') tx.put(CSI_ATTACHMENTS, { ...decision.attachment, status: 'detaching' });
}

/** The scheduler may not have seen the stop of the job yet. */
const isStopping = (reader: StateReader, allocation: Allocation): boolean =>
  isServerTerminal(allocation) ||
  readJob(reader, { namespace: allocation.namespace, id: allocation.jobId })?.stop !== false;

const isFree = ({ claims, attachments }: CsiVolumeUsage): boolean => claims.length + attachments.length === 0;

const detaching = ({ nodeName, problem }: CsiAttachmentRow): string =>
  `still being detached from node ${nodeName}${problem && ` (${problem})`}`;

function requireUnused({ id }: CsiVolumeKey, { claims, attachments: [attachment] }: CsiVolumeUsage): void {
  if (claims.length > 0) throw refused(`volume in use: ${id}`);
  if (attachment === undefined) return;
  throw refused(
    `volume in use: ${id}: it is ${detaching(attachment)}. If its plugin is gone for good, deregister it with -force`,
  );
}

/** Rows that cannot be decoded are missing from the indexes, and may still use the storage. */
function requireReadable(reader: StateReader, { namespace, id, externalId }: CsiVolumeRow): void {
  const isInDoubt =
    unreadableIn(reader, CSI_ATTACHMENTS).some(({ key }) => key.endsWith(`/${csiVolumeKey(namespace, id)}`)) ||
    unreadableIn(reader, CSI_VOLUMES).some(({ value }) => value.includes(JSON.stringify(externalId)));
  if (isInDoubt) throw refused(`cannot delete volume ${id}: an unreadable row of the state refers to its storage`);
}
