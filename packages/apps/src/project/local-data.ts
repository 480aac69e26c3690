import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { holdsCredentials, relativeName, type TreeEntry } from '#workstation';
import { isInstalled } from './packages.js';

/** A file or directory that belongs to the developer's machine, and not to a release. */
export interface LocalData {
  readonly path: string;
  readonly kind: 'database' | 'credentials';
}

/** Most files of a project have these extensions, and need not be opened to rule out a database. */
const NO_DATABASE = /\.(?:[cm]?[jt]sx?|map|json|css|html|md|svg|png|jpe?g|webp|woff2?)$/;
/** The headers of SQLite, DuckDB and Redis. */
const DATABASE_HEADER = /^(?:SQLite format 3\0|[^]{8}DUCK|REDIS\d{4})/;
const JOURNAL = /-(?:wal|shm|journal)$/;

export function findLocalData(entries: readonly TreeEntry[]): readonly LocalData[] {
  return entries.flatMap((entry): readonly LocalData[] => {
    const { path } = entry;
    if (isInstalled(path) || JOURNAL.test(path)) return [];
    if (isDatabase(entry)) return [{ path, kind: 'database' }];
    return holdsCredentials(entry) ? [{ path, kind: 'credentials' }] : [];
  });
}

/** Whether a path is the database or credential itself, a file inside it, or one of its journals. */
export const belongsTo = ({ path: data }: LocalData, path: string): boolean =>
  path.startsWith(data) && (path.replace(JOURNAL, '') === data || /^[\\/]/.test(path.slice(data.length)));

function isDatabase(entry: TreeEntry): boolean {
  const has = (name: string): boolean => existsSync(join(entry.path, name));
  // The directories of PostgreSQL and PGlite, LevelDB and RocksDB, and LMDB.
  if (entry.type === 'directory') return has('PG_VERSION') || (has('CURRENT') && has('LOCK')) || has('data.mdb');
  return entry.type === 'file' && !NO_DATABASE.test(entry.path) && DATABASE_HEADER.test(readHeader(entry.path));
}

function readHeader(path: string): string {
  const header = Buffer.alloc(16);
  const file = openSync(path, 'r');
  try {
    return header.toString('latin1', 0, readSync(file, header));
  } finally {
    closeSync(file);
  }
}

const MAX_NAMES = 10;
const KINDS = { database: 'the database of this machine', credentials: 'files with a key or token' } as const;

/**
 * Builds the warnings about files that an upload leaves out.
 * @param directory - the directory of the ignore file
 */
export const describeLocalData = (localData: readonly LocalData[], directory: string): readonly string[] =>
  Object.entries(KINDS).flatMap(([kind, subject]) => {
    const names = localData.filter((each) => each.kind === kind).map(({ path }) => relativeName(directory, path));
    const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
    return names.length === 0
      ? []
      : `leaves out ${subject}: ${names.slice(0, MAX_NAMES).join(', ')}${more}. To ship a file, add the line !PATH to .steppeignore`;
  });
