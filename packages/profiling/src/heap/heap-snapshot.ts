import { checkOptions, formatBytes, MIB } from '@steppe/values/internal';
import { existsSync } from 'node:fs';
import { open, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addAbortSignal, finished, type Readable } from 'node:stream';
import { getHeapSpaceStatistics, getHeapStatistics, writeHeapSnapshot } from 'node:v8';
import { profilingError } from '../errors.js';
import { openSession } from '../inspector/inspector-session.js';
import { readFreeMemory } from './free-memory.js';
import { HEAP_INTERVAL_BYTES, type HeapSampler } from './heap-sampler.js';

/** Upper estimates of what a snapshot takes. */
export interface HeapSnapshotCost {
  /** How long the thread stands still. */
  readonly pauseMs: number;
  readonly memoryBytes: number;
  readonly fileBytes: number;
}

export interface HeapSnapshotOptions {
  /** Holds the snapshot, in a file without a name, until it has been read. Default: the temporary directory. */
  readonly directory?: string | undefined;
  /** Called once memory and disk are known to suffice. It can prepare for the pause, or throw to prevent it. */
  readonly beforePause?: (cost: HeapSnapshotCost) => void | Promise<void>;
  /** Ends the request, and destroys the stream. V8 cannot be interrupted during the pause. */
  readonly signal?: AbortSignal;
}

// The worst of the heaps that were measured on Node.js 20 to 26: many small objects, or arrays of references.
const PAUSE_MS_PER_MIB = 200;
const MEMORY_PER_HEAP_BYTE = 12;
const FILE_PER_HEAP_BYTE = 4;
/** V8 takes more than 1 KiB for the name of each index of the longest array or hash table, whose slots have 8 bytes. */
const MEMORY_PER_ARRAY_BYTE = 135;
/** V8 keeps objects from this size on in its spaces for large objects. */
const LARGE_OBJECT_BYTES = 128 * 1_024;
/** The type of tmpfs, whose files take memory. */
const TMPFS = 0x01_02_19_94;

let residueBytes = 0;

/** How much snapshots have enlarged this process. V8 frees its working memory, but the C library keeps much of it for reuse. */
export const snapshotResidueBytes = (): number => residueBytes;

export interface HeapSnapshotsDeps {
  readonly sampler: Pick<HeapSampler, 'read'>;
  readonly freeMemory?: () => Promise<number>;
  readonly write?: (path: string) => void;
}

/** Takes heap snapshots of this thread, one at a time, and only if the process can afford them. */
export class HeapSnapshots {
  readonly #deps: HeapSnapshotsDeps;
  #isRunning = false;

  constructor(deps: HeapSnapshotsDeps) {
    this.#deps = deps;
  }

  /** @param signal - aborts with that of the options, and when the profiler closes */
  async take(options: HeapSnapshotOptions, signal: AbortSignal): Promise<Readable> {
    checkOptions('heapSnapshot', options, { directory: 'string', beforePause: 'function', signal: 'object' });
    if (this.#isRunning) {
      throw profilingError({ code: 'HEAP_SNAPSHOT_RUNNING' }, 'another heap snapshot is being taken or read');
    }
    this.#isRunning = true;
    try {
      const { directory = tmpdir(), beforePause } = options;
      const cost = await this.#estimateCost();
      await this.#requireRoom(cost, directory);
      // The stream of `v8.getHeapSnapshot` would hold the whole snapshot in memory.
      const stream = await throughUnnamedFile(directory, async (path) => {
        signal.throwIfAborted();
        await beforePause?.(cost);
        await pauseForHeapSnapshot(this.#deps.write, path, signal);
      });
      // The file takes space until it has been read. This listener also keeps an unread error from ending the process.
      finished(stream, () => (this.#isRunning = false));
      return options.signal === undefined ? stream : addAbortSignal(options.signal, stream);
    } catch (error) {
      this.#isRunning = false;
      throw error;
    }
  }

  async #estimateCost(): Promise<HeapSnapshotCost> {
    const { samples } = (await this.#deps.sampler.read({ collectGarbage: false })).profile;
    const heapBytes = getHeapStatistics().used_heap_size;
    const spaces = getHeapSpaceStatistics().filter(({ space_name }) => space_name.endsWith('large_object_space'));
    const largeBytes = spaces.reduce((sum, space) => sum + space.space_used_size, 0);
    // The weight of a sample exceeds the interval by at most the object's size.
    const large = samples.map(({ size }) => size).filter((size) => size > HEAP_INTERVAL_BYTES + LARGE_OBJECT_BYTES / 8);
    const unseenBytes = large.reduce((rest, size) => rest - size, largeBytes);
    const longestBytes = Math.min(
      largeBytes,
      large.reduce((a, b) => Math.max(a, b), unseenBytes),
    );
    return {
      pauseMs: Math.ceil((heapBytes / MIB) * PAUSE_MS_PER_MIB),
      memoryBytes: heapBytes * MEMORY_PER_HEAP_BYTE + longestBytes * MEMORY_PER_ARRAY_BYTE,
      fileBytes: heapBytes * FILE_PER_HEAP_BYTE,
    };
  }

  async #requireRoom({ memoryBytes, fileBytes }: HeapSnapshotCost, directory: string): Promise<void> {
    const requireFree = (what: string, needed: number, free: number, remedy: string): void => {
      if (needed <= free) return;
      const reason = `it may take ${formatBytes(needed)} of ${what}, and ${formatBytes(free)} are free`;
      throw profilingError({ code: 'HEAP_SNAPSHOT_REFUSED' }, `heap snapshot refused: ${reason}; ${remedy}`);
    };
    const { type, bavail, bsize } = await statfs(directory);
    const remedy = 'raise the limit of the process or free memory, take it earlier in a leak, or use the heap profile';
    requireFree(
      'memory',
      memoryBytes + (type === TMPFS ? fileBytes : 0),
      await (this.#deps.freeMemory ?? readFreeMemory)(),
      remedy,
    );
    requireFree(`space in ${directory}`, fileBytes, bavail * bsize, 'free some space there');
  }
}

/** The stall that a snapshot causes is reported under this function's name. */
async function pauseForHeapSnapshot(
  write: HeapSnapshotsDeps['write'],
  path: string,
  signal: AbortSignal,
): Promise<void> {
  const session = await openSession();
  const residentBytes = process.memoryUsage.rss();
  try {
    signal.throwIfAborted();
    (write ?? writeHeapSnapshot)(path);
  } finally {
    // The end of a session makes V8 drop the ids of all objects, which it would otherwise update in each collection.
    session.disconnect();
    residueBytes += Math.max(0, process.memoryUsage.rss() - residentBytes);
  }
}

async function throughUnnamedFile(directory: string, fill: (path: string) => Promise<void>): Promise<Readable> {
  const path = join(directory, `heap-snapshot-${crypto.randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  try {
    // On Linux, the file loses its name first, so that a process that is killed during the pause leaves no secrets.
    const descriptor = `/proc/self/fd/${file.fd}`;
    const hasDescriptor = existsSync(descriptor);
    if (hasDescriptor) await rm(path);
    await fill(hasDescriptor ? descriptor : path);
    return file.createReadStream({ start: 0 });
  } catch (error) {
    await file.close();
    throw error;
  } finally {
    await rm(path, { force: true });
  }
}
