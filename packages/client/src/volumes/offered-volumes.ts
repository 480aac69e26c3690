import type { HostVolume } from '@steppe/domain';
import { MISSING_VOLUMES_NOTICE } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { DirectoryWatch } from './directory-watch.js';
import type { HostVolumeManager } from './host-volume-manager.js';

type Volumes = Readonly<Record<string, HostVolume>>;

export interface OfferedVolumesDeps {
  readonly volumes: Pick<HostVolumeManager, 'volumes' | 'missing' | 'restore'> | undefined;
  /** See {@link DirectoryWatchDeps.file}. */
  readonly file?: string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The list of names is cut here, because servers limit the whole status description of a node to 512 characters. */
const MAX_NAMES_LENGTH = 80;

/** Decides which static and dynamic host volumes a node offers, and describes those that have lost their directories. */
export class OfferedVolumes {
  readonly #configured: Volumes;
  readonly #dynamic: OfferedVolumesDeps['volumes'];
  readonly #watch: DirectoryWatch;

  /** @param configured - the static volumes of the node's configuration */
  constructor(configured: Volumes, { volumes, ...deps }: OfferedVolumesDeps) {
    this.#configured = configured;
    this.#dynamic = volumes;
    this.#watch = new DirectoryWatch({ ...deps, volumes: () => this.#all });
  }

  /** The volumes whose directories exist, by name. */
  get offered(): Volumes {
    const missing = new Set(this.#watch.missing);
    return Object.fromEntries(Object.entries(this.#all).filter(([name]) => !missing.has(name)));
  }

  /** What the node's status description says about missing volumes. */
  get notices(): readonly string[] {
    const names = [...this.#watch.missing, ...(this.#dynamic?.missing ?? [])];
    if (names.length === 0) return [];
    const list = names.toSorted().join(', ');
    const shown =
      list.length <= MAX_NAMES_LENGTH ? list : `${list.slice(0, MAX_NAMES_LENGTH)}... (${names.length} in all)`;
    return [`${MISSING_VOLUMES_NOTICE}: ${shown}`];
  }

  /** See {@link DirectoryWatch.lacks}. */
  lacks(path: string): Promise<boolean | undefined> {
    return this.#watch.lacks(path);
  }

  /** Restores and checks the volumes. Call it before the first registration. */
  async start(): Promise<void> {
    await this.#dynamic?.restore();
    await this.#watch.check();
  }

  /** Follows the directories until the signal aborts. */
  run(onChange: () => void, lifetime: { readonly signal: AbortSignal }): Promise<void> {
    return this.#watch.run(onChange, lifetime);
  }

  get #all(): Volumes {
    return { ...this.#dynamic?.volumes, ...this.#configured };
  }
}
