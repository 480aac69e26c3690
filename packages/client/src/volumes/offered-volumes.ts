import type { HostVolume } from '@steppe/domain';
import { MISSING_VOLUMES_NOTICE, RECREATED_VOLUMES_NOTICE } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { DirectoryWatch } from './directory-watch.js';
import type { HostVolumeManager } from './host-volume-manager.js';

type Volumes = Readonly<Record<string, HostVolume>>;

export interface OfferedVolumesOptions {
  /** Those of the node's configuration. */
  readonly configured: Volumes;
  /** See {@link ClientRuntimeOptions.holdHostVolumes}. */
  readonly holds: boolean;
}

export interface OfferedVolumesDeps {
  readonly volumes: Pick<HostVolumeManager, 'volumes' | 'missing' | 'recreated' | 'restore'> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Servers cut a node's status description at 512 characters, and it has other parts. */
const MAX_NAMES_LENGTH = 80;

/** Decides which static and dynamic host volumes a node offers, and describes those that have lost their directories. */
export class OfferedVolumes {
  readonly #options: OfferedVolumesOptions;
  readonly #dynamic: OfferedVolumesDeps['volumes'];
  readonly #watch: DirectoryWatch;

  constructor(options: OfferedVolumesOptions, { volumes, clock, logger }: OfferedVolumesDeps) {
    this.#options = options;
    this.#dynamic = volumes;
    this.#watch = new DirectoryWatch({ volumes: () => this.#all, clock, logger });
  }

  /** By name. */
  get offered(): Volumes {
    const missing = new Set(this.#watch.missing);
    const isWithheld = (name: string, { created }: HostVolume): boolean =>
      missing.has(name) && (this.#options.holds || created !== undefined);
    return Object.fromEntries(Object.entries(this.#all).filter(([name, volume]) => !isWithheld(name, volume)));
  }

  /** Parts of the node's status description. */
  get notices(): readonly string[] {
    return [
      ...notice(MISSING_VOLUMES_NOTICE, [...this.#watch.missing, ...(this.#dynamic?.missing ?? [])]),
      ...notice(RECREATED_VOLUMES_NOTICE, this.#dynamic?.recreated ?? []),
    ];
  }

  /** Call it before the first registration. */
  async start(): Promise<void> {
    await this.#dynamic?.restore();
    // Otherwise the result changes no offer, and a mount that hangs need not delay the start.
    if (this.#options.holds) await this.#watch.check();
  }

  /** Follows the directories until the signal aborts. */
  run(onChange: () => void, lifetime: { readonly signal: AbortSignal }): Promise<void> {
    return this.#watch.run(onChange, lifetime);
  }

  get #all(): Volumes {
    return { ...this.#dynamic?.volumes, ...this.#options.configured };
  }
}

function notice(beginning: string, names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const list = names.toSorted().join(', ');
  const shown =
    list.length <= MAX_NAMES_LENGTH ? list : `${list.slice(0, MAX_NAMES_LENGTH)}... (${names.length} in all)`;
  return [`${beginning}: ${shown}`];
}
