import { makePrivateFolder, mountOf, requireMounts } from '@steppe/runtime/internal';
import { realpathSync, rmdirSync, symlinkSync } from 'node:fs';
import { lstat, rmdir, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { Directory, openBelow, using } from '@steppe/client/files';
import { removePath, type CsiHost } from '@steppe/client/internal';
import type { Clock } from '@steppe/runtime';
import { isDeadMount, MountReader, readMounts } from './mount-table.js';
import { safeName } from './paths.js';

export const SOCKET_NAME = 'csi.sock';
/** The limit of macOS; that of Linux is 107. */
const MAX_SOCKET_PATH_BYTES = 103;

export interface MountState {
  /** Whether the path itself is a mountpoint. */
  readonly isMounted: boolean;
  /** This and `isDead` include the mounts below the path. */
  readonly hasMounts: boolean;
  readonly isDead: boolean;
}

/**
 * The node's directory for CSI. Plugins can write to parts of it, so no symlink is followed there. Paths of volumes are
 * relative to the base directory of their plugin.
 */
export class CsiDirectory {
  /** Without symlinks, as the mount table shows it. */
  readonly #root: string;
  readonly #temporary: string;
  readonly #mounts: MountReader;

  constructor({ directory, nodeId }: Pick<CsiHost, 'directory' | 'nodeId'>, clock: Clock) {
    this.#temporary = join(realpathSync(tmpdir()), `steppe-csi-${nodeId.slice(0, 8)}`);
    if (directory === undefined) makePrivateFolder(this.#temporary);
    else using(Directory.open(directory, { createWithMode: 0o700 }), (root) => root.chmod(0o700));
    this.#root = realpathSync(directory ?? this.#temporary);
    this.#mounts = new MountReader(clock);
  }

  resolve(path: string): string {
    return join(this.#root, path);
  }

  socket(instance: string): string {
    return join(this.#root, 'plugins', instance, SOCKET_NAME);
  }

  /** A path to the socket that is short enough to listen on. */
  shortSocket(instance: string): string {
    const path = this.socket(instance);
    return Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES ? path : join(this.#temporary, instance, SOCKET_NAME);
  }

  /** Monoliths share it with node plugins, so that a job can change the type while volumes are mounted. */
  base(pluginId: string, type = 'node'): string {
    return join(this.#root, type === 'controller' ? type : 'node', safeName(pluginId));
  }

  /** Why the agent would not see what a container mounts; `undefined` if it would. */
  findPropagationProblem(): string | undefined {
    const mount = mountOf(this.#root, readMounts());
    if (mount === undefined) return 'node plugins need Linux';
    if (mount.isShared || mount.isSlave) return undefined;
    return `${this.#root} must be on a shared mount: run "mount --make-rshared ${mount.mountpoint}", or mount it with rshared if the agent runs in a container`;
  }

  /** Creates the directories of a plugin task, and removes the socket of its previous run. */
  async preparePlugin(instance: string, base: string): Promise<void> {
    Directory.open(base, { createWithMode: 0o755 }).close();
    await using(openBelow(this.#root, ['plugins', instance], { create: true }), (directory) => {
      // The user of an image is unknown. The root keeps the node's users out.
      directory.chmod(0o777);
      return directory.unlink(SOCKET_NAME);
    });
  }

  /** Plugins that mount with the node's own tools are configured with the directory that a monolith has on Nomad. */
  linkMonolith(pluginId: string): void {
    const name = safeName(pluginId);
    using(openBelow(this.#root, ['monolith'], { create: true }), (parent) => {
      if (parent.lstat(name) === undefined) symlinkSync(join('..', 'node', name), parent.pathOf(name));
    });
  }

  /** Makes {@link shortSocket} lead to the socket. */
  async linkSocket(instance: string): Promise<void> {
    if (this.shortSocket(instance) === this.socket(instance)) return;
    makePrivateFolder(this.#temporary);
    const link = join(this.#temporary, instance);
    await removeUnmounted(link);
    symlinkSync(dirname(this.socket(instance)), link);
  }

  async removeSocketDirectory(instance: string): Promise<void> {
    await removeUnmounted(dirname(this.socket(instance)));
    await unlink(join(this.#temporary, instance)).catch(() => undefined);
  }

  /** Does not open the last directory, which may be a dead mount. */
  create(pluginId: string, path: string): void {
    using(openBelow(this.base(pluginId), dirname(path).split('/'), { create: true }), (parent) =>
      parent.mkdir(basename(path), 0o750),
    );
  }

  /** Removes a directory and its parents as far as they are empty. Files there may be a user's data. */
  prune(pluginId: string, path: string): void {
    for (let rest = path; rest.includes('/'); rest = dirname(rest)) {
      const name = basename(rest);
      try {
        // Synchronous, so that it cannot remove a parent in the middle of `create`.
        using(openBelow(this.base(pluginId), dirname(rest).split('/')), (parent) => rmdirSync(parent.pathOf(name)));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') return;
      }
    }
  }

  async inspect(pluginId: string, path: string): Promise<MountState> {
    const absolute = join(this.base(pluginId), path);
    const mounts = await this.#mounts.read(absolute);
    const dead = await Promise.all(mounts.map(isDeadMount));
    return {
      isMounted: mounts.some(({ mountpoint }) => mountpoint === absolute),
      hasMounts: mounts.length > 0,
      isDead: dead.includes(true),
    };
  }

  /** The mounts of all plugins. */
  listMounts(): readonly { readonly mountpoint: string; readonly path: string }[] {
    const parent = this.resolve('node');
    return readMounts(parent).map(({ mountpoint }) => ({
      mountpoint,
      path: mountpoint.slice(parent.length).split('/').slice(2).join('/'),
    }));
  }

  async isBlockDevice(mountpoint: string): Promise<boolean> {
    await requireMounts(mountpoint);
    return (await lstat(mountpoint)).isBlockDevice();
  }

  /** Removes the directory of a transient node. Rejects if a volume is still mounted in it. */
  async close(): Promise<void> {
    if (this.#root === this.#temporary) await removeUnmounted(this.#root);
    else await rmdir(this.#temporary).catch(() => undefined);
  }
}

async function removeUnmounted(path: string): Promise<void> {
  const [mount] = readMounts(path);
  if (mount !== undefined) throw new Error(`${mount.mountpoint} is still mounted`);
  await removePath(path);
}
