import { rangeEnd, type EtcdKeys } from './etcd-keys.js';
import type { Change } from './etcd-requests.js';
import { EVENT_PUT, type KeyValue, type WatchEvent } from './wire/etcd-messages.js';

/** Four chunks fit into a request. */
const CHUNK_BYTES = 250 * 1_024;
/** A reference is `@<id>,<number of chunks>`. All other stored rows begin with a digit. */
const REFERENCE_MARK = 0x40;

/** The changes of one commit to the blobs. */
export interface BlobChanges {
  /** The etcd key of each changed row, with the blob that it refers to from now on. */
  readonly rows: Iterable<readonly [key: string, id: string | undefined]>;
  readonly deleted: readonly string[];
}

/**
 * The blobs in etcd at this server's newest commit. A blob holds a row that does not fit into the request of its
 * commit. Its chunks are written first, and have no effect until the commit stores a reference under the row's key.
 */
export class EtcdBlobs {
  readonly #prefix: string;
  /** Blob ids by the etcd key of their row. */
  readonly #referenced = new Map<string, string>();
  readonly #unreferenced = new Set<string>();
  /** Chunks that the next commit may refer to, by their key without the prefix. */
  readonly #chunks = new Map<string, Buffer>();

  constructor(keys: EtcdKeys) {
    this.#prefix = keys.blobs;
  }

  /** Turns a stored row into a blob, which is garbage unless the next commit refers to it. */
  create(id: string, row: string): { readonly reference: string; readonly chunks: readonly Change[] } {
    const bytes = Buffer.from(row);
    const chunks = Array.from({ length: Math.ceil(bytes.length / CHUNK_BYTES) }, (_, at) => ({
      put: { key: `${this.#prefix}${id}/${at}`, value: bytes.subarray(at * CHUNK_BYTES, (at + 1) * CHUNK_BYTES) },
    }));
    this.#unreferenced.add(id);
    return { reference: `@${id},${chunks.length}`, chunks };
  }

  /** The blobs that nothing needs once the next commit has changed the rows with these keys; default: all rows. */
  garbage(keys: readonly string[] = [...this.#referenced.keys()]): readonly string[] {
    const replaced = this.#referenced.size === 0 ? [] : keys.flatMap((key) => this.#referenced.get(key) ?? []);
    return [...replaced, ...this.#unreferenced];
  }

  deletion(id: string): Change {
    const key = `${this.#prefix}${id}/`;
    return { deleteRange: { key, rangeEnd: rangeEnd(key) } };
  }

  /** Keeps a chunk that was read from etcd, and ignores other keys. */
  addChunk({ key, value }: KeyValue): void {
    const text = key.toString('utf8');
    const id = this.#idOfChunk(text);
    if (id === undefined) return;
    this.#unreferenced.add(id);
    this.#chunks.set(text.slice(this.#prefix.length), value);
  }

  /** Replaces a reference with the content of its blob. @returns `undefined` if a chunk is missing */
  resolve(row: KeyValue): KeyValue | undefined {
    const reference = parseReference(row);
    if (reference === undefined) return row;
    const chunks: Buffer[] = [];
    while (chunks.length !== reference.count) {
      const name = `${reference.id}/${chunks.length}`;
      const chunk = this.#chunks.get(name);
      if (chunk === undefined) return undefined;
      chunks.push(chunk);
      this.#chunks.delete(name);
    }
    return { ...row, value: Buffer.concat(chunks) };
  }

  /** Resolves a row while the whole state is read. One with a missing chunk stays as it is, so that its table reports it. */
  load(row: KeyValue): KeyValue {
    const reference = parseReference(row);
    if (reference !== undefined) this.#refer(row.key.toString('utf8'), reference.id);
    return this.resolve(row) ?? row;
  }

  /** @param events - the events of one commit */
  changesIn(events: readonly WatchEvent[]): BlobChanges {
    const rows = new Map<string, string | undefined>();
    const deleted: string[] = [];
    for (const { type, kv } of this.#isEmpty ? [] : events) {
      if (kv === undefined) continue;
      const key = kv.key.toString('utf8');
      const id = this.#idOfChunk(key);
      if (id === undefined) rows.set(key, parseReference(kv)?.id);
      else if (type !== EVENT_PUT) deleted.push(id);
    }
    return { rows, deleted };
  }

  didCommit({ rows, deleted }: BlobChanges): void {
    for (const [key, id] of rows) if (id !== undefined || this.#referenced.size > 0) this.#refer(key, id);
    this.didDelete(deleted);
    // A commit is conditional on the head that its chunks were written at, so no later one can refer to these.
    this.#chunks.clear();
  }

  didDelete(ids: readonly string[]): void {
    for (const id of ids) this.#unreferenced.delete(id);
  }

  get #isEmpty(): boolean {
    return this.#referenced.size + this.#unreferenced.size === 0;
  }

  #refer(key: string, id: string | undefined): void {
    const previous = this.#referenced.get(key);
    if (previous !== undefined) this.#unreferenced.add(previous);
    if (id === undefined) this.#referenced.delete(key);
    else {
      this.#referenced.set(key, id);
      this.#unreferenced.delete(id);
    }
  }

  #idOfChunk(key: string): string | undefined {
    return key.startsWith(this.#prefix) ? key.slice(this.#prefix.length, key.lastIndexOf('/')) : undefined;
  }
}

function parseReference({ value }: KeyValue): { readonly id: string; readonly count: number } | undefined {
  if (value[0] !== REFERENCE_MARK) return undefined;
  const [id = '', count] = value.toString('utf8', 1).split(',');
  return { id, count: Number(count) };
}
