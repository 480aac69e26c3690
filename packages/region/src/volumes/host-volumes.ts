import { isUuid, type Allocation, type Node, type StoredVolume } from '@steppe/domain';
import {
  ALL_NODE_POOL,
  DEFAULT_NAMESPACE,
  DYNAMIC_VOLUME_WIRE,
  isClientTerminal,
  volumeName,
  type DynamicVolume,
  type VolumeClaim,
} from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import { ConditionCache, isReady, meets } from '@steppe/scheduler/internal';
import type { Indexed, StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS, HOST_VOLUMES, NAMESPACES, NODES, VOLUME_CLAIMS } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { appVolumeProblem } from './app-volume-guard.js';
import { deleteVolume } from './volume-claims.js';
import { roomProblem } from './volume-limits.js';
import { updateProblem, volumeProblem } from './volume-problems.js';

export interface HostVolumesDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

interface WriteOptions {
  readonly signal: AbortSignal;
}

/** How long a node may take to create or delete a volume, milliseconds. */
const NODE_TIMEOUT_MS = 60_000;
const DEFAULT_PLUGIN = 'mkdir';
const DEFAULT_CAPABILITIES = [{ accessMode: 'single-node-writer', attachmentMode: 'file-system' }];

/** Dynamic host volumes, which are created through the API. Nodes poll for pending operations and report the results. */
export class HostVolumes {
  readonly #deps: HostVolumesDeps;

  constructor(deps: HostVolumesDeps) {
    this.#deps = deps;
  }

  /**
   * Creates a volume, or changes the one with the same id. Resolves when its node has created the directory.
   * @throws VOLUME_REFUSED, and what a transaction throws
   */
  create(volume: DynamicVolume, options: WriteOptions): Promise<Indexed<DynamicVolume>> {
    // Differs from Nomad, whose default plugin does not exist.
    return this.#write({ ...volume, pluginId: volume.pluginId || DEFAULT_PLUGIN, hostPath: '' }, options);
  }

  /** Registers an existing directory on a node as a volume. @throws VOLUME_REFUSED, and what a transaction throws */
  register(volume: DynamicVolume, options: WriteOptions): Promise<Indexed<DynamicVolume>> {
    const missing = volume.nodeId === '' ? 'node ID' : 'host path';
    if (volume.nodeId === '' || volume.hostPath === '') {
      throw refused(`cannot register volume: ${missing} is required`);
    }
    return this.#write({ ...volume, pluginId: '' }, options);
  }

  /**
   * Deletes a volume and its contents; registered directories are kept.
   * @param options - `force`: removes the volume from the state even if its node is gone
   * @throws VOLUME_REFUSED, and what a transaction throws
   */
  async delete(
    { namespace, id }: Pick<DynamicVolume, 'namespace' | 'id'>,
    { force, signal }: WriteOptions & { readonly force: boolean },
  ): Promise<Indexed<void>> {
    const { state } = this.#deps;
    const begun = await state.transact((tx) => {
      const volume = tx.get(HOST_VOLUMES, id);
      if (volume?.namespace !== namespace) throw refused(`no such volume: ${id}`);
      const users = usersOf(tx, volume).map((allocation) => allocation.id);
      if (users.length > 0) throw refused(`volume ${id} in use by allocations: [${users.join(' ')}]`);
      const isDone = force || volume.pluginId === '';
      // A purged node would never perform the deletion.
      if (!isDone && tx.get(NODES, volume.nodeId) === undefined) {
        throw refused('volume cannot be removed from unknown node without force=true');
      }
      if (isDone) deleteVolume(tx, id);
      else tx.put(HOST_VOLUMES, { ...volume, step: 'delete', problem: '' });
      return { isDone, volume };
    });
    if (begun.value.isDone) return { index: begun.index, value: undefined };
    const left = await this.#awaitNodeReport(id, begun.index, signal);
    if (left === undefined) return { index: state.snapshot().tableIndex(HOST_VOLUMES), value: undefined };
    const failed = (reason: string) => refused(`could not delete volume ${goQuote(left.name)}: ${reason}`);
    // The node may still delete it, so the volume must not be offered again.
    if (left.problem === '') throw failed('its node has not responded yet and will delete it later');
    await state.transact((tx) => {
      const current = tx.get(HOST_VOLUMES, id);
      // Another request may have retried in the meantime.
      if (current !== undefined && current.problem !== '')
        tx.put(HOST_VOLUMES, { ...current, step: 'keep', problem: '' });
    });
    throw failed(left.problem);
  }

  /** Deletes a claim, so that its group may use another volume. @throws VOLUME_REFUSED, and what a transaction throws */
  releaseClaim({ id }: Pick<VolumeClaim, 'id'>): Promise<Indexed<void>> {
    return this.#deps.state.transact((tx) => {
      if (tx.get(VOLUME_CLAIMS, id) === undefined) throw unknownClaim();
      tx.delete(VOLUME_CLAIMS, id);
    });
  }

  async #write(given: DynamicVolume, { signal }: WriteOptions): Promise<Indexed<DynamicVolume>> {
    const { state, clock, random } = this.#deps;
    const id = given.id || random.uuid();
    const requestedCapabilities =
      given.requestedCapabilities.length === 0 ? DEFAULT_CAPABILITIES : given.requestedCapabilities;
    const volume = { ...given, id, requestedCapabilities, namespace: given.namespace || DEFAULT_NAMESPACE };
    const problem = volumeProblem(volume);
    if (problem !== undefined) throw refused(problem);
    if (!isUuid(id)) throw refused(`volume validation failed: invalid ID ${goQuote(id)}`);
    const { index, value: before } = await state.transact((tx) => {
      const known = tx.get(HOST_VOLUMES, id);
      if (volume.namespace !== DEFAULT_NAMESPACE && tx.get(NAMESPACES, volume.namespace) === undefined) {
        throw refused(`volume ${goQuote(volume.name)} is in nonexistent namespace ${goQuote(volume.namespace)}`);
      }
      if (known !== undefined) requireUpdate(tx, known, volume);
      const danger = known ? undefined : appVolumeProblem(tx, volume, (node) => isUp(tx.get(NODES, node)));
      if (danger !== undefined) throw refused(danger);
      const { nodeId, nodePool } = known ?? nodeForVolume(tx, volume);
      const row = {
        ...volume,
        nodeId,
        nodePool,
        hostPath: volume.hostPath || (known?.hostPath ?? ''),
        createIndex: known?.createIndex ?? 0,
        createTimeMs: known?.createTimeMs ?? clock.now(),
        modifyTimeMs: clock.now(),
      };
      const shortage = roomProblem(tx, row);
      if (shortage !== undefined) throw refused(shortage);
      tx.put(HOST_VOLUMES, { ...row, state: '', step: 'create', problem: '' });
      return known;
    });
    const made = await this.#awaitNodeReport(id, index, signal);
    const done = made?.step === 'keep' ? made : await this.#revert(id, before);
    if (done !== undefined) return { index: done.modifyIndex, value: withState(state.snapshot(), done) };
    const reason = made?.problem || 'its node did not respond';
    // The message for a missing directory needs no prefix.
    throw refused(
      made?.problem && volume.pluginId === '' ? reason : `could not create volume ${goQuote(volume.name)}: ${reason}`,
    );
  }

  /** Rolls back a change. @returns the volume if its node applied the change after all, because jobs may use it by now */
  async #revert(id: string, before: StoredVolume | undefined): Promise<StoredVolume | undefined> {
    const { value } = await this.#deps.state.transact((tx) => {
      const current = tx.get(HOST_VOLUMES, id);
      if (current?.step === 'keep') return current;
      if (before === undefined) tx.delete(HOST_VOLUMES, id);
      else tx.put(HOST_VOLUMES, before);
      return undefined;
    });
    return value;
  }

  /** Waits for the node's report, unless the node is down. @returns the volume afterwards; `undefined` if it is gone */
  async #awaitNodeReport(id: string, since: number, signal: AbortSignal): Promise<StoredVolume | undefined> {
    const { state, clock } = this.#deps;
    const deadline = clock.monotonic() + NODE_TIMEOUT_MS;
    for (let index = since; ; index = state.snapshot().tableIndex(HOST_VOLUMES)) {
      const volume = state.snapshot().get(HOST_VOLUMES, id);
      const isOpen = volume !== undefined && volume.step !== 'keep' && volume.problem === '';
      const timeoutMs = deadline - clock.monotonic();
      if (!isOpen || !isUp(state.snapshot().get(NODES, volume.nodeId)) || timeoutMs <= 0 || signal.aborted)
        return volume;
      await state.waitBeyond({ table: HOST_VOLUMES }, index, { timeoutMs, signal });
    }
  }
}

const isUp = (node: Node | undefined): boolean =>
  node !== undefined && node.status !== 'down' && node.status !== 'disconnected';

/** The volume as API clients see it. */
export function withState(reader: StateReader, stored: StoredVolume): DynamicVolume {
  const { step, problem: _, ...volume } = stored;
  const node = reader.get(NODES, volume.nodeId);
  const isThere = node?.hostVolumes?.[volume.name]?.created?.id === volume.id;
  return { ...volume, state: !isUp(node) ? 'unavailable' : isThere && step !== 'create' ? 'ready' : 'pending' };
}

/** Allocations that still use a volume. Tasks that are being stopped may still write to it. */
export const usersOf = (reader: StateReader, volume: DynamicVolume): readonly Allocation[] =>
  [...reader.find(ALLOCATIONS, 'node', volume.nodeId)].filter((allocation) => {
    if (allocation.namespace !== volume.namespace || isClientTerminal(allocation)) return false;
    const group = jobOfAllocation(reader, allocation)?.taskGroups.find(({ name }) => name === allocation.taskGroup);
    return Object.values(group?.volumes ?? {}).some(
      (request) => request.type === 'host' && volumeName(request, allocation) === volume.name,
    );
  });

/** @throws VOLUME_REFUSED */
export function requireUpdate(reader: StateReader, before: StoredVolume, after: DynamicVolume): void {
  const problem = updateProblem(before, after);
  if (problem !== undefined) throw refused(problem);
  const users = usersOf(reader, before).map(({ id }) => id);
  if (users.length > 0) throw refused(`cannot update a volume in use: claimed by allocs (${users.join(', ')})`);
}

export const unknownClaim = () => refused('task group volume claim does not exist');

const refused = (reason: string) => regionError('VOLUME_REFUSED', reason);

/** @throws FIELD_INVALID */
export const decodeVolume = (value: unknown): DynamicVolume => DYNAMIC_VOLUME_WIRE.decode(value, 'Volume');

/** The node attribute that announces a volume plugin; its value is the plugin's version. */
const pluginAttribute = (plugin: string): string => `plugins.host_volume.${plugin}.version`;

/** Selects the node for a new volume. @throws VOLUME_REFUSED with the counts of filtered nodes */
function nodeForVolume(reader: StateReader, volume: DynamicVolume): Pick<DynamicVolume, 'nodeId' | 'nodePool'> {
  const { name, nodeId, nodePool, pluginId } = volume;
  const constraints = volume.constraints.map((each) => ({ ...each, operand: each.operand || '=' }));
  const cache = new ConditionCache();
  const count = { existing: 0, infeasible: 0 };
  let shortage: string | undefined;
  for (const node of reader.rows(NODES)) {
    if (!isReady(node) || (nodeId !== '' && node.id !== nodeId)) continue;
    if (nodePool !== '' && nodePool !== ALL_NODE_POOL && node.nodePool !== nodePool) continue;
    const hasPlugin = pluginId === '' || pluginAttribute(pluginId) in node.attributes;
    if (!hasPlugin || !constraints.every((constraint) => meets(constraint, node, cache))) count.infeasible += 1;
    else if (hasVolume(reader, node, name)) count.existing += 1;
    else {
      shortage = roomProblem(reader, { ...volume, nodeId: node.id });
      if (shortage === undefined) return { nodeId: node.id, nodePool: node.nodePool };
    }
  }
  if (shortage !== undefined) throw refused(`could not place volume ${goQuote(name)}: ${shortage}`);
  const reasons = [
    `${count.existing} nodes had existing volume`,
    '0 nodes filtered by node pool governance',
    `${count.infeasible} nodes were infeasible`,
  ];
  throw regionError(
    'VOLUME_REFUSED',
    `could not place volume ${goQuote(name)}: no node meets constraints: ${reasons.join(', ')}`,
  );
}

/** Names are unique on a node, including volumes from its configuration. */
const hasVolume = (reader: StateReader, { id, hostVolumes = {} }: Node, name: string): boolean =>
  (Object.hasOwn(hostVolumes, name) && hostVolumes[name]?.created === undefined) ||
  [...reader.find(HOST_VOLUMES, 'node', id)].some((volume) => volume.name === name);
