import { REDACTED_MOUNT_FLAGS, type CsiCapability, type CsiVolumeSpec } from '@steppe/domain/csi/internal';
import { mapLimit } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';
import { CSI_VOLUMES, csiVolumeKey, type CsiVolumeRow } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { requireIndex } from '../check-and-set.js';
import { readNamespace } from '../jobs/store-job.js';
import { waitForFirstKey } from '../workload/active-key.js';
import type { CsiOperationsDeps } from './operations-deps.js';
import { refused, requireController, requirePlugin, requireReply, requireVolume } from './refusals.js';
import { aliasesOf, describeOther, namesakeOf } from './shared-storage.js';
import type { VolumeLocks } from './volume-locks.js';
import { openVolumeSecrets, sealVolumeSecrets, type VolumeSecrets } from './volume-secrets.js';
import {
  isEmpty,
  isSameJson,
  isTooLarge,
  MAX_VOLUME_BYTES,
  secretsOf,
  settingsOf,
  specProblem,
  updatedSettings,
  updateProblem,
  type VolumeSettings,
} from './volume-spec.js';
import { csiVolumeUsage } from './volume-status.js';

type Operation = 'create' | 'register';

/** A volume on its way into the state. */
interface Draft extends VolumeSecrets {
  readonly operation: Operation;
  readonly known: CsiVolumeRow | undefined;
  readonly volume: VolumeSettings;
  readonly warn: (warning: string) => void;
}

const MAX_VOLUMES = 100;
const CONCURRENT_NODES = 16;

/** Creates, registers, updates and expands volumes. */
export class VolumeWrites {
  readonly #deps: CsiOperationsDeps;
  readonly #locks: VolumeLocks;

  constructor(deps: CsiOperationsDeps, locks: VolumeLocks) {
    this.#deps = deps;
    this.#locks = locks;
  }

  /**
   * Writes the volumes in order, and stops at the first failure. Both operations update a volume that exists.
   * @param cas - the index that each volume must have, which is 0 for a new one
   */
  async write(
    operation: Operation,
    specs: readonly CsiVolumeSpec[],
    signal: AbortSignal,
    cas?: number,
  ): Promise<{ readonly volumes: readonly CsiVolumeRow[]; readonly warnings: readonly string[] }> {
    if (specs.length === 0) throw refused('missing volume definition');
    if (specs.length > MAX_VOLUMES) throw refused(`a request has at most ${MAX_VOLUMES} volumes, got ${specs.length}`);
    const problem = specs.map(specProblem).find((each) => each !== undefined);
    if (problem !== undefined) throw refused(problem);
    const { state } = this.#deps;
    await waitForFirstKey(state);
    const volumes: CsiVolumeRow[] = [];
    const warnings: string[] = [];
    for (const spec of specs) {
      const warn = (warning: string): void => void warnings.push(`volume ${goQuote(spec.id)}: ${warning}`);
      await this.#locks.volume(spec, signal, async () => {
        requireIndex('volume', state.snapshot().get(CSI_VOLUMES, csiVolumeKey(spec.namespace, spec.id)), cas);
        await this.#apply(prepare(state.snapshot(), operation, spec, warn), signal);
        volumes.push(requireVolume(state.snapshot(), spec));
      });
    }
    return { volumes, warnings };
  }

  async #apply(draft: Draft, signal: AbortSignal): Promise<void> {
    const { operation, known, volume } = draft;
    if (operation === 'create' && known === undefined)
      return this.#locks.name(volume, signal, () => this.#create(draft, signal));
    if (operation === 'register' || !isSameJson(known?.requestedCapabilities, volume.requestedCapabilities)) {
      await this.#validate(draft, signal);
    }
    // The capacity of a registered volume is unknown.
    const grows = known !== undefined && volume.requestedCapacityMin > (known.capacity || known.requestedCapacityMin);
    const final = grows ? await this.#expand(draft, signal) : draft;
    await this.#store(final);
    if (final.volume.needsNodeExpansion) await this.#expandOnNodes(final);
  }

  async #create(draft: Draft, signal: AbortSignal): Promise<void> {
    const { state, calls } = this.#deps;
    const { volume, secrets } = draft;
    const { pluginId, name, parameters, snapshotId, cloneId, requiredTopologies, preferredTopologies } = volume;
    requireController(state.snapshot(), pluginId, 'CREATE_DELETE_VOLUME');
    // Otherwise the plugin might ignore the source, and return an empty volume.
    if (cloneId !== '') requireController(state.snapshot(), pluginId, 'CLONE_VOLUME');
    if (snapshotId !== '') requireController(state.snapshot(), pluginId, 'CREATE_DELETE_SNAPSHOT');
    const namesake = namesakeOf(state.snapshot(), volume);
    if (namesake !== undefined) throw nameTaken(volume, namesake);
    const request = {
      ...capacityRange(volume),
      name,
      capabilities: capabilitiesOf(draft),
      parameters,
      secrets,
      snapshotId,
      cloneId,
      requiredTopologies,
      preferredTopologies,
    };
    const result = await calls.controllerToEnd(pluginId, 'CreateVolume', request, signal);
    const { externalId, capacity, context, topologies } = requireReply('create volume', result);
    if (externalId === '' || externalId.includes('\0')) throw refused('the plugin returned no valid volume ID');
    if (isTooLarge([context, topologies])) {
      throw refused(
        `external volume ${externalId} was created, but its context and topologies exceed ${MAX_VOLUME_BYTES / 1_024} KiB`,
      );
    }
    await this.#store({ ...draft, volume: { ...volume, externalId, capacity, context, topologies } });
  }

  async #validate(draft: Draft, signal: AbortSignal): Promise<void> {
    const { state, calls } = this.#deps;
    const { volume, secrets, warn } = draft;
    const { pluginId, externalId, parameters, context } = volume;
    const plugin = requirePlugin(state.snapshot(), pluginId);
    if (plugin.controllers.healthy === 0) {
      if (plugin.requiresController) warn(`not validated, because plugin ${pluginId} has no healthy controller`);
      return;
    }
    const request = { externalId, secrets, parameters, context, capabilities: capabilitiesOf(draft) };
    const result = await calls.controllerToEnd(pluginId, 'ValidateVolumeCapabilities', request, signal);
    if ('failure' in result && result.failure.code === 'UNIMPLEMENTED') return;
    const { isConfirmed, message } = requireReply('validate volume', result);
    // Some plugins never confirm anything.
    if (!isConfirmed) warn(`the plugin has not confirmed its capabilities${message && `: ${message}`}`);
  }

  async #expand(draft: Draft, signal: AbortSignal): Promise<Draft> {
    const { state, calls } = this.#deps;
    const { volume, secrets, mountFlags } = draft;
    const { pluginId, externalId, fsType } = volume;
    requireController(state.snapshot(), pluginId, 'EXPAND_VOLUME');
    const [modes] = [...csiVolumeUsage(state.snapshot(), volume).attachments, ...volume.requestedCapabilities];
    const { accessMode = '', attachmentMode = '' } = modes ?? {};
    const capability = { accessMode, attachmentMode, fsType, mountFlags };
    const request = { externalId, secrets, capability, ...capacityRange(volume) };
    const result = await calls.controllerToEnd(pluginId, 'ControllerExpandVolume', request, signal);
    const reply = requireReply('expand volume', result);
    const capacity = reply.capacity || volume.requestedCapacityMin;
    const needsNodeExpansion = volume.needsNodeExpansion || reply.isNodeExpansionRequired;
    return { ...draft, volume: { ...volume, capacity, needsNodeExpansion } };
  }

  /** Until this has succeeded, each node that mounts the volume expands it. */
  async #expandOnNodes({ volume, secrets, warn }: Draft): Promise<void> {
    const { state, calls } = this.#deps;
    const { namespace, id: volumeId, pluginId } = volume;
    const attached = csiVolumeUsage(state.snapshot(), volume).attachments.filter(({ status }) => status === 'attached');
    const capacityMax = volume.requestedCapacityMax && Math.max(volume.requestedCapacityMax, volume.capacity);
    const request = { namespace, volumeId, secrets, capacityMin: volume.capacity, capacityMax };
    const results = await mapLimit(attached, CONCURRENT_NODES, async ({ nodeId, nodeName }) => ({
      nodeName,
      result: await calls.node<'NodeExpandVolume'>(nodeId, { pluginId, method: 'NodeExpandVolume', request }),
    }));
    let isDone = attached.length > 0;
    for (const { nodeName, result } of results) {
      const pending = `the storage has grown, but node ${nodeName} has not expanded it; send the volume again to retry`;
      if ('failure' in result) throw refused(`${pending}: ${result.failure.code}: ${result.failure.message}`);
      if (!result.reply.isExpanded) warn(pending);
      isDone &&= result.reply.isExpanded;
    }
    if (!isDone) return;
    await state.transact((tx) => {
      const current = requireVolume(tx, volume);
      if (current.capacity === volume.capacity) tx.put(CSI_VOLUMES, { ...current, needsNodeExpansion: false });
    });
  }

  async #store(draft: Draft): Promise<void> {
    const { state, clock } = this.#deps;
    const { operation, known, volume, warn } = draft;
    const { value: alias } = await state.transact((tx) => {
      // Imports and other leaders do not hold the lock.
      const current = tx.get(CSI_VOLUMES, csiVolumeKey(volume.namespace, volume.id));
      if (current?.createIndex !== known?.createIndex || current?.isDeleting === true) {
        throw refused(`volume ${volume.id} was changed by another request: try again`);
      }
      requireNamespace(tx, volume);
      const [other] = known === undefined ? aliasesOf(tx, volume) : [];
      if (other?.isDeleting === true) throw refused(`external volume ${volume.externalId} is being deleted`);
      if (other !== undefined && operation === 'create') throw nameTaken(volume, other);
      const times = { createTimeMs: known?.createTimeMs ?? clock.now(), modifyTimeMs: clock.now() };
      tx.put(CSI_VOLUMES, { ...volume, ...sealVolumeSecrets(tx, draft), ...times });
      return other;
    });
    if (alias === undefined) return;
    warn(
      `${describeOther(alias, volume)} has the same external ID. If both are one disk, access modes do not keep their users apart`,
    );
  }
}

/** Checks all that needs no plugin. */
function prepare(reader: StateReader, operation: Operation, given: CsiVolumeSpec, warn: Draft['warn']): Draft {
  requireNamespace(reader, given);
  requirePlugin(reader, given.pluginId);
  const known = reader.get(CSI_VOLUMES, csiVolumeKey(given.namespace, given.id));
  const before = known && openVolumeSecrets(reader, known);
  if (before === undefined && isSameJson(given.mountOptions?.mountFlags, REDACTED_MOUNT_FLAGS)) {
    throw refused('validation: the mount flags are redacted: set the real ones');
  }
  const { secrets, mountFlags } = secretsOf(given, before);
  const common = { operation, known, secrets, mountFlags, warn };
  const spec = operation === 'create' ? withoutPluginFields(given, known, warn) : given;
  if (known === undefined) return { ...common, volume: settingsOf(spec) };
  if (known.isDeleting) throw refused(`volume ${known.id} is being deleted: delete it again, or deregister it`);
  const hasNewFlags = before !== undefined && !isSameJson(before.mountFlags, mountFlags);
  const problem = updateProblem(known, spec, { claims: csiVolumeUsage(reader, known).claims, hasNewFlags });
  if (problem !== undefined) throw refused(problem);
  if (before === undefined) warn('its secrets and mount flags could not be decrypted, and were replaced');
  const volume = updatedSettings(known, spec);
  if (volume.requestedCapacityMin < known.requestedCapacityMin) warn('a smaller capacity_min does not shrink it');
  // The context can name the server to which a plugin sends the secrets.
  if (!isSameJson(volume.context, known.context) && !isSameJson(secretsOf(spec), { secrets, mountFlags })) {
    throw refused('unable to update volume: a new context requires its secrets and mount flags to be sent again');
  }
  return { ...common, volume };
}

function withoutPluginFields(spec: CsiVolumeSpec, known: CsiVolumeRow | undefined, warn: Draft['warn']): CsiVolumeSpec {
  if (!isEmpty(spec.context) && !isSameJson(spec.context, known?.context)) {
    warn('context is ignored, because the plugin sets it for a created volume');
  }
  if (known !== undefined) return { ...spec, context: {} };
  if (spec.externalId !== '') warn('external_id is ignored, because the plugin sets it for a created volume');
  return { ...spec, name: spec.name || spec.id };
}

function requireNamespace(reader: StateReader, { id, namespace }: Pick<CsiVolumeSpec, 'id' | 'namespace'>): void {
  if (readNamespace(reader, namespace) !== undefined) return;
  throw refused(`volume ${goQuote(id)} is in nonexistent namespace ${goQuote(namespace)}`);
}

const nameTaken = (volume: VolumeSettings, other: CsiVolumeRow): Error =>
  refused(
    `name ${goQuote(volume.name)} refers to the storage of ${describeOther(other, volume)}: choose another name, or register the volume to share that storage`,
  );

const capacityRange = ({ requestedCapacityMin, requestedCapacityMax }: VolumeSettings) => ({
  capacityMin: requestedCapacityMin,
  capacityMax: requestedCapacityMax,
});

const capabilitiesOf = ({ volume, mountFlags }: Draft): readonly CsiCapability[] =>
  volume.requestedCapabilities.map((modes) => ({ ...modes, fsType: volume.fsType, mountFlags }));
