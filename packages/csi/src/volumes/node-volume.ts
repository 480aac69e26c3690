import { posix } from 'node:path';
import {
  claimsConflict,
  isPermanentCsiFailure,
  type CsiGrant,
  type CsiNodePlugin,
  type CsiRequests,
} from '@steppe/domain/csi/internal';
import { SerialQueue } from '@steppe/runtime/internal';
import type { CsiDirectory } from '../files/csi-directory.js';
import { digest, stagingPath, targetPath, volumeName } from '../files/paths.js';
import type { RecordStore } from '../files/record-store.js';
import { CsiCallError } from '../plugin-client/call-error.js';
import type { PluginClient } from '../plugin-client/plugin-client.js';
import { isSameUse, type Use, type VolumeKey, type VolumeRecord } from './volume-record.js';

/** The instance that currently serves a plugin's node calls. */
export interface NodeService extends Pick<CsiNodePlugin, 'healthy' | 'healthDescription' | 'capabilities'> {
  readonly client: Pick<PluginClient, 'stage' | 'publish' | 'unpublish' | 'unstage' | 'expand'>;
  readonly baseDir: string;
}

export interface NodeVolumeDeps {
  readonly store: RecordStore<VolumeRecord>;
  readonly directory: Pick<CsiDirectory, 'base' | 'create' | 'prune' | 'inspect' | 'listMounts'>;
  readonly plugin: (pluginId: string) => NodeService | undefined;
}

export interface PublishOrder {
  readonly use: Use;
  readonly grant: CsiGrant;
  /** The volume's epoch when the grant was requested. */
  readonly epoch: number;
  /** Prevents further calls. One in progress is not canceled, because it could take effect after its undo. */
  readonly signal: AbortSignal;
  readonly onCall: (method: string) => void;
  /** Called if the volume is already staged with other options than those of the grant. */
  readonly onOtherOptions?: (() => void) | undefined;
}

type Expansion = Pick<CsiRequests['NodeExpandVolume'], 'capacityMin' | 'capacityMax' | 'secrets'>;

export const pluginMissing = (id: string): string => `CSI plugin ${JSON.stringify(id)} is not running on the node`;

/** The steps for one volume, one at a time. Each makes a single attempt, and can be repeated after any failure or crash. */
export class NodeVolume {
  readonly key: VolumeKey;
  /** Covers every use that the plugin may know of. */
  record: VolumeRecord | undefined;
  /** Counts the releases that were confirmed to the servers. */
  epoch = 0;
  /** The allocations whose uses are being undone. */
  readonly releasing = new Set<string>();
  readonly #deps: NodeVolumeDeps;
  readonly #lifetime: AbortSignal;
  readonly #queue = new SerialQueue();
  readonly #watchers = new Map<() => void, Use>();

  constructor({ namespace, volumeId }: VolumeKey, deps: NodeVolumeDeps, lifetime: AbortSignal) {
    this.key = { namespace, volumeId };
    this.#deps = deps;
    this.#lifetime = lifetime;
  }

  get uses(): VolumeRecord['uses'] {
    return this.record?.uses ?? [];
  }

  settled(): Promise<void> {
    return this.#queue.waitUntilDrained();
  }

  /** @returns the path on the node, if a task may start on it */
  async findMount(use: Use): Promise<string | undefined> {
    const { record } = this;
    const isPublished = (): boolean =>
      this.uses.some((each) => each.isPublished && isSameUse(each, use)) && !this.releasing.has(use.allocId);
    if (record === undefined || !isPublished() || !(await this.#isAlive(record, use)) || !isPublished())
      return undefined;
    return posix.join(this.#deps.directory.base(record.pluginId), targetPath(record, use));
  }

  /** Calls `onLost` once if a running task's mount turns out to be dead or gone. @returns a function that unsubscribes */
  watch(use: Use, onLost: () => void): () => void {
    this.#watchers.set(onLost, use);
    return () => this.#watchers.delete(onLost);
  }

  /** Does nothing without a healthy plugin, because the tasks could not start again. */
  async checkWatched(): Promise<void> {
    const { record } = this;
    if (record === undefined || this.#deps.plugin(record.pluginId)?.healthy !== true) return;
    for (const use of this.#watchers.values()) if (!(await this.#isAlive(record, use))) this.#reportLost(use);
  }

  /** @returns what the use has to wait for; `undefined` if it is published */
  publish(order: PublishOrder): Promise<string | undefined> {
    const { use, grant, signal } = order;
    return this.#queue.run(async () => {
      if ((await this.findMount(use)) !== undefined) return undefined;
      signal.throwIfAborted();
      const { pluginId, externalId, capability } = grant;
      const plugin = this.#deps.plugin(pluginId);
      if (plugin === undefined) return pluginMissing(pluginId);
      if (!plugin.healthy) return `CSI plugin ${JSON.stringify(pluginId)} is unhealthy: ${plugin.healthDescription}`;
      const obstacle = this.#findObstacle(order);
      if (obstacle !== undefined) return obstacle;
      const isFirst = this.record === undefined;
      const others = this.uses.filter((each) => !isSameUse(each, use));
      const usesStaging = plugin.capabilities.includes('STAGE_UNSTAGE_VOLUME');
      const uses = [...others, { ...use, isPublished: false }];
      const options = optionsHash(grant);
      const { stagedWith } = this.record ?? { stagedWith: options };
      const record = { ...this.key, pluginId, externalId, fsType: capability.fsType, usesStaging, stagedWith, uses };
      // In the same turn as the check of the epoch, so that no release is confirmed in between.
      this.record = record;
      await this.#save(record);
      const isStaged = !isFirst && (await this.#clearLostMounts(plugin, record, use));
      await this.#mount(plugin, record, order, isStaged);
      const published = [...others, { ...use, isPublished: true }];
      await this.#save({ ...record, stagedWith: isStaged ? stagedWith : options, uses: published });
      if (usesStaging && isStaged && (stagedWith ?? options) !== options) order.onOtherOptions?.();
      return undefined;
    });
  }

  /** Unpublishes the uses of an allocation, and unstages the volume after its last use. */
  undo(allocId: string): Promise<void> {
    return this.#queue.run(async () => {
      const { record } = this;
      if (record === undefined) return;
      const plugin = this.#requirePlugin(record);
      const uses = record.uses.filter((use) => use.allocId !== allocId);
      for (const use of record.uses) if (use.allocId === allocId) await this.#unpublish(plugin, record, use);
      if (uses.length > 0) return this.#save({ ...record, uses });
      await this.#unstage(plugin, record);
      await this.#deps.store.remove(volumeName(record));
      this.record = undefined;
    });
  }

  /** @returns whether the volume is published, and so was expanded */
  expand(expansion: Expansion, signal: AbortSignal): Promise<boolean> {
    return this.#queue.run(async () => {
      const { record } = this;
      signal.throwIfAborted();
      if (record === undefined) return false;
      // A file system cannot be resized through a read-only mount.
      for (const use of record.uses.toSorted((a, b) => Number(a.readOnly) - Number(b.readOnly))) {
        if ((await this.findMount(use)) === undefined) continue;
        await this.#expand(this.#requirePlugin(record), record, use, expansion);
        return true;
      }
      return false;
    });
  }

  #findObstacle({ use, grant, epoch }: PublishOrder): string | undefined {
    if (epoch !== this.epoch) return 'it was detached in the meantime';
    const isReplaced = this.record?.pluginId !== grant.pluginId || this.record.externalId !== grant.externalId;
    const conflicts = (other: Use): boolean =>
      other.allocId === use.allocId
        ? this.releasing.has(use.allocId)
        : other.attachmentMode !== use.attachmentMode || claimsConflict(other, use, true);
    const other = this.uses.find((each) => isReplaced || conflicts(each));
    return other && `allocation ${other.allocId.slice(0, 8)} has not unmounted it yet`;
  }

  /** A plugin would take a dead mount for a finished call. @returns whether other uses prove that the volume is staged */
  async #clearLostMounts(plugin: NodeService, record: VolumeRecord, own: Use): Promise<boolean> {
    const { directory } = this.#deps;
    const staging = await directory.inspect(record.pluginId, stagingPath(record));
    let isStaged = false;
    for (const use of record.uses) {
      const { isMounted, isDead } = await directory.inspect(record.pluginId, targetPath(record, use));
      const mustUnpublish = staging.isDead || (isDead && isSameUse(use, own));
      if (mustUnpublish || isDead || !isMounted) this.#reportLost(use);
      else isStaged ||= use.isPublished;
      if (mustUnpublish) await this.#unpublish(plugin, record, use);
    }
    if (staging.isDead) await this.#unstage(plugin, record);
    return isStaged;
  }

  async #mount(plugin: NodeService, record: VolumeRecord, order: PublishOrder, isStaged: boolean): Promise<void> {
    const { use, grant, signal, onCall } = order;
    const { directory } = this.#deps;
    const paths = pathsFor(plugin, record, use);
    const begin = (method: string): void => {
      signal.throwIfAborted();
      onCall(method);
    };
    if (record.usesStaging && !isStaged) {
      begin('NodeStageVolume');
      directory.create(record.pluginId, stagingPath(record));
      await plugin.client.stage({ ...grant, capability: stagingCapability(grant) }, paths.stagingPath, this.#lifetime);
    }
    begin('NodePublishVolume');
    directory.create(record.pluginId, posix.dirname(targetPath(record, use)));
    await plugin.client.publish(grant, paths, this.#lifetime);
    if (!(await this.#isAlive(record, use))) {
      throw new Error(`NodePublishVolume succeeded, but the node sees no working mount for ${paths.targetPath}`);
    }
    if (grant.expandTo === 0 || use.readOnly) return;
    begin('NodeExpandVolume');
    await this.#expand(plugin, record, use, { capacityMin: grant.expandTo, capacityMax: 0, secrets: grant.secrets });
  }

  async #expand(plugin: NodeService, record: VolumeRecord, use: Use, expansion: Expansion): Promise<void> {
    if (!plugin.capabilities.includes('EXPAND_VOLUME')) return;
    const { externalId, fsType } = record;
    const capability = { accessMode: use.accessMode, attachmentMode: use.attachmentMode, fsType, mountFlags: [] };
    await plugin.client.expand({ ...expansion, externalId, capability }, pathsFor(plugin, record, use), this.#lifetime);
  }

  #unpublish(plugin: NodeService, record: VolumeRecord, use: Use): Promise<void> {
    return this.#unmount(plugin, record, 'unpublish', targetPath(record, use));
  }

  async #unstage(plugin: NodeService, record: VolumeRecord): Promise<void> {
    if (record.usesStaging) await this.#unmount(plugin, record, 'unstage', stagingPath(record));
  }

  async #unmount(
    plugin: NodeService,
    record: VolumeRecord,
    step: 'unpublish' | 'unstage',
    path: string,
  ): Promise<void> {
    const { directory } = this.#deps;
    const { pluginId, externalId } = record;
    let refusal = '';
    await plugin.client[step](externalId, posix.join(plugin.baseDir, path), this.#lifetime).catch((error: unknown) => {
      // A plugin refuses every call for a wrong external ID, so the mount table decides.
      if (!(error instanceof CsiCallError) || !isPermanentCsiFailure(error.failure)) throw error;
      refusal = `: ${error.message}`;
    });
    if ((await directory.inspect(pluginId, path)).hasMounts) {
      throw new Error(`the plugin has left ${posix.join(directory.base(pluginId), path)} mounted${refusal}`);
    }
    directory.prune(pluginId, path);
  }

  async #isAlive(record: VolumeRecord, use: Use): Promise<boolean> {
    const { isMounted, isDead } = await this.#deps.directory.inspect(record.pluginId, targetPath(record, use));
    return isMounted && !isDead;
  }

  #reportLost(lost: Use): void {
    for (const [onLost, use] of this.#watchers) if (isSameUse(use, lost) && this.#watchers.delete(onLost)) onLost();
  }

  #requirePlugin({ pluginId }: VolumeRecord): NodeService {
    const plugin = this.#deps.plugin(pluginId);
    if (plugin === undefined) throw new Error(pluginMissing(pluginId));
    return plugin;
  }

  async #save(record: VolumeRecord): Promise<void> {
    await this.#deps.store.save(volumeName(record), record);
    this.record = record;
  }
}

const stagingCapability = ({ capability, stagingFlags }: CsiGrant): CsiGrant['capability'] => ({
  ...capability,
  mountFlags: stagingFlags ?? capability.mountFlags,
});

/** Short, because flags can contain passwords. */
function optionsHash(grant: CsiGrant): string {
  const { fsType, mountFlags } = stagingCapability(grant);
  return digest([fsType, ...mountFlags.flatMap((entry) => entry.split(',')).toSorted()].join(), 6);
}

const pathsFor = (
  { baseDir }: NodeService,
  record: VolumeRecord,
  use: Use,
): Record<'stagingPath' | 'targetPath', string> => ({
  stagingPath: record.usesStaging ? posix.join(baseDir, stagingPath(record)) : '',
  targetPath: posix.join(baseDir, targetPath(record, use)),
});
