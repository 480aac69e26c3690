import type { Database, RootDatabase } from '#lmdb';
import { makeDirectoryDurably, renameDurably } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { statfsSync } from 'node:fs';
import { open as openFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { stateError } from '../../errors.js';
import { inspectLmdbFile, type FileCondition } from './lmdb-file.js';
import { loadLmdb } from './load-lmdb.js';

/** Version of the storage format; later versions can read older ones. */
const FORMAT = 'steppe-state 1';
/** Set with the first key that is stored as a digest, because earlier releases would overlook its row. */
export const LONG_KEY_FORMAT = 'steppe-state 2';
const FILE = 'state.mdb';
/** Below this much free space, commits are likely to fail. */
const MIN_FREE_BYTES = 1_024 * 1_024;
/** Address space that is reserved beyond the end of the file, in bytes. */
const MAP_RESERVE = 512 * 1_024 * 1_024;

/** A database file with the three parts of the state. All values are strings. */
export interface LmdbStorage {
  readonly root: RootDatabase<string, string>;
  /** `format`, `index`, and `table/<name>` with the index of each table. */
  readonly meta: Database<string, string>;
  /** Rows in their envelopes, by `<table>/<key>`. */
  readonly rows: Database<string, string>;
  /** The mutations of each commit as JSON, by index. */
  readonly log: Database<string, number>;
  /** Inode of the file that was opened. */
  readonly inode: bigint;
}

interface Expectation {
  readonly mustExist?: boolean;
  readonly recovery?: () => string;
}

/**
 * Opens the storage in a directory, or creates it.
 * @throws STATE_FORMAT_UNSUPPORTED, STATE_STORAGE_FAILED, STATE_ENGINE_UNAVAILABLE
 */
export async function openLmdb(directory: string, expected: Expectation = { mustExist: true }): Promise<LmdbStorage> {
  const file = join(directory, FILE);
  const { open } = await loadLmdb();
  await makeDirectoryDurably(directory, 0o700);
  await rm(compactedFile(directory), { force: true });
  const condition = requireUsable(file, expected);
  let root: RootDatabase<string, string>;
  try {
    if (condition === 'missing') {
      // The file gets its name when it is whole, so that an empty one always means a loss.
      const created = compactedFile(directory);
      await open({ path: created, noSubdir: true }).close();
      await rm(`${created}-lock`, { force: true });
      await sync(created);
      await renameDurably(created, file);
    }
    const restore = condition === 'unflushed' ? { safeRestore: true } : {};
    // All writes are transactions. LMDB would reject its implicit batches along with them, as unhandled rejections.
    const batching = { eventTurnBatching: false };
    // Freeing a page takes time in proportion to the list of free pages in memory, which mass deletions make long.
    const freePages = { maxFreeSpaceToLoad: 2_000, maxFreeSpaceToRetain: 3_000 };
    const options = { noSubdir: true, maxDbs: 4, ...batching, ...freePages, ...(await mapOptions(directory)) };
    root = open<string, string>({ path: file, encoding: 'string', ...options, ...restore });
  } catch (error) {
    const message = errorMessage(error);
    throw stateError({ code: 'STATE_STORAGE_FAILED' }, `${file} cannot be opened: ${message}`, error);
  }
  try {
    const names = [...root.getKeys()].map(String);
    if (names.length > 0 && !names.includes('meta')) throw foreign(file, 'another database');
    const meta = root.openDB<string, string>({ name: 'meta', encoding: 'string' });
    const format = meta.get('format');
    if (format === undefined && names.length > 0 && meta.getCount() > 0) throw foreign(file, 'another database');
    if (format !== undefined && format !== FORMAT && format !== LONG_KEY_FORMAT) throw unsupported(file, format);
    const rows = root.openDB<string, string>({ name: 'rows', encoding: 'string' });
    const log = root.openDB<string, number>({ name: 'log', encoding: 'string' });
    if (format === undefined) {
      await meta.put('format', FORMAT);
      await root.flushed;
    }
    return { root, meta, rows, log, inode: (await stat(file, { bigint: true })).ino };
  } catch (error) {
    await root.close();
    throw unreadable(directory, error, expected);
  }
}

/**
 * LMDB maps a file again when it outgrows its map, and keeps the earlier maps, so that a page counts towards the resident
 * size once for each. Nothing is reserved on Windows, where the file would take that size, or with 32-bit addresses.
 */
async function mapOptions(directory: string): Promise<{ readonly mapSize?: number }> {
  if (process.platform === 'win32' || !process.arch.endsWith('64')) return {};
  return { mapSize: MAP_RESERVE + (await readLmdbFileBytes(directory).catch(() => 0)) };
}

/** @throws STATE_FORMAT_UNSUPPORTED, STATE_STORAGE_FAILED */
function requireUsable(file: string, { mustExist = false, recovery }: Expectation): FileCondition {
  let condition: FileCondition;
  try {
    condition = inspectLmdbFile(file);
  } catch (error) {
    throw stateError({ code: 'STATE_STORAGE_FAILED' }, `${file} cannot be opened: ${errorMessage(error)}`, error);
  }
  if (condition === 'foreign') throw foreign(file, 'no database', recovery);
  if (condition === 'whole' || condition === 'unflushed' || (condition === 'missing' && !mustExist)) return condition;
  const advice = recovery?.() ?? `Restore a copy of it${mustExist ? '' : ', or move it away to start empty'}.`;
  throw stateError({ code: 'STATE_STORAGE_FAILED' }, `the database ${file} is ${condition}. ${advice}`);
}

/** Adds the file and the way back to an error of LMDB. */
export function unreadable(directory: string, error: unknown, { recovery }: Expectation): unknown {
  if (isSteppeError(error)) return error;
  const message = `state storage: ${join(directory, FILE)} cannot be read: ${errorMessage(error)}`;
  return stateError({ code: 'STATE_STORAGE_FAILED' }, recovery ? `${message}. ${recovery()}` : message, error);
}

/** Whether opening the directory again would yield the same file, which may have been moved or deleted since. */
export const isInPlace = (directory: string, { inode }: LmdbStorage): Promise<boolean> =>
  stat(join(directory, FILE), { bigint: true }).then(
    ({ ino }) => ino === inode,
    () => false,
  );

/** Size of the database file in bytes. */
export async function readLmdbFileBytes(directory: string): Promise<number> {
  return (await stat(join(directory, FILE))).size;
}

/**
 * Rewrites the file without the unused space left by deleted rows, which the database itself only reuses. Crash-safe:
 * the old file stays valid until the very end. Closes the storage and opens it again. If the new file cannot be
 * written, for example for lack of space, returns the error and leaves the storage as it was.
 * @throws STATE_STORAGE_FAILED and what {@link openLmdb} throws; the storage is then closed
 */
export async function compactLmdb(directory: string, storage: LmdbStorage): Promise<LmdbStorage | Error> {
  const compacted = compactedFile(directory);
  try {
    await storage.root.backup(compacted, true);
    await sync(compacted);
  } catch (error) {
    await rm(compacted, { force: true });
    return error instanceof Error ? error : new Error(String(error));
  }
  await storage.root.close();
  await renameDurably(compacted, join(directory, FILE));
  return openLmdb(directory);
}

/** Finds the cause that LMDB hides behind a failed commit. */
export async function commitFailure(directory: string, error: unknown): Promise<Error> {
  const cause = await awaitCause(error);
  // LMDB reports an I/O error when the disk is full.
  const message = isFull(directory)
    ? diskFull(directory)
    : `${errorMessage(cause)}, with ${Math.floor(readFreeBytes(directory) / 2 ** 20)} MiB free for ${directory}`;
  return stateError({ code: 'STATE_STORAGE_FAILED' }, `state storage: ${message}`, error);
}

/** The cause is a promise that is rejected a moment later. */
export async function awaitCause(failure: unknown): Promise<unknown> {
  const cause =
    typeof failure === 'object' && failure !== null && 'commitError' in failure ? failure.commitError : undefined;
  try {
    await Promise.race([cause, nextTurn()]);
    return failure;
  } catch (reason) {
    return reason;
  }
}

export const diskFull = (directory: string): string => `the disk of ${directory} is full`;

/** Whether the disk lacks space for a commit. */
export const isFull = (directory: string): boolean => readFreeBytes(directory) < MIN_FREE_BYTES;

function readFreeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

const compactedFile = (directory: string): string => join(directory, 'compacted.mdb');

async function sync(path: string): Promise<void> {
  const handle = await openFile(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

function unsupported(file: string, found: string) {
  const advice = found.startsWith('steppe-state ')
    ? 'a newer version of Steppe has written it: upgrade, or restore a snapshot into an empty directory'
    : 'it is not the state of a Steppe server: move it away, or set another data_dir';
  return stateError({ code: 'STATE_FORMAT_UNSUPPORTED', found, place: file }, `${file} holds "${found}"; ${advice}`);
}

const foreign = (file: string, found: string, recovery?: () => string) =>
  stateError(
    { code: 'STATE_FORMAT_UNSUPPORTED', found, place: file },
    `${file} is not the state of a Steppe server, it holds ${found}${recovery ? `. ${recovery()}` : ': move it away, or set another data_dir'}`,
  );
