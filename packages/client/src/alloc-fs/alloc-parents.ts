import { isUuid } from '@steppe/domain';
import { Directory, ifPresent, using } from './directory.js';
import { recordsRoot } from './records.js';

/** As in Nomad: other users can traverse it, but cannot list the allocations. */
export const PARENT_MODE = 0o711;

export interface AllocParentsOptions {
  /**
   * A second directory with allocations. They stay there, because their processes, mounts and containers know the
   * paths.
   */
  readonly other?: string | undefined;
  /** A directory in which Nomad may have left allocations. The agent neither lists nor removes Nomad's. */
  readonly sharedWithNomad?: string | undefined;
}

/** Knows which directory contains each allocation. */
export class AllocParents {
  /** The parent of new allocations. */
  readonly current: string;
  readonly #sharedWithNomad: string | undefined;
  /** Allocations that are not in {@link current}. */
  readonly #elsewhere = new Map<string, string>();

  constructor(directory: string, { other, sharedWithNomad }: AllocParentsOptions = {}) {
    this.current = directory;
    this.#sharedWithNomad = sharedWithNomad;
    if (other !== undefined) for (const id of this.#idsIn(other)) this.#elsewhere.set(id, other);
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
    if (this.of(allocId) !== this.#sharedWithNomad) return;
    using(Directory.open(recordsRoot(this.of(allocId)), { createWithMode: 0o700 }), (records) =>
      records.mkdir(allocId, 0o700),
    );
  }

  /** Call it when an allocation has been removed. */
  forget(allocId: string): void {
    this.#elsewhere.delete(allocId);
  }

  #idsIn(parent: string): readonly string[] {
    const places = parent === this.#sharedWithNomad ? [recordsRoot(parent)] : [parent, recordsRoot(parent)];
    return places.flatMap(directoriesIn).filter(isUuid);
  }
}

/** @param path - a directory that no task can write to */
export const directoriesIn = (path: string): readonly string[] =>
  ifPresent(() =>
    using(Directory.open(path), (directory) =>
      [...directory.names()].map(String).filter((name) => directory.lstat(name)?.isDirectory() === true),
    ),
  ) ?? [];
