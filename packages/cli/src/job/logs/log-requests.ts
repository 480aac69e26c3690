import type { ApiClient, RequestParameters } from '@steppe/api';
import { statusOf } from '@steppe/api/internal';
import { FrameReader, type StreamFrame } from '@steppe/log-stream';
import { SystemClock } from '@steppe/runtime';
import { AbortScope, FairSemaphore } from '@steppe/runtime/internal';

/** Together with the watch, two commands fit into an agent's default of 100 connections for one address. */
const MAX_STREAMS = 40;
const MAX_READS = 8;
/** A silent node must leave connections for the others. */
const MAX_READS_PER_NODE = 2;
/** Nodes send a heartbeat every 10 seconds. */
const SILENCE_MS = 15_000;

const LOGS = '/v1/client/fs/logs/{id}';
const CHANGES = '/v1/steppe/client/log-changes/{id}';
type Path = typeof LOGS | typeof CHANGES;

/** Shares a bounded number of connections among any number of logs. */
export class LogRequests {
  readonly #client: ApiClient;
  readonly #logQuery: RequestParameters;
  readonly #clock = new SystemClock();
  readonly #reads = new FairSemaphore([MAX_READS, MAX_READS_PER_NODE]);
  readonly #streams = new Set<AbortScope>();
  #maxStreams = MAX_STREAMS;

  constructor(client: ApiClient, { timestamps }: { readonly timestamps: boolean }) {
    this.#client = client;
    this.#logQuery = timestamps ? { timestamps } : {};
  }

  get canStream(): boolean {
    return this.#streams.size < this.#maxStreams;
  }

  /** Follows a log until its stream ends or the scope aborts, which it also does when other logs need the connection. */
  stream(query: RequestParameters, scope: AbortScope): AsyncGenerator<StreamFrame> {
    return this.#stream(LOGS, { ...query, ...this.#logQuery }, scope);
  }

  /** Like {@link stream}, but its frames only name the job's logs that change on the node of an allocation. */
  streamChanges(query: RequestParameters, scope: AbortScope): AsyncGenerator<StreamFrame> {
    return this.#stream(CHANGES, query, scope);
  }

  async *#stream(path: Path, query: RequestParameters, scope: AbortScope): AsyncGenerator<StreamFrame> {
    this.#streams.add(scope);
    try {
      yield* this.#request(path, { ...query, follow: true }, scope.signal);
    } catch (error) {
      if (!scope.signal.aborted) throw error;
    } finally {
      this.#streams.delete(scope);
    }
  }

  /** Reads a log up to its current end, when a connection is free. */
  read<T>(
    query: RequestParameters,
    { nodeId, signal }: { readonly nodeId: string; readonly signal: AbortSignal },
    consume: (frames: AsyncIterable<StreamFrame>) => Promise<T>,
  ): Promise<T> {
    return this.#reads.run([nodeId], () => consume(this.#request(LOGS, { ...query, ...this.#logQuery }, signal)));
  }

  async *#request(path: Path, query: RequestParameters, signal: AbortSignal): AsyncGenerator<StreamFrame> {
    signal.throwIfAborted();
    const deadline = { clock: this.#clock, timeoutMs: SILENCE_MS };
    const scope = new AbortScope({ ...deadline, signals: [signal] });
    try {
      // Frames are small, and a compressor would cost the agent memory for each stream.
      const options = { signal: scope.signal, headers: { 'Accept-Encoding': 'identity' } };
      const { body } = await this.#client.download(path, query, options);
      const reader = new FrameReader();
      for await (const chunk of body) {
        // A pager may block the output for any time.
        scope.clearDeadline();
        yield* reader.push(chunk);
        scope.setDeadline(deadline);
      }
      reader.end();
    } catch (error) {
      if (statusOf(error) === 429) this.#shedStreams();
      throw scope.isExpired ? new Error('the node does not respond') : error;
    } finally {
      scope.release();
    }
  }

  /** The agent's limit is lower than the default, or other programs use it up. */
  #shedStreams(): void {
    this.#maxStreams = Math.floor(Math.min(this.#maxStreams, this.#streams.size) / 2);
    for (const scope of [...this.#streams].slice(this.#maxStreams)) scope.abort();
  }
}
