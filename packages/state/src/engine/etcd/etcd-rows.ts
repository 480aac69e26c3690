import { decodeStored } from '@steppe/domain/schema/internal';
import { mutationBytes, type Mutation, type StateImage } from '../../change/commit.js';
import { packRow, unpackRow } from '../../change/row-envelope.js';
import { stateError } from '../../errors.js';
import type { EngineLimits } from '../state-engine.js';
import { ETCD_HEAD, type EtcdHead } from './etcd-keys.js';
import { EVENT_PUT, type KeyValue, type RequestOp, type WatchEvent } from './wire/etcd-messages.js';

/** Limits of one commit. etcd accepts requests of 1.5 MiB, with keys and comparisons. */
export const ETCD_LIMITS: EngineLimits = { mutations: 512, bytes: 1_048_576 };
/** etcd accepts 128 operations in one transaction, one of which is the head. */
const FLAT_CHANGES = 127;
/** Each nested transaction may have as many operations as its parent leaves unused. */
const NESTED_CHANGES = 64;

/** Nests changes that are too many for one transaction. etcd still applies them atomically, with one revision. */
export function withinOperationLimit(changes: readonly Partial<RequestOp>[]): readonly Partial<RequestOp>[] {
  if (changes.length <= FLAT_CHANGES) return changes;
  return Array.from({ length: Math.ceil(changes.length / NESTED_CHANGES) }, (_, i) => ({
    txn: { success: changes.slice(i * NESTED_CHANGES, (i + 1) * NESTED_CHANGES) },
  }));
}

/** The newest commit, and its revision. */
export interface Position extends EtcdHead {
  /** etcd's revision of the newest commit, 0 before the first. */
  readonly revision: number;
}

export const EMPTY_POSITION: Position = { id: '', generation: 0, offset: 0, tables: {}, revision: 0 };

/** @param stored - value of the head's key, if it exists @throws STATE_STORAGE_FAILED */
export function toPosition(stored: KeyValue | undefined): Position {
  return stored === undefined ? EMPTY_POSITION : { ...parseHead(stored), revision: stored.modRevision };
}

/** Table indexes, with the index of this commit filled in. */
export const settledTables = ({ tables, revision, offset }: Position): Record<string, number> =>
  Object.fromEntries(Object.entries(tables).map(([name, index]) => [name, index === 0 ? revision + offset : index]));

/** @throws STATE_STORAGE_FAILED */
export function parseHead({ key, value }: KeyValue): EtcdHead {
  try {
    return decodeStored(ETCD_HEAD, JSON.parse(value.toString('utf8')), {
      name: 'head',
      required: ['generation', 'offset', 'tables'],
    });
  } catch (error) {
    throw stateError({ code: 'STATE_STORAGE_FAILED' }, `etcd's key ${key.toString('utf8')} is corrupt`, error);
  }
}

/** @returns `undefined` for a key that is not below `prefix` */
export function readPut({ key, value }: KeyValue, prefix: string) {
  const id = splitKey(key, prefix);
  return id === undefined ? undefined : { ...id, ...unpackRow(value.toString('utf8')) };
}

function splitKey(key: Buffer, prefix: string): { readonly table: string; readonly key: string } | undefined {
  const text = key.toString('utf8');
  if (!text.startsWith(prefix)) return undefined;
  const slash = text.indexOf('/', prefix.length);
  return { table: text.slice(prefix.length, slash), key: text.slice(slash + 1) };
}

/** Returns the change that an event describes, or nothing if its key is not below `prefix`. */
export function toMutation({ type, kv }: WatchEvent, prefix: string): Mutation[] {
  if (kv === undefined) return [];
  if (type !== EVENT_PUT) {
    const id = splitKey(kv.key, prefix);
    return id === undefined ? [] : [{ op: 'delete', ...id }];
  }
  const put = readPut(kv, prefix);
  if (put === undefined) return [];
  const { table, key, value, createIndex } = put;
  return [{ op: 'put', table, key, value, createIndex }];
}

/** Splits the rows of an image into batches that etcd accepts at once, with keys below `prefix`. */
export function* batches(image: StateImage, prefix: string): Generator<Partial<RequestOp>[]> {
  let batch: Partial<RequestOp>[] = [];
  let bytes = 0;
  for (const [table, { rows }] of image.tables) {
    for (const row of rows) {
      const size = mutationBytes({ op: 'put', table, ...row });
      if (batch.length === FLAT_CHANGES || (batch.length > 0 && bytes + size > ETCD_LIMITS.bytes)) {
        yield batch;
        batch = [];
        bytes = 0;
      }
      batch.push({ put: { key: `${prefix}${table}/${row.key}`, value: packRow(row) } });
      bytes += size;
    }
  }
  if (batch.length > 0) yield batch;
}
