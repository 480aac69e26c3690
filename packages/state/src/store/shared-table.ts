import { isObject, reservedName } from '@steppe/values/internal';
import type { Mutation, StoredRow, TableImage } from '../change/commit.js';
import type { RenamedTable } from '../table/renamed-table.js';
import type { Table } from '../table/table.js';
import { rowId } from './state-draft.js';

type Images = Map<string, TableImage>;

/** One of the two tables that share a stored name. */
interface Tenant {
  /** In the store. */
  readonly name: string;
  /** The stored table for its rows that cannot be in the shared one. */
  readonly overflow: string;
  /** The keys of its rows in the shared table, and of those in its overflow. */
  readonly shared: Set<string>;
  readonly overflowed: Set<string>;
}

const tenant = (name: string, overflow: string): Tenant => ({
  name,
  overflow,
  shared: new Set(),
  overflowed: new Set(),
});

/**
 * Keeps the rows of a renamed table apart from those of an extension's table with its former name. Both are stored under that
 * name, where servers of earlier releases look for them, and their content tells whose they are. A row is stored in an
 * overflow table only if the other has its key, or if it would pass for a row of the other.
 */
export class SharedTable {
  readonly #builtIn: RenamedTable;
  readonly #added: Table | undefined;
  readonly #own: Tenant;
  readonly #other: Tenant;

  /** @param added - the extension's table, if this server has it */
  constructor(builtIn: RenamedTable, added: Table | undefined) {
    this.#builtIn = builtIn;
    this.#added = added;
    this.#own = tenant(builtIn.name, builtIn.name);
    this.#other = tenant(builtIn.formerName, reservedName(`added_${builtIn.formerName}`));
  }

  /** All names that it has in the store and in the storage. */
  get names(): readonly string[] {
    return [this.#own.name, this.#other.name, this.#other.overflow];
  }

  /** The mutations to store for one of a commit. @param written - the rows of the shared tables that the commit has so far */
  toStored(mutation: Mutation, written: Set<string>): readonly Mutation[] {
    const { key } = mutation;
    const [owner, rival] = mutation.table === this.#own.name ? [this.#own, this.#other] : [this.#other, this.#own];
    const table = this.#builtIn.formerName;
    const id = rowId(table, key);
    const isFree = !rival.shared.has(key) && !written.has(id);
    const fits = mutation.op === 'delete' || (isFree && this.#ownerOf(mutation) === owner);
    if (fits && !owner.overflowed.has(key)) {
      written.add(id);
      return [{ ...mutation, table }];
    }
    return [
      { ...mutation, table: owner.overflow },
      ...(owner.shared.has(key) ? [{ op: 'delete', table, key } as const] : []),
    ];
  }

  /** What a stored mutation means in the store. @param isNew - whether it is the next one in the log, and not a past one */
  fromStored(mutation: Mutation, isNew: boolean): readonly Mutation[] {
    const { key, table, op } = mutation;
    const tenants = [this.#own, this.#other];
    const overflowing = tenants.find(({ overflow }) => overflow === table);
    if (overflowing !== undefined) {
      if (isNew) overflowing.overflowed[op === 'put' ? 'add' : 'delete'](key);
      return [{ ...mutation, table: overflowing.name }];
    }
    const owner = op === 'put' ? this.#ownerOf(mutation) : undefined;
    // The owner of a row that is long gone is not known any more.
    const former = isNew ? tenants.filter(({ shared }) => shared.has(key)) : op === 'put' ? [] : tenants;
    if (isNew) for (const each of tenants) each.shared[each === owner ? 'add' : 'delete'](key);
    const left = former.filter((each) => each !== owner && !each.overflowed.has(key));
    const changes = left.map(({ name }): Mutation => ({ op: 'delete', table: name, key }));
    return owner === undefined || owner.overflowed.has(key)
      ? changes
      : [...changes, { ...mutation, table: owner.name }];
  }

  /** Replaces its stored tables by those of the store. @param isCurrent - whether the storage now has this image */
  split(images: Images, isCurrent: boolean): void {
    const shared = images.get(this.#builtIn.formerName);
    const owners = shared?.rows.map((row) => this.#ownerOf(row)) ?? [];
    for (const each of [this.#own, this.#other]) {
      const overflow = images.get(each.overflow);
      const inShared = shared?.rows.filter((_, at) => owners[at] === each) ?? [];
      const overflowed = new Set(overflow?.rows.map(({ key }) => key));
      if (isCurrent) {
        refill(each.shared, inShared);
        refill(each.overflowed, overflow?.rows ?? []);
      }
      const rows = [...inShared.filter(({ key }) => !overflowed.has(key)), ...(overflow?.rows ?? [])];
      const index = Math.max(shared?.index ?? 0, overflow?.index ?? 0);
      const isWanted = each === this.#own || this.#added !== undefined || rows.length > 0;
      images.delete(each.overflow);
      if (isWanted && index > 0) images.set(each.name, { index, rows });
      else images.delete(each.name);
    }
  }

  /** Splits a snapshot. One that has the reserved name was written with both tables apart. */
  splitSnapshot(images: Images): void {
    if (!images.has(this.#own.name)) this.split(images, false);
  }

  /** Replaces the tables of the store by those to store. */
  join(images: Images): void {
    const shared = new Map<string, StoredRow>();
    let index = 0;
    for (const each of [this.#other, this.#own]) {
      const image = images.get(each.name);
      if (image === undefined) continue;
      images.delete(each.name);
      index = Math.max(index, image.index);
      const rows = image.rows.filter((row) => {
        const fits = !shared.has(row.key) && this.#ownerOf(row) === each;
        if (fits) shared.set(row.key, row);
        return !fits;
      });
      if (rows.length > 0) images.set(each.overflow, { index: image.index, rows });
    }
    if (index > 0) images.set(this.#builtIn.formerName, { index, rows: [...shared.values()] });
  }

  /** A row that neither table can read stays with the built-in one, which reports it. */
  #ownerOf({ key, value }: Pick<StoredRow, 'key' | 'value'>): Tenant {
    const added = this.#added;
    const isOwn = attempt(() => this.#builtIn.key(this.#builtIn.codec.decode(value)) === key);
    const hasOtherFields = (): boolean =>
      attempt(() => {
        const row: unknown = JSON.parse(value);
        return isObject(row) && Object.keys(row).some((field) => !this.#builtIn.fields.includes(field));
      });
    if (added === undefined) return !isOwn && hasOtherFields() ? this.#other : this.#own;
    // A later version may add fields to its own rows.
    const isAdded = isOwn
      ? hasOtherFields() && attempt(() => added.key(added.codec.decode(value)) === key)
      : attempt(() => added.codec.decode(value) !== undefined);
    return isAdded ? this.#other : this.#own;
  }
}

function refill(keys: Set<string>, rows: readonly StoredRow[]): void {
  keys.clear();
  for (const { key } of rows) keys.add(key);
}

function attempt(test: () => boolean): boolean {
  try {
    return test();
  } catch {
    return false;
  }
}
