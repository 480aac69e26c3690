import { decodeStored } from '@steppe/domain/schema/internal';
import type { Mutation } from '../../change/commit.js';
import { unpackRow } from '../../change/row-envelope.js';
import { stateError } from '../../errors.js';
import type { EtcdFormat } from './etcd-format.js';
import { ETCD_HEAD, type EtcdHead } from './etcd-keys.js';
import { EVENT_PUT, type KeyValue, type WatchEvent } from './wire/etcd-messages.js';

/**
 * Begins the head of format 2, which is then no JSON. A running server of an earlier release does not read the format
 * key again, but fails on this head, so it neither applies the commit nor becomes the leader.
 */
const SECOND_FORMAT = '2;';

/** The newest commit, and its revision. */
export interface Position extends EtcdHead {
  /** etcd's revision of the newest commit, 0 before the first. */
  readonly revision: number;
  readonly format: EtcdFormat;
}

export const EMPTY_POSITION: Position = { id: '', generation: 0, offset: 0, tables: {}, revision: 0, format: 1 };

/** @param stored - value of the head's key, if it exists @throws STATE_STORAGE_FAILED */
export function toPosition(stored: KeyValue | undefined): Position {
  return stored === undefined ? EMPTY_POSITION : { ...parseHead(stored), revision: stored.modRevision };
}

/** Table indexes, with the index of this commit filled in. */
export const settledTables = ({ tables, revision, offset }: Position): Record<string, number> =>
  Object.fromEntries(Object.entries(tables).map(([name, index]) => [name, index === 0 ? revision + offset : index]));

export const encodeHead = ({ format, id, generation, offset, tables }: Omit<Position, 'revision'>): string =>
  (format === 1 ? '' : SECOND_FORMAT) + JSON.stringify({ id, generation, offset, tables });

/** @throws STATE_STORAGE_FAILED */
export function parseHead({ key, value }: KeyValue): Omit<Position, 'revision'> {
  const text = value.toString('utf8');
  const format = text.startsWith(SECOND_FORMAT) ? 2 : 1;
  try {
    const json: unknown = JSON.parse(format === 1 ? text : text.slice(SECOND_FORMAT.length));
    return { ...decodeStored(ETCD_HEAD, json, { name: 'head', required: ['generation', 'offset', 'tables'] }), format };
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
  // The key is decoded by itself, because V8 compares slices of strings slowly, and tables compare keys all the time.
  const start = key.indexOf('/', Buffer.byteLength(prefix)) + 1;
  return { table: text.slice(prefix.length, slash), key: key.toString('utf8', start) };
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
