import type { Clock, Logger } from '@steppe/runtime';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DiskAllocDirs } from '../alloc-fs/alloc-dirs.js';
import { AllocParents } from '../alloc-fs/alloc-parents.js';
import { removePath } from '../alloc-fs/remove-tree.js';
import { SecretsMounts } from '../alloc-fs/secrets-mounts.js';
import { createStateDirectory, type NodeIdentity } from '../identity/node-identity.js';
import { chooseAllocParents } from '../migrations/former-alloc-dir.js';
import type { ClientRuntimeOptions } from '../options.js';

export interface NodeStorageDeps {
  readonly identity: NodeIdentity;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Reads the directories of allocations in the background, and must know when they go away. Its methods never reject. */
interface DirectoryReader {
  beforeRemoval(allocId: string): Promise<void>;
  /** Called when a transient node stops, after its tasks have ended. */
  close(): Promise<void>;
}

/** Decides where a node stores its state, allocations and volumes. */
export class NodeStorage {
  /** Whether the agent kills its tasks and removes its data when it stops. */
  readonly isTransient: boolean;
  /** Parent of the directories of new allocations. */
  readonly allocRoot: string;
  readonly volumesRoot: string;
  readonly directories: DiskAllocDirs;
  reader: DirectoryReader | undefined;
  readonly #options: ClientRuntimeOptions;
  readonly #secrets: SecretsMounts;

  constructor(options: ClientRuntimeOptions, deps: NodeStorageDeps) {
    const { devMode = false, dataFolder, stateFolder, lists = {} } = options;
    this.#options = options;
    this.isTransient = devMode || stateFolder === undefined;
    if (stateFolder !== undefined) createStateDirectory(stateFolder);
    const parents = this.#createAllocParents(deps);
    this.allocRoot = parents.current;
    this.volumesRoot = options.volumesFolder ?? join(tmpdir(), `steppe-volumes-${deps.identity.id}`);
    const isEnabled = lists['alloc_dir.mounts'] !== 'false';
    this.#secrets = new SecretsMounts({ allocations: this.allocRoot, isEnabled }, deps);
    const above = [dataFolder, stateFolder].filter((path) => path !== undefined);
    this.directories = new DiskAllocDirs(parents, {
      above,
      secrets: this.#secrets,
      beforeRemoval: (allocId) => this.reader?.beforeRemoval(allocId),
    });
  }

  /** Why new tasks get no tmpfs for their secrets. */
  get tmpfsProblem(): string | undefined {
    return this.#secrets.problem;
  }

  /** Path of an entry in the state directory; `undefined` if the node is transient. */
  statePath(name: string): string | undefined {
    const { stateFolder } = this.#options;
    return this.isTransient || stateFolder === undefined ? undefined : join(stateFolder, name);
  }

  /** Completes pending unmounts. A transient node also removes its temporary directories. */
  async close(): Promise<void> {
    await this.#secrets.flush();
    if (!this.isTransient) return;
    await this.reader?.close();
    if (this.#options.allocFolder === undefined) await this.directories.removeAll();
    if (this.#options.volumesFolder === undefined) await removePath(this.volumesRoot);
  }

  #createAllocParents({ identity, logger }: NodeStorageDeps): AllocParents {
    const { allocFolder, dataFolder, stateFolder } = this.#options;
    if (allocFolder !== undefined) return new AllocParents(allocFolder);
    if (this.isTransient || stateFolder === undefined) {
      // Short, because the path of a socket in it has at most 107 bytes.
      return new AllocParents(join(tmpdir(), `steppe-${identity.id.slice(0, 8)}`));
    }
    const [wanted, former] = [join(dataFolder ?? stateFolder, 'alloc'), join(stateFolder, 'alloc')];
    const { parents, isHeldBack } = chooseAllocParents(wanted, former);
    if (isHeldBack) {
      logger.warn('allocations stay in the directory of an earlier release', {
        directory: former,
        reason: `ephemeral disks cannot be moved to ${wanted}`,
        fix: 'set client.alloc_dir to it, or drain the node, collect its allocations and restart the agent',
      });
    }
    return parents;
  }
}
