import { originalOf } from '@steppe/values/internal';
import type { Commit, Mutation, StateImage, TableImage } from '../change/commit.js';
import type { EngineSink } from '../engine/state-engine.js';
import { isRenamed } from '../table/renamed-table.js';
import type { Table } from '../table/table.js';
import { SharedTable } from './shared-table.js';
import type { StateSnapshot } from './state-snapshot.js';

/** Translates between the tables of a store and those in its storage, which differ for {@link SharedTable}s. */
export class StoredNames {
  readonly #tables: readonly SharedTable[];
  readonly #byName: ReadonlyMap<string, SharedTable>;
  /** By stored commit, so that the log is read later as it was applied. */
  readonly #applied = new WeakMap<Commit, Commit>();

  constructor(tables: readonly Table[]) {
    // Not the checked view, which would report the rows that it is only asked about.
    const named = (name: string): Table | undefined => tables.map(originalOf).find((each) => each.name === name);
    this.#tables = tables.filter(isRenamed).map((table) => new SharedTable(table, named(table.formerName)));
    this.#byName = new Map(this.#tables.flatMap((table) => table.names.map((name) => [name, table] as const)));
  }

  /** A sink for the engine, which feeds that of the store. */
  sinkFor(sink: Required<EngineSink>): EngineSink {
    return {
      prepare: (image) => sink.prepare(this.#changed(image, (table, images) => table.split(images, false))),
      reset: (image) => sink.reset(this.#changed(image, (table, images) => table.split(images, true))),
      commit: (stored) => {
        const commit = this.#fromStored(stored, true);
        if (commit !== stored) this.#applied.set(stored, commit);
        sink.commit(commit);
      },
    };
  }

  /** @returns the same array if nothing differs */
  toStored(mutations: readonly Mutation[]): readonly Mutation[] {
    const written = new Set<string>();
    return this.#translated(mutations, (table, mutation) => table.toStored(mutation, written));
  }

  /** A commit that the storage has kept. */
  fromLog(stored: Commit): Commit {
    return this.#applied.get(stored) ?? this.#fromStored(stored, false);
  }

  fromSnapshot(image: StateImage): StateImage {
    return this.#changed(image, (table, images) => table.splitSnapshot(images));
  }

  toStoredImage(image: StateImage): StateImage {
    return this.#changed(image, (table, images) => table.join(images));
  }

  #fromStored(stored: Commit, isNew: boolean): Commit {
    const mutations = this.#translated(stored.mutations, (table, mutation) => table.fromStored(mutation, isNew));
    return mutations === stored.mutations ? stored : { index: stored.index, mutations };
  }

  #translated(
    mutations: readonly Mutation[],
    translate: (table: SharedTable, mutation: Mutation) => readonly Mutation[],
  ): readonly Mutation[] {
    if (!mutations.some(({ table }) => this.#byName.has(table))) return mutations;
    return mutations.flatMap((mutation) => {
      const table = this.#byName.get(mutation.table);
      return table === undefined ? [mutation] : translate(table, mutation);
    });
  }

  #changed(image: StateImage, change: (table: SharedTable, images: Map<string, TableImage>) => void): StateImage {
    if (this.#tables.length === 0) return image;
    const tables = new Map(image.tables);
    for (const table of this.#tables) change(table, tables);
    return { index: image.index, tables };
  }
}

/** A renamed table keeps its former name in a snapshot, which earlier releases read, unless an extension has that name. */
export function snapshotName(table: Table, state: StateSnapshot): string {
  if (!isRenamed(table)) return table.name;
  return [...state.tables()].some((other) => other.table.name === table.formerName) ? table.name : table.formerName;
}
