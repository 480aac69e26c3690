import { SystemClock, type Clock, type Logger, type Timer } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FIRST_INDEX, type Commit, type Mutation, type StateImage, type StoredRow } from '../../change/commit.js';
import { stateError } from '../../errors.js';
import { partsOf, runYielding, type Steps } from '../../steps.js';
import { LogTail, logTailLimits } from '../log-tail.js';
import type { EngineSink, EngineFault, StateEngine } from '../state-engine.js';
import { readLog } from './lmdb-log.js';
import { parseRow, putRow, storedKey } from './lmdb-rows.js';
import {
  awaitCause,
  commitFailure,
  compactLmdb,
  diskFull,
  isFull,
  isInPlace,
  openLmdb,
  unreadable,
  readLmdbFileBytes,
  type LmdbStorage,
} from './lmdb-storage.js';

export interface LmdbEngineOptions {
  /** Directory of the database, created if missing. Only one server at a time may use it. */
  readonly folder: string;
  /** A file of at least this size that is mostly unused is compacted when it is opened. Bytes, default 64 MiB. */
  readonly compactFromBytes?: number;
  /** Refuses a missing database instead of creating one. One that is empty or cut short is always refused. */
  readonly mustExist?: boolean;
  /** Says what to do about a refused database, at the end of the error. */
  readonly recovery?: () => string;
}

interface LmdbEngineDeps {
  readonly logger: Logger;
  readonly logCommits?: number | undefined;
  /** Default: the system's. */
  readonly clock?: Clock;
}

/** The file is mapped anew this long after so many rows were read or written. */
const REMAP = { rows: 1_024, delayMs: 5_000 };
const DISK_SAMPLE_MS = 1_000;

/**
 * State on the disk of a region's only server. Acknowledged writes are flushed to the disk, and survive a crash of the
 * process or the machine. A commit is stored entirely or not at all.
 */
export class LmdbEngine implements StateEngine {
  readonly kind = 'lmdb';
  readonly ageMs = 0;
  /** LMDB's own limits are much higher, but a transaction is held in memory several times over. */
  readonly limits = { mutations: 1_000_000, bytes: 256 * 1_024 * 1_024 };
  readonly #options: LmdbEngineOptions;
  readonly #logger: Logger;
  readonly #tail: LogTail;
  readonly #clock: Clock;
  /** `undefined` unless the engine is open. */
  #sink: EngineSink | undefined;
  /** `undefined` also if the file could not be opened again; the next access then retries. */
  #storage: LmdbStorage | undefined;
  /** Rows read or written since the file was mapped. */
  #touchedRows = 0;
  #remapTimer: Timer | undefined;
  /** Whether the latest write has failed. LMDB never reports its flush. */
  #hasFailed = false;
  /** Sampled, because every health request reads it. */
  #diskFault: EngineFault | undefined;
  #diskSampler: NodeJS.Timeout | undefined;
  readonly #access = new SerialQueue();
  #index = FIRST_INDEX;
  /** Log entries that the next commit deletes. */
  #expired: readonly number[] = [];

  constructor(options: LmdbEngineOptions, { logger, logCommits, clock = new SystemClock() }: LmdbEngineDeps) {
    this.#clock = clock;
    this.#tail = new LogTail(FIRST_INDEX, logTailLimits(logCommits));
    this.#options = options;
    this.#logger = logger;
  }

  get isWritable(): boolean {
    return this.#sink !== undefined;
  }

  get trouble(): EngineFault | undefined {
    return this.isWritable ? this.#diskFault : undefined;
  }

  async open(sink: EngineSink): Promise<void> {
    const { folder, compactFromBytes = 64 * 1_024 * 1_024 } = this.#options;
    let storage = await openLmdb(folder, this.#options);
    try {
      const before = await readLmdbFileBytes(folder);
      if (before >= compactFromBytes && before > 4 * liveBytes(storage)) {
        const compacted = await compactLmdb(folder, storage);
        if (compacted instanceof Error) {
          const fields = { error: errorMessage(compacted), bytes: before };
          this.#logger.warn('failed to compact state file, using it as it is', fields);
        } else {
          storage = compacted;
          this.#logger.info('state compacted', { before_bytes: before, after_bytes: await readLmdbFileBytes(folder) });
        }
      }
      await this.#load({ storage, sink });
      this.#storage = storage;
      this.#sink = sink;
      this.#sampleDisk();
      // A ticker of the clock would keep a program alive that does not close the engine.
      this.#diskSampler ??= setInterval(() => this.#sampleDisk(), DISK_SAMPLE_MS).unref();
    } catch (error) {
      await storage.root.close();
      throw unreadable(folder, error, this.#options);
    }
  }

  append(mutations: readonly Mutation[]): Promise<number> {
    return this.#runExclusively((opened) => this.#append(opened, mutations));
  }

  replace(image: StateImage): Promise<number> {
    return this.#runExclusively((opened) => this.#replace(opened, image));
  }

  /** No other process writes, but after a failed write the disk may differ from memory. */
  catchUp(): Promise<void> {
    return this.#runExclusively(async (opened) => {
      if (storedIndex(opened.storage) !== this.#index) await this.#load(opened);
    });
  }

  tail(index: number): readonly Commit[] | undefined {
    return this.#tail.after(index);
  }

  async close(): Promise<void> {
    this.#sink = undefined;
    clearInterval(this.#diskSampler);
    this.#diskSampler = undefined;
    await this.#access.waitUntilDrained();
    this.#remapTimer?.cancel();
    this.#remapTimer = undefined;
    await this.#closeStorage();
  }

  #sampleDisk(): void {
    const { folder } = this.#options;
    try {
      this.#diskFault = isFull(folder)
        ? { code: 'DISK_FULL', message: diskFull(folder), isWritable: false }
        : undefined;
    } catch (error) {
      this.#diskFault = { message: errorMessage(error), isWritable: false };
    }
  }

  /** Serializes accesses, because disk and memory differ while one is in progress. */
  #runExclusively<T>(work: (opened: Opened) => Promise<T>): Promise<T> {
    return this.#access.run(async () => {
      const sink = this.#sink;
      if (sink === undefined) throw stateError({ code: 'STATE_CLOSED' }, 'the state is not open');
      return work({ storage: this.#storage ?? (await this.#reopenStorage()), sink });
    });
  }

  async #closeStorage(): Promise<void> {
    const storage = this.#storage;
    this.#storage = undefined;
    // Closing waits for the flush of the latest transaction, and an empty one needs no space.
    if (this.#hasFailed) await storage?.root.transaction(() => undefined).catch(awaitCause);
    await storage?.root.close();
  }

  async #reopenStorage(): Promise<LmdbStorage> {
    try {
      this.#storage = await openLmdb(this.#options.folder);
      return this.#storage;
    } catch (error) {
      throw asStorageError(error);
    }
  }

  #didTouch(rows: number): void {
    this.#touchedRows += rows;
    if (this.#touchedRows < REMAP.rows) return;
    this.#remapTimer ??= this.#clock.setTimer(REMAP.delayMs, () => {
      this.#remapTimer = undefined;
      this.#touchedRows = 0;
      this.#runExclusively(({ storage }) => this.#remap(storage)).catch((error: unknown) => {
        if (this.isWritable) this.#logger.warn('failed to reopen state file', { error: errorMessage(error) });
      });
    });
  }

  /**
   * Every page that LMDB has touched counts towards the resident size until the file is closed, although reads are
   * served from the heap. The pages stay in the system's cache.
   */
  async #remap(storage: LmdbStorage): Promise<void> {
    if (this.#hasFailed || !(await isInPlace(this.#options.folder, storage))) return;
    await this.#closeStorage();
    await this.#reopenStorage();
  }

  async #append({ storage, sink }: Opened, mutations: readonly Mutation[]): Promise<number> {
    const commit: Commit = { index: this.#index + 1, mutations };
    await this.#write(storage, () => putCommit(storage, commit, this.#expired));
    this.#didTouch(mutations.length);
    this.#index = commit.index;
    this.#expired = this.#tail.add(commit);
    sink.commit(commit);
    return commit.index;
  }

  /** Writes in steps within one transaction, yielding to the event loop in between. */
  async #replace({ storage, sink }: Opened, image: StateImage): Promise<number> {
    const index = Math.max(this.#index, image.index) + 1;
    await this.#write(storage, async ({ meta, rows, log }) => {
      void rows.clearAsync();
      void log.clearAsync();
      for (const key of meta.getKeys({ start: 'table/', end: 'table0' })) void meta.remove(key);
      for (const [name, table] of image.tables) {
        for (const part of partsOf(table.rows)) {
          for (const row of part) putRow(storage, name, row);
          await nextTurn();
        }
        void meta.put(`table/${name}`, `${index}`);
      }
      void meta.put('index', `${index}`);
    });
    this.#index = index;
    this.#tail.reset(index);
    this.#expired = [];
    this.#didTouch(rowCount(image));
    sink.reset({ index, tables: new Map([...image.tables].map(([name, table]) => [name, { ...table, index }])) });
    return index;
  }

  /**
   * Runs `work` atomically, and resolves once it is flushed. `work` must not throw, because LMDB would commit its
   * partial writes. A conditional batch would save the callback, but LMDB then tends to overflow the buffer of its error
   * message when the disk is full, which ends the process.
   */
  async #write(storage: LmdbStorage, work: (storage: LmdbStorage) => void | Promise<void>): Promise<void> {
    const expected = this.#index;
    try {
      const isOurs = await storage.root.transaction(() => {
        if (storedIndex(storage) !== expected) return false;
        const written = work(storage);
        return written === undefined ? true : written.then(() => true);
      });
      if (!isOurs)
        throw stateError({ code: 'STATE_CONFLICT' }, `another process is writing to ${this.#options.folder}`);
      await storage.root.flushed;
      this.#hasFailed = false;
      if (this.#diskFault !== undefined) this.#sampleDisk();
    } catch (error) {
      this.#hasFailed = true;
      this.#sampleDisk();
      throw isSteppeError(error) ? error : await commitFailure(this.#options.folder, error);
    }
  }

  async #load({ storage, sink }: Opened): Promise<void> {
    const image = await runYielding(this.#readRows(storage));
    const log = await runYielding(readLog(storage, this.#logger));
    await sink.prepare?.(image);
    const [first] = log;
    // The first entry kept may have any index above that of the entry deleted before it.
    this.#tail.reset(first === undefined ? image.index : first.index - 1);
    this.#expired = log.flatMap((commit) => this.#tail.add(commit));
    this.#index = image.index;
    sink.reset(image);
    this.#didTouch(rowCount(image));
  }

  *#readRows(storage: LmdbStorage): Steps<StateImage> {
    const index = storedIndex(storage);
    const tables = new Map<string, { index: number; rows: StoredRow[] }>();
    for (const { key, value } of storage.meta.getRange({ start: 'table/', end: 'table0' })) {
      tables.set(key.slice('table/'.length), { index: Number(value) || index, rows: [] });
    }
    for (const part of partsOf(storage.rows.getRange())) {
      for (const { key, value } of part) {
        const row = parseRow(key, value);
        if (row === undefined) {
          this.#logger.error('state row belongs to no table; it is kept, but not used', { key });
          continue;
        }
        const table = tables.get(row.table) ?? { index, rows: [] };
        tables.set(row.table, table);
        const indexes = { createIndex: row.createIndex || table.index, modifyIndex: row.modifyIndex || table.index };
        table.rows.push({ key: row.key, value: row.value, ...indexes });
      }
      yield;
    }
    return { index, tables };
  }
}

interface Opened {
  readonly storage: LmdbStorage;
  readonly sink: EngineSink;
}

/** @param expired - log entries to delete */
function putCommit(storage: LmdbStorage, { index, mutations }: Commit, expired: readonly number[]): void {
  const { meta, rows, log } = storage;
  const tables = new Set<string>();
  for (const mutation of mutations) {
    const { table, key } = mutation;
    tables.add(table);
    if (mutation.op === 'delete') void rows.remove(storedKey(table, key));
    else
      putRow(storage, table, {
        key,
        value: mutation.value,
        createIndex: mutation.createIndex || index,
        modifyIndex: index,
      });
  }
  for (const table of tables) void meta.put(`table/${table}`, `${index}`);
  for (const old of expired) void log.remove(old);
  void log.put(index, JSON.stringify(mutations));
  void meta.put('index', `${index}`);
}

const rowCount = ({ tables }: StateImage): number =>
  [...tables.values()].reduce((sum, { rows }) => sum + rows.length, 0);

const storedIndex = ({ meta }: LmdbStorage): number => Number(meta.get('index') ?? FIRST_INDEX);

/** LMDB's statistics for a database. */
interface Pages {
  readonly pageSize: number;
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

/** Size of the pages that contain rows and log. */
function liveBytes({ rows, log }: LmdbStorage): number {
  let bytes = 0;
  for (const stats of [rows.getStats(), log.getStats()]) {
    const { pageSize, treeBranchPageCount, treeLeafPageCount, overflowPages } = stats as Pages;
    bytes += pageSize * (treeBranchPageCount + treeLeafPageCount + overflowPages);
  }
  return bytes;
}

function asStorageError(error: unknown): unknown {
  if (isSteppeError(error)) return error;
  return stateError({ code: 'STATE_STORAGE_FAILED' }, `state storage: ${errorMessage(error)}`, error);
}
