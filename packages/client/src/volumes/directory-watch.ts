import type { HostVolume } from '@steppe/domain';
import type { Clock, Logger } from '@steppe/runtime';
import { Duty, requireMounts } from '@steppe/runtime/internal';
import { stat } from 'node:fs/promises';
import { hasCode } from '../alloc-fs/directory.js';

export interface DirectoryWatchDeps {
  /** The volumes to watch, by name. */
  readonly volumes: () => Readonly<Record<string, HostVolume>>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const INTERVAL_MS = 15_000;

/** Whether nothing is at a path; `undefined` if that cannot be told, as on a mount that hangs. Never rejects. */
export async function isMissing(path: string): Promise<boolean | undefined> {
  try {
    await requireMounts(path);
    await stat(path);
    return false;
  } catch (error) {
    return hasCode(error, 'ENOENT', 'ENOTDIR') ? true : undefined;
  }
}

/** Notices when the directory of a host volume vanishes, and when it is back. */
export class DirectoryWatch {
  readonly #deps: DirectoryWatchDeps;
  #missingPaths: ReadonlySet<string> = new Set();

  constructor(deps: DirectoryWatchDeps) {
    this.#deps = deps;
  }

  /** The names of the volumes whose directories were missing at the last check. */
  get missing(): readonly string[] {
    return Object.entries(this.#deps.volumes()).flatMap(([name, { path }]) =>
      this.#missingPaths.has(path) ? [name] : [],
    );
  }

  /** Never rejects. @returns whether a directory has vanished or returned */
  async check(): Promise<boolean> {
    const { logger, volumes } = this.#deps;
    const missingPaths = new Set<string>();
    let hasChanged = false;
    const checkOne = async ([name, { path }]: readonly [string, HostVolume]): Promise<void> => {
      const wasMissing = this.#missingPaths.has(path);
      const isGone = (await isMissing(path)) ?? wasMissing;
      if (isGone) missingPaths.add(path);
      if (isGone === wasMissing) return;
      hasChanged = true;
      if (isGone) logger.warn('the directory of a host volume is missing', { volume: name, path });
      else logger.info('the directory of a host volume is back', { volume: name, path });
    };
    await Promise.all(Object.entries(volumes()).map(checkOne));
    this.#missingPaths = missingPaths;
    return hasChanged;
  }

  /** Checks until the signal aborts, also while no server answers. */
  run(onChange: () => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const round = async (): Promise<void> => {
      if ((await this.check()) && !signal.aborted) onChange();
    };
    return new Duty({ task: 'check host volumes', intervalMs: INTERVAL_MS, round }, this.#deps).runUntil(signal);
  }
}
