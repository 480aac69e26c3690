import { isUuid } from '@steppe/domain';
import { basename, dirname, join } from 'node:path';
import { AllocParents, directoriesIn } from './alloc-parents.js';
import { chownTree } from './chown-tree.js';
import { Directory, hasCode, ifPresent, openBelow, using, type FileOwner } from './directory.js';
import { EphemeralDisks } from './disk/ephemeral-disks.js';
import { PinnedMounts } from './pinned-mounts.js';
import { reservePrivateDir } from './private-dir.js';
import { OWN_FOLDER, PRIVATE_DIR, privateDirectory, recordsRoot, SHARED_DIR } from './records.js';
import { replaceFile } from './regular-file.js';
import { removeTree } from './remove-tree.js';
import { namesBelow } from './resolve-path.js';
import { SECRETS_DIR, type SecretsMounts } from './secrets-mounts.js';
import { taskOwner } from './task-owner.js';
import { clientError } from '../errors.js';
import { isOnlyUser } from './directory-users.js';

/** Directories that a task uses. */
export interface TaskFolders {
  /** The task's own directory and its working directory. */
  readonly root: string;
  readonly local: string;
  readonly secrets: string;
  /** Shared by all tasks of the allocation. */
  readonly shared: string;
  readonly logs: string;
}

/** Manages the allocation directories on disk. */
export interface AllocDirs {
  /** Whether the agent may create mounts in them. */
  readonly canMount?: boolean;
  /** Moves the data of allocations to their replacements. */
  readonly disks?: EphemeralDisks;
  /** Path of the allocation's directory. @throws CLIENT_ALLOC_NAME_INVALID */
  root(allocId: string): string;
  /** @throws CLIENT_ALLOC_NAME_INVALID for names that cannot be used as directory names */
  task(allocId: string, task: string): TaskFolders;
  /**
   * Creates all missing directories. @param secretsMb - size of each task's `secrets`, in the order of the tasks; default 1
   * @param withPrivate - the tasks that also get `private`, for secrets that only the agent may read
   * @throws CLIENT_ALLOC_NAME_INVALID, and file system errors
   */
  make(
    allocId: string,
    tasks: readonly string[],
    secretsMb?: readonly number[],
    withPrivate?: readonly string[],
  ): Promise<void>;
  /** Lets tasks that run as other users reach their own directories and write to the allocation's shared directory. */
  share(allocId: string): Promise<void>;
  /**
   * Lets every user inside the containers of these tasks write to their directories. @param options - `isPrivate`: keeps
   * other users of the machine out of the allocation's directory
   */
  open(allocId: string, tasks: readonly string[], options: { readonly isPrivate: boolean }): Promise<void>;
  /** Makes the user of an isolated task the owner of its files. */
  handOver(allocId: string, task: string, owner: FileOwner): Promise<void>;
  /**
   * Writes an identity token of the task, readable only by its owner. @param path - token file, relative to the task's
   * directory
   * @throws CLIENT_FILE_REFUSED when the path leads out of that directory, and file system errors
   */
  writeToken(allocId: string, task: string, path: string, token: string): Promise<void>;
  /** Frees the memory that holds the secrets of an allocation that has ended. */
  discardSecrets(allocId: string): Promise<void>;
  remove(allocId: string): Promise<void>;
  /**
   * Lists all allocation directories, whichever agent created them; empty if another running agent also uses this directory.
   */
  list(): Promise<readonly AllocDirectoryEntry[]>;
}

/** Directories of one allocation found on disk. */
export interface AllocDirectoryEntry {
  readonly allocId: string;
  /** Paths of the task directories. */
  readonly tasks: readonly string[];
}

/** Execute permission for owner, group and others. */
const PASS = 0o111;
const OTHERS_READ = 0o004;

const DEFAULT_SECRETS_MB = 1;

export interface DiskAllocDirsOptions {
  /** Directories of the agent that may contain this one, and that other users may have to traverse. */
  readonly above?: readonly string[];
  /** Without it, secrets are stored on disk. */
  readonly secrets?: SecretsMounts;
  /** Awaited before the directory of an allocation is removed. Must not reject. */
  readonly beforeRemoval?: (allocId: string) => Promise<void> | undefined;
}

/**
 * `<directory>/<allocation>/alloc/{logs,data,tmp}` and `<directory>/<allocation>/<task>/{local,secrets,tmp}`, the same layout
 * as Nomad's. Ids and names come from servers, so any that would lead out of the directory are refused.
 */
export class DiskAllocDirs implements AllocDirs {
  readonly disks: EphemeralDisks;
  readonly #parents: AllocParents;
  readonly #above: readonly string[];
  readonly #secrets: SecretsMounts | undefined;
  readonly #beforeRemoval: DiskAllocDirsOptions['beforeRemoval'];

  constructor(directory: string | AllocParents, { above = [], secrets, beforeRemoval }: DiskAllocDirsOptions = {}) {
    this.#parents = typeof directory === 'string' ? new AllocParents(directory) : directory;
    this.disks = new EphemeralDisks((allocId) => this.#parents.of(allocId));
    this.#above = above;
    this.#secrets = secrets;
    this.#beforeRemoval = beforeRemoval;
  }

  get canMount(): boolean {
    return this.#secrets?.canMount === true;
  }

  root(allocId: string): string {
    if (!isUuid(allocId)) throw nameInvalid('allocation id', allocId);
    return join(this.#parents.of(allocId), allocId);
  }

  task(allocId: string, task: string): TaskFolders {
    if (!/^[^/\\\0]+$/.test(task) || task === '.' || task === '..' || task === SHARED_DIR) {
      throw nameInvalid('task name', task);
    }
    const own = join(this.root(allocId), task);
    const shared = join(this.root(allocId), SHARED_DIR);
    return {
      root: own,
      local: join(own, 'local'),
      secrets: join(own, SECRETS_DIR),
      shared,
      logs: join(shared, 'logs'),
    };
  }

  async make(
    allocId: string,
    tasks: readonly string[],
    secretsMb: readonly number[] = [],
    withPrivate: readonly string[] = [],
  ): Promise<void> {
    for (const task of tasks) this.task(allocId, task);
    const root = this.root(allocId);
    this.#parents.claim(allocId);
    await using(Directory.open(root, { createWithMode: 0o777 }), async (allocation) => {
      using(allocation.descend([SHARED_DIR], { create: true }), (shared) => {
        for (const name of ['logs', 'data', 'tmp']) shared.mkdir(name);
      });
      const made = tasks.map(async (name, i) =>
        using(allocation.descend([name], { create: true }), async (task) => {
          for (const inner of ['local', 'tmp']) task.mkdir(inner);
          await Promise.all([
            this.#makeSecrets(task, secretsMb[i] || DEFAULT_SECRETS_MB),
            withPrivate.includes(name) && this.#makePrivate(task, join(root, name)),
          ]);
        }),
      );
      await Promise.all(made);
    });
  }

  async share(allocId: string): Promise<void> {
    // Only an agent running as root starts tasks as other users; any other may not even own all these directories.
    if (process.getuid?.() !== 0) return;
    const parent = this.#parents.of(allocId);
    for (const dir of [...this.#above.filter((each) => namesBelow(each, parent) !== undefined), parent]) {
      using(Directory.open(dir), (directory) => {
        const { mode } = directory.stats;
        // Adds only traverse permission; who can list the directory stays the same.
        if ((mode & PASS) !== PASS) directory.chmod(mode | PASS);
      });
    }
    this.#chmod(allocId, [], 0o755);
    using(openBelow(this.root(allocId), [SHARED_DIR]), (shared) => shared.chmod(shared.stats.mode | 0o755));
    this.#shareData(allocId);
  }

  async open(allocId: string, tasks: readonly string[], { isPrivate }: { readonly isPrivate: boolean }): Promise<void> {
    // The engine mounts the directories below these, so only the agent has to traverse them.
    if (isPrivate) this.#chmod(allocId, [], 0o700);
    for (const task of tasks) {
      this.#chmod(allocId, [task], 0o700);
      for (const name of ['local', SECRETS_DIR]) this.#chmod(allocId, [task, name], 0o777);
      this.#chmod(allocId, [task, 'tmp'], 0o1777);
    }
    this.#chmod(allocId, [SHARED_DIR], 0o777);
    this.#shareData(allocId);
  }

  async handOver(allocId: string, task: string, owner: FileOwner): Promise<void> {
    await using(openBelow(this.root(allocId), [task]), async (directory) => {
      for (const name of ['local', SECRETS_DIR]) await chownTree(directory, name, owner);
    });
  }

  async writeToken(allocId: string, task: string, path: string, token: string): Promise<void> {
    const { root } = this.task(allocId, task);
    const names = namesBelow(root, join(root, path)) ?? [];
    const name = names.at(-1);
    if (name === undefined || names[0] === OWN_FOLDER) throw tokenRefused(path);
    const owner = taskOwner(root);
    const secrets = using(openBelow(this.root(allocId), [task]), (directory) => directory.lstat(SECRETS_DIR));
    // Containers may run as any user, and nobody else can reach their directories.
    const mode = secrets?.isDirectory() === true && (secrets.mode & OTHERS_READ) !== 0 ? 0o644 : 0o600;
    try {
      const parent = openBelow(this.root(allocId), [task, ...names.slice(0, -1)], { create: true, owner });
      await using(parent, () => replaceFile(parent, name, Buffer.from(token), { mode, ...owner }));
    } catch (error) {
      throw hasCode(error, 'ENOTDIR') ? tokenRefused(path) : error;
    }
  }

  async discardSecrets(allocId: string): Promise<void> {
    // Only root has mounts, and another user may be unable to enter the directories.
    if (process.getuid?.() !== 0) return;
    const root = this.root(allocId);
    const discarded = directoriesIn(root).map(async (name) =>
      using(openBelow(root, [name]), async (task) => this.#secrets?.discard(task)),
    );
    await Promise.all(discarded);
  }

  remove(allocId: string): Promise<void> {
    return this.disks.runRemoval(allocId, () => this.#remove(allocId));
  }

  async #remove(allocId: string): Promise<void> {
    const root = this.root(allocId);
    const records = this.#records(allocId);
    await Promise.all([this.#beforeRemoval?.(allocId), this.discardSecrets(allocId), this.#secrets?.flush()]);
    for (const task of directoriesIn(records)) await new PinnedMounts(join(root, task)).release();
    for (const path of [root, records]) await removePath(path);
    this.#parents.forget(allocId);
  }

  async list(): Promise<readonly AllocDirectoryEntry[]> {
    this.#parents.create();
    if (!(await isOnlyUser(join(privateDirectory(this.#parents.current), 'agents')))) return [];
    return this.#parents.ids().map((allocId) => {
      const root = this.root(allocId);
      const names = new Set([root, this.#records(allocId)].flatMap(directoriesIn));
      names.delete(SHARED_DIR);
      return { allocId, tasks: [...names].map((name) => join(root, name)) };
    });
  }

  /** Removes the directories of all allocations. */
  async removeAll(): Promise<void> {
    await Promise.all(this.#parents.ids().map((allocId) => this.remove(allocId)));
    await removePath(this.#parents.current);
  }

  async #makeSecrets(task: Directory, sizeMb: number): Promise<void> {
    if (this.#secrets === undefined) task.mkdir(SECRETS_DIR, 0o700);
    else await this.#secrets.create(task, sizeMb);
  }

  async #makePrivate(task: Directory, path: string): Promise<void> {
    reservePrivateDir(path);
    if (this.#secrets === undefined) task.mkdir(PRIVATE_DIR, 0o700);
    else await this.#secrets.createPrivate(task);
  }

  #records(allocId: string): string {
    return join(recordsRoot(this.#parents.of(allocId)), allocId);
  }

  #shareData(allocId: string): void {
    this.#chmod(allocId, [SHARED_DIR, 'data'], 0o777);
    // The sticky bit lets each task remove only its own files.
    for (const name of ['logs', 'tmp']) this.#chmod(allocId, [SHARED_DIR, name], 0o1777);
  }

  /** Skips a directory that a task has removed or replaced, which concerns only that task. */
  #chmod(allocId: string, names: readonly string[], mode: number): void {
    ifPresent(() => using(openBelow(this.root(allocId), names), (directory) => directory.chmod(mode)));
  }
}

async function removePath(path: string): Promise<void> {
  const parent = ifPresent(() => Directory.open(dirname(path)));
  if (parent !== undefined) await using(parent, () => removeTree(parent, basename(path)));
}

const tokenRefused = (path: string): Error =>
  clientError(
    { code: 'CLIENT_FILE_REFUSED', path },
    `token file path escapes the task directory: ${JSON.stringify(path)}`,
  );

const nameInvalid = (what: string, value: string) =>
  clientError(
    { code: 'CLIENT_ALLOC_NAME_INVALID', value },
    `${what} is not a valid directory name: ${JSON.stringify(value)}`,
  );
