import { encodeJson } from '@steppe/domain';
import { whenReady } from '@steppe/http/internal';
import type { KeyPart } from './list-key.js';
import { listKey } from './list-key.js';
import { EventLoopQueue } from './event-loop-queue.js';

/** One page of a list, as it is sent. */
export interface EncodedList {
  readonly body: Uint8Array;
  readonly nextToken: string | undefined;
}

/** One page of a list before it is encoded. */
export interface ListRows {
  readonly rows: readonly unknown[];
  readonly nextToken?: string | undefined;
}

export interface ListIdentity {
  /** The request's parameters, and the caller's ACL if the list depends on it. Objects are compared by identity. */
  readonly query: readonly (KeyPart | object)[];
  /** Changes whenever the data changes. Compared with `===`. */
  readonly version: unknown;
  readonly pretty: boolean;
}

interface Entry extends EncodedList {
  readonly version: unknown;
}

/** Cache size for one route, excluding compressed bodies, which add about a tenth. */
const MAX_BYTES = 16 * 1024 * 1024;
/** Overhead of an entry besides its body. */
const ENTRY_BYTES = 1024;

/** All lists share one event loop. */
const queue = new EventLoopQueue();

/** An LRU cache of encoded lists, so that blocking queries that wake up together share one encoding. */
export class EncodedLists {
  readonly #maxBytes: number;
  /** In order of use, the most recent last. */
  readonly #entries = new Map<string, Entry>();
  #newest: Entry | undefined;
  readonly #ids = new WeakMap<object, number>();
  #lastId = 0;
  #bytes = 0;

  constructor({ maxBytes = MAX_BYTES }: { readonly maxBytes?: number } = {}) {
    this.#maxBytes = maxBytes;
  }

  /**
   * Returns synchronously on a cache hit, or if no other list was encoded in this event loop iteration.
   * @param list - reads the list; only called on a cache miss
   */
  encoded({ query, version, pretty }: ListIdentity, list: () => ListRows): EncodedList | Promise<EncodedList> {
    const key = listKey([pretty, ...query.map((part) => (typeof part === 'object' ? this.#idOf(part) : part))]);
    const entry = this.#lookUp(key, version);
    if (entry !== undefined) return entry;
    return whenReady(queue.next(), () => {
      // Another caller may have cached it in the meantime.
      const read = this.#lookUp(key, version);
      if (read !== undefined) return read;
      const { rows, nextToken } = list();
      return this.#insert(key, { version, nextToken, body: Buffer.from(encodeJson(rows, { pretty })) });
    });
  }

  #lookUp(key: string, version: unknown): EncodedList | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    // Already the newest.
    if (entry === this.#newest && entry.version === version) return entry;
    this.#evict(key, entry);
    return entry.version === version ? this.#insert(key, entry) : undefined;
  }

  #insert(key: string, list: Entry): Entry {
    this.#entries.set(key, list);
    this.#newest = list;
    this.#bytes += sizeOf(key, list);
    for (const [oldest, each] of this.#entries) {
      if (this.#bytes <= this.#maxBytes) break;
      this.#evict(oldest, each);
    }
    return list;
  }

  #evict(key: string, list: Entry): void {
    this.#entries.delete(key);
    this.#bytes -= sizeOf(key, list);
  }

  #idOf(part: object): string {
    let id = this.#ids.get(part);
    if (id === undefined) {
      id = this.#lastId += 1;
      this.#ids.set(part, id);
    }
    return `object ${id}`;
  }
}

const sizeOf = (key: string, { body }: EncodedList): number => body.length + key.length + ENTRY_BYTES;
