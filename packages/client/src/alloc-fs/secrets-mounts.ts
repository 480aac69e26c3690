import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { Batches } from './batches.js';
import { Directory, ifPresent, using } from './directory.js';
import { mount, mountProblem, unmount } from './mount-programs.js';
import { isPrivateDirReserved } from './private-dir.js';
import { PRIVATE_DIR, privateDirectory } from './records.js';

export const SECRETS_DIR = 'secrets';

export interface SecretsMountsOptions {
  /** The directory that contains all allocations. */
  readonly allocations: string;
  /** Whether the configuration permits mounts there. */
  readonly isEnabled: boolean;
}

interface Tmpfs {
  readonly mountPoint: Directory;
  readonly sizeMb: number;
  readonly noswap: boolean;
}

/**
 * Mode of a directory that only serves as a mount point. After a reboot, it distinguishes such a directory from an
 * on-disk one, which a running task may be using.
 */
const MOUNT_POINT = 0o500;
const ON_DISK = 0o700;
const PRIVATE_MB = 1;
/** Each file takes a page of 4 KiB, so this leaves room for directories and links. */
const INODES_PER_MB = 1_024;
/** How long mounts of ended allocations are collected for one `umount`, milliseconds. */
const UNMOUNT_DELAY_MS = 500;

/** Keeps the `secrets` and `private` directories of tasks in memory, each in a tmpfs of its own. */
export class SecretsMounts {
  readonly #options: SecretsMountsOptions;
  readonly #logger: Logger;
  // Running `mount` for each task would take longer than starting the task.
  readonly #mounts: Batches<Tmpfs>;
  readonly #unmounts: Batches<Directory>;
  #problem: { readonly text: string | undefined } | undefined;
  #hasWarned = false;
  /** Why the latest mount has failed. */
  #failure: string | undefined;
  /** Whether the kernel accepts `noswap`; unknown until a mount has succeeded. */
  #hasNoswap: boolean | undefined;

  constructor(options: SecretsMountsOptions, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#options = options;
    this.#logger = logger;
    this.#mounts = new Batches({ collect: () => setImmediate(), run: (batch) => this.#mountAll(batch) });
    this.#unmounts = new Batches({
      collect: (signal) => sleep(clock, UNMOUNT_DELAY_MS, { signal }),
      run: (batch) => unmount(batch.map(({ pinnedPath }) => pinnedPath)),
    });
  }

  /** Whether the agent may create mounts in the directories of allocations. */
  get canMount(): boolean {
    const { allocations, isEnabled } = this.#options;
    this.#problem ??= { text: isEnabled ? mountProblem(allocations) : 'the option "alloc_dir.mounts" is "false"' };
    return this.#problem.text === undefined;
  }

  /** Why new tasks get no tmpfs, as far as is known. */
  get problem(): string | undefined {
    return this.canMount ? this.#failure : this.#problem?.text;
  }

  /** Creates the `secrets` directory of a task, or mounts it again after a reboot. Falls back to the disk. */
  create(task: Directory, sizeMb: number): Promise<void> {
    return this.#create(task, SECRETS_DIR, sizeMb);
  }

  /** Like {@link create}, for its `private` directory. */
  createPrivate(task: Directory): Promise<void> {
    return this.#create(task, PRIVATE_DIR, PRIVATE_MB);
  }

  /** Discards the secrets of a task if they are in memory. Call {@link flush} to have that done at once. */
  async discard(task: Directory): Promise<void> {
    const names = [SECRETS_DIR, PRIVATE_DIR].filter((name) => isMounted(task, name));
    await Promise.all(names.map(async (name) => using(task.directory(name), (mounted) => this.#unmounts.add(mounted))));
  }

  flush(): Promise<void> {
    return this.#unmounts.flush();
  }

  async #create(task: Directory, name: string, sizeMb: number): Promise<void> {
    task.mkdir(name, MOUNT_POINT);
    const mountPoint = ifPresent(() => task.directory(name));
    if (mountPoint === undefined) return;
    await using(mountPoint, async () => {
      if (isMounted(task, name) || (mountPoint.stats.mode & 0o777) !== MOUNT_POINT) return;
      // Linux refuses `noswap` before 6.4, and in user namespaces.
      const choices = this.#hasNoswap === false ? [false] : [true, false];
      let problem: unknown;
      for (const noswap of choices) {
        problem = this.canMount ? await this.#mounts.add({ mountPoint, sizeMb, noswap }) : this.#problem?.text;
        if (!isMounted(task, name)) continue;
        this.#hasNoswap ??= noswap;
        this.#failure = undefined;
        return;
      }
      mountPoint.chmod(ON_DISK);
      this.#failure = errorMessage(problem);
      if (!this.#hasWarned) this.#logger.warn('secrets of tasks are stored on disk', { error: this.#failure });
      this.#hasWarned = true;
    });
  }

  async #mountAll(batch: readonly Tmpfs[]): Promise<void> {
    const directory = privateDirectory(this.#options.allocations);
    Directory.open(directory, { createWithMode: 0o700 }).close();
    const table = join(directory, `fstab-${randomUUID()}`);
    try {
      writeFileSync(table, batch.map(fstabLine).join(''));
      await mount('--all', '--fstab', table);
    } finally {
      rmSync(table, { force: true });
    }
  }
}

/** The pinned path is a link, which newer versions of `mount` follow only if it is not the last component. */
const fstabLine = ({ mountPoint, sizeMb, noswap }: Tmpfs): string =>
  `tmpfs ${mountPoint.pinnedPath}/. tmpfs nosuid,nodev,mode=700,size=${sizeMb}m,nr_inodes=${sizeMb * INODES_PER_MB}${noswap ? ',noswap' : ''} 0 0\n`;

/** Whether a task has had to use the disk, where its secrets stay until its allocation is removed. */
export const hasSecretsOnDisk = (task: Directory): boolean =>
  [SECRETS_DIR, ...(isPrivateDirReserved(task.shownPath) ? [PRIVATE_DIR] : [])].some((name) => {
    const stats = task.lstat(name);
    return stats?.isDirectory() === true && stats.dev === task.stats.dev && (stats.mode & 0o777) !== MOUNT_POINT;
  });

function isMounted(task: Directory, name: string): boolean {
  const stats = task.lstat(name);
  return stats?.isDirectory() === true && stats.dev !== task.stats.dev;
}
