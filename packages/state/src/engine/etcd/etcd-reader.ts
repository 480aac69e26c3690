import { GrpcStatus } from '@steppe/runtime/grpc/internal';
import { isSteppeError } from '@steppe/values';
import { FIRST_INDEX, type StateImage, type StoredRow } from '../../change/commit.js';
import { EtcdBlobs } from './etcd-blobs.js';
import { grpcCodeOf, type CallOptions, type EtcdClient } from './etcd-client.js';
import { rangeEnd, type EtcdKeys } from './etcd-keys.js';
import type { CompactionGuard } from './compaction-guard.js';
import { readPut, settledTables, toPosition, type Position } from './etcd-rows.js';
import type { RangeRequest, RangeResponse, ResponseHeader } from './wire/etcd-messages.js';

/** The stored state at one revision. */
export interface StoredState {
  readonly header: ResponseHeader;
  readonly position: Position;
  readonly image: StateImage;
  readonly blobs: EtcdBlobs;
}

/** Rows per page: at first few enough for the largest rows that Steppe writes, then as many as fit into this many bytes. */
const PAGE = { firstRows: 32, maxRows: 1_024, bytes: 4 * 1_024 * 1_024 };

export interface ReaderDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  readonly hold: CompactionGuard;
  /** Called after each page. */
  readonly onProgress: () => void;
  /** Called with the state while its revision is still protected from compaction. */
  readonly prepare: (image: StateImage) => Promise<void>;
}

/**
 * Reads the state in pages, all at one revision. Starts again if that revision is compacted meanwhile.
 * @throws what the client throws, STATE_STORAGE_FAILED
 */
export async function readState(deps: ReaderDeps, options?: CallOptions): Promise<StoredState> {
  const { client, keys, hold, prepare } = deps;
  for (;;) {
    const { kvs, header = { clusterId: 0n, revision: 0 } } = await client.range({ key: keys.head }, options);
    const position = toPosition(kvs[0]);
    try {
      const index = kvs.length === 0 ? FIRST_INDEX : position.revision + position.offset;
      const blobs = new EtcdBlobs(keys);
      const image = await hold.holdDuring(header.revision, async () => {
        const read = { index, tables: await readTables({ ...deps, blobs }, position, header.revision, options) };
        await prepare(read);
        return read;
      });
      return { header, position, image, blobs };
    } catch (error) {
      if (grpcCodeOf(error) !== GrpcStatus.outOfRange) throw error;
    }
  }
}

async function readTables(
  { client, keys, onProgress, blobs }: ReaderDeps & { readonly blobs: EtcdBlobs },
  position: Position,
  revision: number,
  options?: CallOptions,
): Promise<StateImage['tables']> {
  const tables = new Map<string, { index: number; rows: StoredRow[] }>();
  for (const [name, at] of Object.entries(settledTables(position))) tables.set(name, { index: at, rows: [] });
  for await (const page of fetchPages(client, keys.blobs, revision, options)) {
    onProgress();
    for (const kv of page.kvs) blobs.addChunk(kv);
  }
  const prefix = keys.rows(position.generation);
  for await (const page of fetchPages(client, prefix, revision, options)) {
    onProgress();
    for (const kv of page.kvs) {
      const mutation = readPut(blobs.load(kv), prefix);
      if (mutation === undefined) continue;
      const { table, key, value, createIndex, modifyIndex } = mutation;
      const at = kv.modRevision + position.offset;
      tables.get(table)?.rows.push({ key, value, createIndex: createIndex || at, modifyIndex: modifyIndex || at });
    }
  }
  return tables;
}

async function* fetchPages(
  client: EtcdClient,
  prefix: string,
  revision: number,
  options?: CallOptions,
): AsyncGenerator<RangeResponse> {
  const end = rangeEnd(prefix);
  let key: string | Buffer = prefix;
  let limit = PAGE.firstRows;
  for (;;) {
    const request: Partial<RangeRequest> = { key, rangeEnd: end, limit, revision };
    let page: RangeResponse;
    try {
      page = await client.range(request, options);
    } catch (error) {
      // These rows are larger than the previous ones, or a busy etcd needs too long for so many.
      const isTooMuch =
        grpcCodeOf(error) === GrpcStatus.resourceExhausted || isSteppeError(error, 'STATE_ENGINE_UNAVAILABLE');
      if (!isTooMuch || limit === 1) throw error;
      limit = Math.ceil(limit / 4);
      continue;
    }
    yield page;
    const last = page.kvs.at(-1);
    if (!page.more || last === undefined) return;
    key = Buffer.concat([last.key, Buffer.alloc(1)]);
    limit = nextLimit(page);
  }
}

/** Grows step by step, because large rows may follow small ones. */
function nextLimit({ kvs }: RangeResponse): number {
  const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 1);
  const fitting = Math.floor((kvs.length * PAGE.bytes) / bytes);
  return Math.max(1, Math.min(fitting, 4 * kvs.length, PAGE.maxRows));
}

/** Whether etcd's history has diverged from the known one, because etcd was recreated or restored from a backup. */
export function isOtherHistory(known: ResponseHeader, now: ResponseHeader | undefined): boolean {
  return now !== undefined && (now.clusterId !== known.clusterId || now.revision < known.revision);
}
