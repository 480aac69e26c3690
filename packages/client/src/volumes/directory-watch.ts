import type { HostVolume } from '@steppe/domain';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { Duty, replaceFileSync, requireMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { readdir, stat } from 'node:fs/promises';
import * as v from 'valibot';
import { hasCode } from '../alloc-fs/directory.js';
import { readRecordFile } from '../host/record-file.js';

export interface DirectoryWatchDeps {
  /** The volumes to watch, by name. */
  readonly volumes: () => Readonly<Record<string, HostVolume>>;
  /** The file that records which volumes are mount points. By default, they are remembered only in memory. */
  readonly file?: string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

const INTERVAL_MS = 15_000;

/** Whether nothing exists at a path; `undefined` if that is unknown, as on a mount that hangs. Never rejects. */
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
  #mountPoints: Promise<Set<string>> | undefined;

  constructor(deps: DirectoryWatchDeps) {
    this.#deps = deps;
  }

  /** The names of the volumes whose directories were missing at the last check. */
  get missing(): readonly string[] {
    return Object.entries(this.#deps.volumes()).flatMap(([name, { path }]) =>
      this.#missingPaths.has(path) ? [name] : [],
    );
  }

  /** Like {@link isMissing}, but also true for the empty mount point of a disk that is no longer mounted. */
  async lacks(path: string): Promise<boolean | undefined> {
    const missing = await isMissing(path);
    if (missing !== false) return missing;
    const { file, logger, volumes } = this.#deps;
    const known = await (this.#mountPoints ??= readPaths(file));
    try {
      const [own, parent] = await Promise.all([stat(path), stat(`${path}/..`)]);
      const isMounted = own.dev !== parent.dev;
      if (isMounted === known.has(path)) return false;
      if (isMounted) known.add(path);
      else if ((await readdir(path)).length === 0) return true;
      else known.delete(path);
      const current = Object.values(volumes()).flatMap((volume) => (known.has(volume.path) ? volume.path : []));
      if (file !== undefined) replaceFileSync(file, JSON.stringify(current), { flush: 'directory' });
    } catch (error) {
      // A volume may be a file, or a directory that the agent cannot enter.
      if (!hasCode(error, 'ENOTDIR', 'EACCES'))
        logger.warn('failed to check the mount of a host volume', { path, error: errorMessage(error) });
    }
    return false;
  }

  /** Checks all directories once, and never rejects. @returns whether one has vanished or returned */
  async check(): Promise<boolean> {
    const { logger, volumes } = this.#deps;
    const missingPaths = new Set<string>();
    let hasChanged = false;
    const checkOne = async ([name, { path }]: readonly [string, HostVolume]): Promise<void> => {
      const wasMissing = this.#missingPaths.has(path);
      const isGone = (await this.lacks(path)) ?? wasMissing;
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

async function readPaths(file: string | undefined): Promise<Set<string>> {
  // If the record is unreadable, the node learns its mount points again.
  const stored = file && (await readRecordFile(file).catch(() => undefined));
  return new Set(tryDecodeValue(v.array(v.string()), stored));
}
