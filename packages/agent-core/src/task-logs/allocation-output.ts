import type { TaskLogSource } from '@steppe/extension';
import type { Clock } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import type { StoredAllocation, StoredStream } from './cursor-file.js';
import { OutputStream, START } from './output-stream.js';

interface AllocationOutputOptions {
  /** The directory of the allocation. */
  readonly root: string;
  /** The names of all sinks. */
  readonly sinks: readonly string[];
  /**
   * The sinks that were added after the allocation began. Output that rotation has already deleted does not count as
   * lost for them.
   */
  readonly lateSinks: readonly string[];
}

/** The output streams of an allocation. */
export class AllocationOutput {
  readonly id: string;
  readonly streams: OutputStream[] = [];
  /** Keeps reads apart from the move of the files, during which they would seem lost. */
  readonly queue = new SerialQueue();
  /** Whether its files are, or are about to be, outside of its directory. */
  isRetained: boolean;
  /** The size of those files. */
  retainedBytes = 0;
  readonly #identity: Omit<TaskLogSource, 'task' | 'stream'>;
  readonly #options: AllocationOutputOptions;
  readonly #clock: Clock;

  constructor({ streams, isRetained, ...identity }: StoredAllocation, options: AllocationOutputOptions, clock: Clock) {
    this.id = identity.allocId;
    this.isRetained = isRetained;
    this.#identity = identity;
    this.#options = options;
    this.#clock = clock;
    for (const stream of streams) this.#add(stream);
  }

  get stored(): StoredAllocation {
    return { ...this.#identity, isRetained: this.isRetained, streams: this.streams.map(({ stored }) => stored) };
  }

  /** The streams of a task, which are added if they are new. */
  streamsOf(task: string): readonly OutputStream[] {
    return (['stdout', 'stderr'] as const).map(
      (stream) =>
        this.streams.find(({ source }) => source.task === task && source.stream === stream) ??
        this.#add({ task, stream, fileBytes: DEFAULT_FILE_BYTES, breaks: [], cursors: [] }),
    );
  }

  /** The size of the files that a sink still needs. */
  neededBytes(): number {
    return this.streams.reduce((sum, stream) => sum + stream.neededBytes(), 0);
  }

  #add(stored: StoredStream): OutputStream {
    const { root, sinks, lateSinks } = this.#options;
    const cursors = sinks.map(
      (sink) =>
        stored.cursors.find((cursor) => cursor.sink === sink) ?? {
          sink,
          position: lateSinks.includes(sink) ? undefined : START,
          resets: 0,
        },
    );
    const source = { ...this.#identity, task: stored.task, stream: stored.stream };
    const stream = new OutputStream(source, root, { ...stored, cursors }, this.#clock);
    this.streams.push(stream);
    return stream;
  }
}

/** For a task without a `logs` block. */
const DEFAULT_FILE_BYTES = 10 * 1_048_576;
