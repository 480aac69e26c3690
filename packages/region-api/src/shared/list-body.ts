import { SharedSteps, type Steps } from '@steppe/runtime/internal';
import { LRUCache } from '@steppe/values/internal';
import { hasLongField, JsonWriter } from './json-steps.js';
import type { Listing } from './listing.js';

/** One page of a list, as it is sent. */
export interface EncodedList {
  readonly body: Uint8Array | ListChunks;
  readonly nextToken: string | undefined;
}

interface Chunk {
  readonly bytes: Uint8Array;
  /** Position of the first item of the next chunk. */
  readonly end: number;
}

/** A chunk ends with the item that reaches this length. */
const CHUNK_LENGTH = 128 * 1_024;
/** Number of chunks that are kept for other readers of the same list. */
const MAX_CHUNKS = 8;
/** Size of all lists that are being encoded as a whole. */
const MAX_WHOLE_BYTES = 16 * 1_024 * 1_024;
let wholeBytes = 0;

/** The JSON of a list, encoded as it is read. Readers that keep pace with each other share the work. */
export class ListChunks {
  readonly #listing: Listing;
  readonly #writer: JsonWriter;
  /** By the position of their first item. */
  readonly #recent = new LRUCache<number, SharedSteps<Chunk>>({ max: MAX_CHUNKS });

  constructor(listing: Listing, options: { readonly pretty: boolean }) {
    this.#listing = listing;
    this.#writer = new JsonWriter(options);
  }

  get length(): number {
    return this.#listing.length;
  }

  /** @param start - 0, or the end of another chunk */
  encodeChunkAt(start: number): Steps<Chunk> {
    const chunk = this.#recent.get(start) ?? new SharedSteps(this.#encode(start));
    this.#recent.set(start, chunk);
    return chunk.join();
  }

  *#encode(start: number): Steps<Chunk> {
    const [listing, writer] = [this.#listing, this.#writer];
    let [text, end] = ['', start];
    for (; end < listing.length && text.length < CHUNK_LENGTH; end += 1) {
      const item = listing.itemAt(end);
      text += writer.before(end) + (hasLongField(item) ? yield* writer.longItem(item) : writer.item(item));
      yield;
    }
    return { bytes: Buffer.from(end === listing.length ? text + writer.end(end) : text), end };
  }
}

/**
 * Encodes a list as a whole, so that its reply has a length and can be cached. If that would take too much memory,
 * it is left to be encoded while it is sent.
 */
export function* encodeList(steps: Steps<Listing>, options: { readonly pretty: boolean }): Steps<EncodedList> {
  const listing = yield* steps;
  const { length, nextToken } = listing;
  const chunks = new ListChunks(listing, options);
  let chunk = yield* chunks.encodeChunkAt(0);
  if (chunk.end === length) return { body: chunk.bytes, nextToken };
  const all = [chunk.bytes];
  let [size, reserved] = [chunk.bytes.length, 0];
  try {
    while (chunk.end < length) {
      const estimate = Math.ceil((size / chunk.end) * length);
      wholeBytes += estimate - reserved;
      reserved = estimate;
      if (wholeBytes > MAX_WHOLE_BYTES) return { body: chunks, nextToken };
      chunk = yield* chunks.encodeChunkAt(chunk.end);
      all.push(chunk.bytes);
      size += chunk.bytes.length;
    }
    return { body: yield* concatenated(all, size), nextToken };
  } finally {
    wholeBytes -= reserved;
  }
}

function* concatenated(chunks: readonly Uint8Array[], size: number): Steps<Uint8Array> {
  const whole = Buffer.allocUnsafe(size);
  let offset = 0;
  for (const chunk of chunks) {
    whole.set(chunk, offset);
    offset += chunk.length;
    yield;
  }
  return whole;
}
