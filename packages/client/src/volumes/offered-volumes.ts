import type { HostVolume } from '@steppe/domain';
import { HELD_VOLUMES_NOTICE, MISSING_VOLUMES_NOTICE } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { DirectoryWatch } from './directory-watch.js';
import type { HostVolumeManager } from './host-volume-manager.js';
import type { VolumeHolds } from './transfer/volume-holds.js';

type Volumes = Readonly<Record<string, HostVolume>>;

export interface OfferedVolumesDeps {
  readonly volumes: Pick<HostVolumeManager, 'volumes' | 'missing' | 'restore'> | undefined;
  readonly holds: Pick<VolumeHolds, 'isHeld' | 'load'>;
  /** See {@link DirectoryWatchDeps.file}. */
  readonly file?: string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The list of names is cut here, because servers limit the whole status description of a node to 512 characters. */
const MAX_NAMES_LENGTH = 80;

/** Decides which static and dynamic host volumes a node offers, and describes those that are missing or held. */
export class OfferedVolumes {
  readonly #configured: Volumes;
  readonly #dynamic: OfferedVolumesDeps['volumes'];
  readonly #holds: OfferedVolumesDeps['holds'];
  readonly #watch: DirectoryWatch;

  /** @param configured - the static volumes of the node's configuration */
  constructor(configured: Volumes, { volumes, holds, ...deps }: OfferedVolumesDeps) {
    this.#configured = configured;
    this.#dynamic = volumes;
    this.#holds = holds;
    this.#watch = new DirectoryWatch({ ...deps, volumes: () => this.all });
  }

  /** All volumes by name, including those that are not offered. */
  get all(): Volumes {
    return { ...this.#dynamic?.volumes, ...this.#configured };
  }

  /** The volumes whose directories exist and are not held, by name. */
  get offered(): Volumes {
    const withheld = new Set([...this.#watch.missing, ...this.#held]);
    return Object.fromEntries(Object.entries(this.all).filter(([name]) => !withheld.has(name)));
  }

  /** What the node's status description says about the volumes that it does not offer. */
  get notices(): readonly string[] {
    const missing = [...this.#watch.missing, ...(this.#dynamic?.missing ?? [])];
    return [...noticeOf(MISSING_VOLUMES_NOTICE, missing), ...noticeOf(HELD_VOLUMES_NOTICE, this.#held)];
  }

  /** See {@link DirectoryWatch.lacks}. */
  isMissing(path: string): Promise<boolean | undefined> {
    return this.#watch.lacks(path);
  }

  /** Says why no task may start on a directory. The disk is read again, because it may just have been mounted. */
  async findProblem(path: string): Promise<string | undefined> {
    if (await this.isMissing(path)) return `the directory ${path} is missing, or its disk is not mounted`;
    return (await this.#holds.load(path)) ? `a restore or a move of ${path} is unfinished` : undefined;
  }

  /** Restores and checks the volumes. Call it before the first registration. */
  async start(): Promise<void> {
    await this.#dynamic?.restore();
    await this.#watch.check();
    const writable = Object.values(this.#configured).filter(({ readOnly }) => !readOnly);
    await Promise.all(writable.map(({ path }) => this.#holds.load(path)));
  }

  /** Follows the directories until the signal aborts. */
  run(onChange: () => void, lifetime: { readonly signal: AbortSignal }): Promise<void> {
    return this.#watch.run(onChange, lifetime);
  }

  get #held(): readonly string[] {
    return Object.entries(this.all).flatMap(([name, { path }]) => (this.#holds.isHeld(path) ? [name] : []));
  }
}

function noticeOf(title: string, names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const list = names.toSorted().join(', ');
  const shown =
    list.length <= MAX_NAMES_LENGTH ? list : `${list.slice(0, MAX_NAMES_LENGTH)}... (${names.length} in all)`;
  return [`${title}: ${shown}`];
}
