import { REQUEST_SLICER, SharedSteps, type SliceOptions, type Steps } from '@steppe/runtime/internal';
import { LRUCache } from '@steppe/values/internal';
import { encodeList, type EncodedList } from './list-body.js';
import { ListKeys, type KeyPart } from './list-key.js';
import type { Listing } from './listing.js';

export interface ListIdentity {
  /** The request's parameters, and the caller's ACL if the list depends on it. Objects are compared by identity. */
  readonly query: readonly (KeyPart | object)[];
  /** Changes whenever the data changes. Compared with `===`. */
  readonly version: unknown;
  readonly pretty: boolean;
}

interface Entry extends EncodedList {
  readonly body: Uint8Array;
  readonly version: unknown;
}

/** A list that is being read and encoded. */
interface Pending {
  readonly version: unknown;
  readonly steps: Steps<EncodedList>;
  readonly shared: SharedSteps<EncodedList>;
  callers: number;
}

/** Cache size for one route, excluding compressed bodies, which add about a tenth. */
const MAX_BYTES = 16 * 1024 * 1024;
/** Overhead of an entry besides its body. */
const ENTRY_BYTES = 1024;
/** Lists of deleted jobs are never asked for again, and even a tiny body keeps 8 KiB of Node.js's buffer pool alive. */
const MAX_ENTRIES = 256;

/**
 * An LRU cache of encoded lists, so that blocking queries that wake up together share one encoding. A list that is sent
 * in chunks is shared only among simultaneous requests, because it holds on to its snapshot.
 */
export class EncodedLists {
  readonly #entries: LRUCache<string, Entry>;
  readonly #pending = new Map<string, Pending>();
  readonly #ids = new WeakMap<object, number>();
  readonly #keys = new ListKeys();
  #lastId = 0;

  constructor({ maxBytes = MAX_BYTES }: { readonly maxBytes?: number } = {}) {
    this.#entries = new LRUCache({
      max: MAX_ENTRIES,
      maxSize: maxBytes,
      sizeCalculation: ({ body }, key) => body.length + key.length + ENTRY_BYTES,
    });
  }

  /**
   * Returns synchronously on a cache hit, or if the list takes only a moment.
   * @param list - reads the list; only called on a cache miss
   */
  encoded(
    { query, version, pretty }: ListIdentity,
    list: () => Steps<Listing>,
    options: SliceOptions = {},
  ): EncodedList | Promise<EncodedList> {
    const key = this.#keys.of([
      pretty,
      ...query.map((part) => (typeof part === 'object' ? this.#ensureId(part) : part)),
    ]);
    const entry = this.#lookUp(key, version);
    if (entry !== undefined) return entry;
    let pending = this.#pending.get(key);
    if (pending === undefined || pending.version !== version) {
      const steps = encodeList(list(), { pretty });
      pending = { version, steps, shared: new SharedSteps(steps), callers: 0 };
      this.#pending.set(key, pending);
    }
    const joined = this.#join(key, pending);
    // Counts the caller now, although its first slice may come later.
    joined.next();
    return REQUEST_SLICER.run(joined, options);
  }

  *#join(key: string, pending: Pending): Steps<EncodedList> {
    pending.callers += 1;
    try {
      yield;
      const list = yield* pending.shared.join();
      const { body, nextToken } = list;
      if (body instanceof Uint8Array && this.#pending.get(key) === pending) {
        this.#pending.delete(key);
        this.#entries.set(key, { version: pending.version, body, nextToken });
      }
      return list;
    } finally {
      pending.callers -= 1;
      if (pending.callers === 0) this.#abandon(key, pending);
    }
  }

  #abandon(key: string, pending: Pending): void {
    if (this.#pending.get(key) === pending) this.#pending.delete(key);
    // Releases the memory that unfinished work has reserved.
    (pending.steps as Steps<unknown>).return(undefined);
  }

  #lookUp(key: string, version: unknown): EncodedList | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || entry.version === version) return entry;
    this.#entries.delete(key);
    return undefined;
  }

  #ensureId(part: object): string {
    let id = this.#ids.get(part);
    if (id === undefined) {
      id = this.#lastId += 1;
      this.#ids.set(part, id);
    }
    return `object ${id}`;
  }
}
