// Copies a SQLite database that a task may be writing. It takes the locks of a reader, as SQLite's documents on its
// file locks and its WAL format describe them, so the agent neither needs SQLite nor parses a task's database.
import { startProgram, type BytePath } from '@steppe/runtime/internal';
import { randomUUID } from 'node:crypto';
import { closeSync, constants, fstatSync, openSync, unlinkSync, type Stats } from 'node:fs';
import { copyFile, mkdir, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { ifPresent, using, type Directory } from '../../alloc-fs/directory.js';
import { TOOL_PATH, toolPath } from '../../host/system-tools.js';
import { openFile, readHead, type OpenFile } from './file-content.js';

const MAGIC = Buffer.from('SQLite format 3\0');
const MAX_NAME_BYTES = 255;
/** A database that has not been written for this long is in no transaction, unless it has a journal. */
const IDLE_MS = 1_000;
const LOCKED_ATTEMPTS = 3;
/** A copy leaves this many times its size free, so that it cannot fill the disk. */
const ROOM_FACTOR = 1.5;

/** The shared lock of the database, which keeps writers in rollback mode from committing. */
const DATABASE_LOCK = [0x40_00_00_02, 510] as const;
/** The first two read locks of the WAL index, which keep checkpoints from changing the database or resetting the WAL. */
const WAL_LOCK = [123, 2] as const;
/** Node.js has no `fcntl`. The script holds a read lock on descriptor 3 until its input ends. */
const LOCK_SCRIPT = String.raw`open my $file, '<&=', 3 or die; alarm 10;
fcntl $file, 7, my $range = pack 's s x4 q q x8', 0, 0, @ARGV or die;
alarm 0; syswrite STDOUT, 1; <STDIN>`;

/** The suffixes of the files that belong to a database. */
export const SQLITE_SUFFIX = /-(?:wal|shm|journal)$/;

export interface DatabasePart extends OpenFile {
  readonly suffix: string;
}

export const isSqlite = (head: Buffer): boolean => MAGIC.equals(head.subarray(0, MAGIC.length));

/** Whether a name in a directory is that of a file which belongs to a SQLite database beside it. */
export function isJournal(parent: Directory, name: BytePath): boolean {
  const base = name.replace(SQLITE_SUFFIX, '');
  const database = base === name || /^\.{0,2}$/.test(base) ? undefined : openNamed(parent, base);
  if (database === undefined) return false;
  try {
    return isSqlite(readHead(database));
  } finally {
    closeSync(database.descriptor);
  }
}

/** A database with a very long name has no journals, because their names would be too long. */
const openNamed = (parent: Directory, name: BytePath): OpenFile | undefined =>
  name.length > MAX_NAME_BYTES
    ? undefined
    : ifPresent(() => using(parent.entry(Buffer.from(name, 'latin1')), openFile));

/** One attempt to get a database and its journals as they were at one moment. */
class DatabaseCopy {
  readonly #cleanUps: (() => void)[] = [];
  #sources: readonly DatabasePart[] = [];
  #walHeader: Buffer | undefined;
  #isLocked = false;

  constructor(
    private readonly parent: Directory,
    private readonly name: string,
  ) {}

  /** Whether a writer could not have changed the database since `open`, and has not. */
  get isConsistent(): boolean {
    const [database] = this.#sources;
    if (database === undefined || fstatSync(database.descriptor).ctimeMs !== database.stats.ctimeMs) return false;
    const wal = this.#source('-wal');
    if (wal !== undefined && this.#walHeader?.equals(readHead(wal)) !== true) return false;
    return this.#isLocked || (Date.now() - database.stats.ctimeMs > IDLE_MS && !this.#source('-journal')?.stats.size);
  }

  get parts(): readonly DatabasePart[] {
    return this.#sources;
  }

  async lock(): Promise<void> {
    // The index is opened second, because only the first lock keeps the last connection from deleting it.
    this.#isLocked = (await this.#lock('', DATABASE_LOCK)) && (await this.#lock('-shm', WAL_LOCK));
  }

  open(): void {
    this.#sources = ['', '-wal', '-journal'].flatMap((suffix) => this.#open(suffix) ?? []);
    const wal = this.#source('-wal');
    this.#walHeader = wal && readHead(wal);
  }

  close(): void {
    for (const cleanUp of this.#cleanUps.splice(0)) cleanUp();
  }

  #source(suffix: string): DatabasePart | undefined {
    return this.#sources.find((part) => part.suffix === suffix);
  }

  #open(suffix: string): DatabasePart | undefined {
    const file = openNamed(this.parent, `${this.name}${suffix}`);
    if (file !== undefined) this.#cleanUps.push(() => closeSync(file.descriptor));
    return file && { ...file, suffix };
  }

  #lock(suffix: string, range: readonly number[]): Promise<boolean> {
    const file = this.#open(suffix);
    if (file === undefined) return Promise.resolve(suffix !== '');
    const child = startProgram(toolPath('perl'), ['-f', '-e', LOCK_SCRIPT, ...range.map(String)], {
      env: { PATH: TOOL_PATH },
      stdio: ['pipe', 'pipe', 'ignore', file.descriptor],
    });
    this.#cleanUps.push(() => child.stdin.destroy());
    return new Promise((resolve) => {
      child.stdout.once('data', () => resolve(true));
      child.on('error', () => resolve(false)).on('close', () => resolve(false));
    });
  }
}

/**
 * Yields a database and its journals. They are copied to `scratch` first, so that a slow receiver does not keep writers
 * waiting. Only if that has no room, the receiver reads the originals while they are locked.
 * @param options - `onTorn` is called if the parts may not be consistent
 */
export async function* readDatabase(
  parent: Directory,
  name: string,
  { scratch, onTorn }: { readonly scratch: string; readonly onTorn: () => void },
): AsyncGenerator<DatabasePart> {
  for (let attempt = 0; ; attempt += 1) {
    const copy = new DatabaseCopy(parent, name);
    const copies: DatabasePart[] = [];
    try {
      // An idle database is not locked, because a writer without a busy timeout would fail meanwhile.
      if (attempt > 0) await copy.lock();
      copy.open();
      if (copy.parts[0]?.suffix !== '') return;
      const isLast = attempt === LOCKED_ATTEMPTS;
      if (!copy.isConsistent && !isLast) continue;
      if (!(await hasRoom(scratch, copy.parts))) {
        if (attempt === 0) continue;
        yield* copy.parts;
        return copy.isConsistent ? undefined : onTorn();
      }
      for (const part of copy.parts) copies.push(await duplicate(part, scratch));
      const { isConsistent } = copy;
      if (!isConsistent && !isLast) continue;
      copy.close();
      yield* copies;
      return isConsistent ? undefined : onTorn();
    } finally {
      copy.close();
      for (const { descriptor } of copies) closeSync(descriptor);
    }
  }
}

async function hasRoom(scratch: string, parts: readonly DatabasePart[]): Promise<boolean> {
  const space = await mkdir(scratch, { recursive: true, mode: 0o700 })
    .then(() => statfs(scratch))
    .catch(() => undefined);
  const bytes = parts.reduce((sum, { stats }) => sum + stats.size, 0);
  // Only Linux opens a file again through its descriptor.
  return process.platform === 'linux' && space !== undefined && space.bavail * space.bsize > bytes * (1 + ROOM_FACTOR);
}

/** The copy loses its name at once, so that the kernel frees it even if the agent is killed. */
async function duplicate({ descriptor, stats, suffix }: DatabasePart, scratch: string): Promise<DatabasePart> {
  const path = join(scratch, randomUUID());
  const copy = openSync(path, 'wx+', 0o600);
  try {
    unlinkSync(path);
    await copyFile(`/dev/fd/${descriptor}`, `/dev/fd/${copy}`, constants.COPYFILE_FICLONE);
    return { suffix, descriptor: copy, stats: Object.assign(fstatSync(copy), ownedAttributes(stats)) };
  } catch (error) {
    closeSync(copy);
    throw error;
  }
}

const ownedAttributes = ({ mode, uid, gid, mtimeMs }: Stats): Partial<Stats> => ({ mode, uid, gid, mtimeMs });
