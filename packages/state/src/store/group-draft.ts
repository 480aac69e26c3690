import type { Mutation } from '../change/commit.js';
import type { EngineLimits } from '../engine/state-engine.js';
import { stateError } from '../errors.js';
import { isLongKey } from '../table/table.js';
import type { TableData } from '../table/table-data.js';
import { StateDraft, rowId } from './state-draft.js';

/** Transactions that are committed together. */
export class GroupDraft {
  readonly index: number;
  readonly base: ReadonlyMap<string, TableData>;
  readonly #limits: EngineLimits;
  /** The position of each row's mutation. */
  readonly #written = new Map<string, number>();
  #head: StateDraft;
  #bytes = 0;
  #isEmpty = true;
  #hasLongKey = false;
  readonly mutations: Mutation[] = [];

  /** @param base - the tables that the group builds on */
  constructor(index: number, base: ReadonlyMap<string, TableData>, limits: EngineLimits) {
    this.index = index;
    this.base = base;
    this.#head = new StateDraft(index, base);
    this.#limits = limits;
  }

  /** The resulting tables, if the group is committed directly on top of its base and with its index. */
  get tables(): ReadonlyMap<string, TableData> {
    return this.#head.tables;
  }

  next(): StateDraft {
    return this.#head.next();
  }

  /**
   * Adds a transaction, unless the group is full or has already changed one of the same rows. Check-and-set relies on
   * every change to a row having its own index.
   */
  take(draft: StateDraft): boolean {
    const { mutations, bytes } = draft;

    const hasLongKey = mutations.some(({ key }) => isLongKey(key));
    const isFull =
      this.mutations.length + mutations.length > this.#limits.mutations || this.#bytes + bytes > this.#limits.bytes;
    // During an upgrade, the engine may refuse a large transaction or a long key, which must not fail others.
    const isApart = isFull || hasLongKey || this.#hasLongKey;
    if (!this.#isEmpty && (isApart || mutations.some((each) => this.#conflicts(each)))) return false;
    for (const mutation of mutations) this.#add(mutation);
    this.#bytes += bytes;
    this.#head = draft;
    this.#isEmpty = false;
    this.#hasLongKey = hasLongKey;
    return true;
  }

  #conflicts({ op, table, key }: Mutation): boolean {
    const at = this.#written.get(rowId(table, key));
    if (at === undefined) return false;
    return op !== 'put' || this.mutations[at]?.op !== 'put' || this.base.get(table)?.table.mergesWrites !== true;
  }

  #add(mutation: Mutation): void {
    const id = rowId(mutation.table, mutation.key);
    const at = this.#written.get(id) ?? this.mutations.length;
    const earlier = this.mutations[at];
    this.#written.set(id, at);
    // A row that the group has created is still new.
    this.mutations[at] =
      earlier?.op === 'put' && mutation.op === 'put' ? { ...earlier, value: mutation.value } : mutation;
  }
}

/** @throws STATE_TRANSACTION_TOO_LARGE */
export function assertWithin({ mutations, bytes }: StateDraft, limits: EngineLimits): void {
  for (const [unit, size] of [['mutations', mutations.length] as const, ['bytes', bytes] as const]) {
    const limit = limits[unit];
    if (size <= limit) continue;
    throw stateError(
      { code: 'STATE_TRANSACTION_TOO_LARGE', size, limit, unit },
      `a transaction of ${size} ${unit} exceeds the limit of ${limit} per commit; split it`,
    );
  }
}
