import { encodeJson } from '@steppe/domain';
import { whenReady } from '@steppe/http';
import type { KeyPart } from './list-key.js';
import { listKey } from './list-key.js';
import { LoopTurns } from './loop-turns.js';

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
  /** The request, and its caller if that matters. Objects are equal only if they are the same one. */
  readonly query: readonly (KeyPart | object)[];
  /** Differs after every change of the data. An object or a text. */
  readonly version: unknown;
  readonly pretty: boolean;
}

interface Known extends EncodedList {
  readonly version: unknown;
}

/** Memory for the lists of one route, without their compressed forms, which are about a tenth as long. */
const MAX_BYTES = 16 * 1024 * 1024;
/** Memory that an entry needs besides its body. */
const ENTRY_BYTES = 1024;

/** All lists share one event loop. */
const turns = new LoopTurns();

/**
 * Encodes each list once for all callers that get the same, for example after they have waited for the same change. Keeps
 * the lists that were asked for last.
 */
export class EncodedLists {
  readonly #maxBytes: number;
  /** Ordered by their last use, the newest last. */
  readonly #known = new Map<string, Known>();
  #newest: Known | undefined;
  readonly #ids = new WeakMap<object, number>();
  #lastId = 0;
  #bytes = 0;

  constructor({ maxBytes = MAX_BYTES }: { readonly maxBytes?: number } = {}) {
    this.#maxBytes = maxBytes;
  }

  /**
   * Returns synchronously if the list is known, or no other one has just been read.
   * @param list - reads the list; only called if it has changed since, or was not asked for recently
   */
  encoded({ query, version, pretty }: ListIdentity, list: () => ListRows): EncodedList | Promise<EncodedList> {
    const key = listKey([pretty, ...query.map((part) => (typeof part === 'object' ? this.#idOf(part) : part))]);
    const known = this.#recall(key, version);
    if (known !== undefined) return known;
    return whenReady(turns.next(), () => {
      // Another caller may have asked for the same in the meantime.
      const read = this.#recall(key, version);
      if (read !== undefined) return read;
      const { rows, nextToken } = list();
      return this.#keep(key, { version, nextToken, body: Buffer.from(encodeJson(rows, { pretty })) });
    });
  }

  #recall(key: string, version: unknown): EncodedList | undefined {
    const known = this.#known.get(key);
    if (known === undefined) return undefined;
    // Already the newest.
    if (known === this.#newest && known.version === version) return known;
    this.#forget(key, known);
    return known.version === version ? this.#keep(key, known) : undefined;
  }

  #keep(key: string, list: Known): Known {
    this.#known.set(key, list);
    this.#newest = list;
    this.#bytes += sizeOf(key, list);
    for (const [oldest, each] of this.#known) {
      if (this.#bytes <= this.#maxBytes) break;
      this.#forget(oldest, each);
    }
    return list;
  }

  #forget(key: string, list: Known): void {
    this.#known.delete(key);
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
