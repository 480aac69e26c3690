import { isUuid } from '@steppe/domain';
import { Directory, hasCode, ifPresent, using } from './directory.js';
import { recordsRoot } from './records.js';

/** As in Nomad: other users can traverse it, but cannot list the allocations. */
const PARENT_MODE = 0o711;
/** Never exists. */
const PROBE = '.steppe-probe';

export interface AllocParentsOptions {
  /**
   * The default directory of earlier releases. Allocations that are there stay there, because their processes, mounts
   * and containers know the paths.
   */
  readonly legacy?: string | undefined;
  /** Whether Nomad may have left allocations in the directory. Those are neither listed nor removed. */
  readonly mayHaveForeign?: boolean;
}

/** Knows which directory contains each allocation. */
export class AllocParents {
  /** The parent of new allocations. */
  readonly current: string;
  /** Whether that is the legacy directory, because ephemeral disks could not be moved from there. */
  readonly isHeldBack: boolean;
  readonly #configured: string;
  readonly #legacy: string | undefined;
  readonly #mayHaveForeign: boolean;
  /** Allocations that are not in {@link current}. */
  readonly #elsewhere = new Map<string, string>();

  constructor(directory: string, { legacy, mayHaveForeign = false }: AllocParentsOptions = {}) {
    this.#configured = directory;
    this.#legacy = legacy;
    this.#mayHaveForeign = mayHaveForeign;
    this.current = directory;
    this.isHeldBack = false;
    if (legacy === undefined || this.#idsIn(legacy).length === 0) return;
    const relation = relationOf(legacy, directory);
    this.isHeldBack = relation === 'apart';
    if (relation !== 'same mount') this.current = legacy;
    if (relation === 'same directory') return;
    const other = this.isHeldBack ? directory : legacy;
    for (const id of this.#idsIn(other)) this.#elsewhere.set(id, other);
  }

  of(allocId: string): string {
    return this.#elsewhere.get(allocId) ?? this.current;
  }

  /** Allocations that have a directory or records. */
  ids(): readonly string[] {
    return [...new Set([...this.#idsIn(this.current), ...this.#elsewhere.keys()])];
  }

  /** Creates the directory for new allocations. */
  create(): void {
    Directory.open(this.current, { createWithMode: PARENT_MODE }).close();
  }

  /** Marks an allocation as the agent's own. Call it before the allocation's directory is created. */
  claim(allocId: string): void {
    this.create();
    if (!this.#isForeignPossible(this.of(allocId))) return;
    using(Directory.open(recordsRoot(this.of(allocId)), { createWithMode: 0o700 }), (records) =>
      records.mkdir(allocId, 0o700),
    );
  }

  /** Call it when an allocation has been removed. */
  forget(allocId: string): void {
    this.#elsewhere.delete(allocId);
  }

  #idsIn(parent: string): readonly string[] {
    const places = this.#isForeignPossible(parent) ? [recordsRoot(parent)] : [parent, recordsRoot(parent)];
    return places.flatMap(directoriesIn).filter(isUuid);
  }

  #isForeignPossible(parent: string): boolean {
    return this.#mayHaveForeign && parent === this.#configured && parent !== this.#legacy;
  }
}

/** @param path - a directory that no task can write to */
export const directoriesIn = (path: string): readonly string[] =>
  ifPresent(() =>
    using(Directory.open(path), (directory) =>
      [...directory.names()].map(String).filter((name) => directory.lstat(name)?.isDirectory() === true),
    ),
  ) ?? [];

/** Whether entries can be renamed from one directory to the other, which is created. */
function relationOf(from: string, to: string): 'same directory' | 'same mount' | 'apart' {
  try {
    return using(Directory.open(from), (source) =>
      using(Directory.open(to, { createWithMode: PARENT_MODE }), (target) => {
        if (source.stats.dev !== target.stats.dev) return 'apart';
        if (source.stats.ino === target.stats.ino) return 'same directory';
        return crossesMounts(source, target) ? 'apart' : 'same mount';
      }),
    );
  } catch {
    return 'apart';
  }
}

/** Bind mounts of one file system have the same device. Linux compares the mounts before it looks for the entry. */
function crossesMounts(source: Directory, target: Directory): boolean {
  try {
    source.rename(PROBE, target, PROBE);
    return false;
  } catch (error) {
    return hasCode(error, 'EXDEV');
  }
}
