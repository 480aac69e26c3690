import {
  isPrivateDirReserved,
  listNamesSync,
  namesBelow,
  OWN_FOLDER,
  PinnedMounts,
  PRIVATE_DIR,
} from '@steppe/client/internal';
import { Directory, resolvePath, using, type ResolvedPath } from '@steppe/client/files';
import { errorMessage } from '@steppe/values';
import { basename, dirname, join } from 'node:path';
import { startRefused } from '../errors.js';

const SHARED = 'alloc';
/** Levels and symlinks in one source. All sources of a task are looked up in one turn of the event loop. */
const MAX_STEPS = 32;

/** A path that a container is to mount. */
export interface MountSource {
  /** Absolute. */
  readonly path: string;
  /** How an error names it. */
  readonly shown: string;
  readonly isWritable: boolean;
  /** Whether a missing path becomes a directory, as engines do it for `volumes`. */
  readonly create?: boolean;
}

export interface MountSourcesOptions {
  readonly taskFolder: string;
  /** Whether the agent may create bind mounts. */
  readonly canMount: boolean;
}

/**
 * Keeps the mounts of a container inside its allocation. The engine follows their paths later and with its own rights, so
 * it gets only paths without symlinks that no running task can change:
 *
 * - Nobody can mount the directory of the allocation or of a task, so nobody can rename their entries.
 * - Only a task itself can write below its directory, and it does not run while its container is created.
 * - Any other path is pinned with a bind mount, unless the group has no other task.
 */
export class MountSources {
  readonly #options: MountSourcesOptions;
  readonly #allocation: string;
  readonly #task: string;
  readonly #pins: PinnedMounts;

  constructor(options: MountSourcesOptions) {
    this.#options = options;
    this.#allocation = dirname(options.taskFolder);
    this.#task = basename(options.taskFolder);
    this.#pins = new PinnedMounts(options.taskFolder);
  }

  /** Whether paths below the shared directory can be mounted. Systems without `/proc` cannot do better than check them. */
  get canMountShared(): boolean {
    return this.#options.canMount || process.platform !== 'linux' || this.#isAlone;
  }

  /** @returns the path for the engine, valid from {@link pin} until {@link release} @throws DRIVER_START_REFUSED */
  resolve(source: MountSource): string {
    const { entry, names } = this.#lookUp(source);
    const [top, second] = names;
    const isSafe = top === this.#task || (top === SHARED && second === undefined) || this.#isAlone;
    const problem = this.#problemOf(source, { entry, names }, isSafe);
    if (problem === undefined && !isSafe && this.#options.canMount) return this.#pins.add(entry);
    entry.close();
    if (problem !== undefined) throw volumesNotEnabled(source, problem);
    return join(this.#allocation, ...names);
  }

  /** Creates the bind mounts for the paths that were resolved. */
  pin(): Promise<void> {
    return this.#pins.mount();
  }

  release(): Promise<void> {
    return this.#pins.release();
  }

  #lookUp(source: MountSource): ResolvedPath {
    const allocation = this.#allocation;
    const names = namesBelow(allocation, source.path);
    if (names === undefined) throw volumesNotEnabled(source);
    try {
      return using(Directory.open(allocation), (root) => {
        // Creates nothing next to the task directories, and nothing in that of another task.
        const check = ([top = '', second]: readonly string[]): void => {
          if (second === OWN_FOLDER || root.lstat(top) === undefined) throw volumesNotEnabled(source);
          if (second === PRIVATE_DIR && isPrivateDirReserved(join(allocation, top)))
            throw volumesNotEnabled(source, 'it is reserved for the Vault token of the task');
        };
        const create = source.create === true && [SHARED, this.#task].includes(names[0] ?? '');
        return resolvePath(root, names.join('/'), { create, check, maxSteps: MAX_STEPS });
      });
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'DRIVER_START_REFUSED') throw error;
      if (code === 'EXDEV') throw volumesNotEnabled(source);
      throw startRefused(`cannot mount ${JSON.stringify(source.shown)}: ${errorMessage(error)}`, error);
    }
  }

  #problemOf({ isWritable }: MountSource, { entry, names }: ResolvedPath, isSafe: boolean): string | undefined {
    const [top, second] = names;
    const { stats } = entry;
    if (top !== SHARED && second === undefined) return 'it is the directory of a task or of the allocation';
    if (top !== SHARED && top !== this.#task && isWritable)
      return 'the files of another task must be mounted read-only';
    if (stats.isBlockDevice() || stats.isCharacterDevice()) return 'it is a device';
    // Engines split `Binds` at colons.
    if (names.some((name) => name.includes(':'))) return 'its real path contains a colon';
    return isSafe || this.canMountShared ? undefined : 'another task could replace it, and this agent cannot pin it';
  }

  get #isAlone(): boolean {
    const names = using(Directory.open(this.#allocation), (root) => listNamesSync(root, 3));
    return names.every((name) => name === SHARED || name === this.#task);
  }
}

const volumesNotEnabled = ({ shown }: MountSource, reason?: string): Error =>
  startRefused(
    `volumes are not enabled; cannot mount host path: ${JSON.stringify(shown)}${reason === undefined ? '' : `: ${reason}`}`,
  );
