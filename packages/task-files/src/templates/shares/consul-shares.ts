import type { TaskApiReply } from '@steppe/client';
import type { Clock } from '@steppe/runtime';
import { abortable, FairSemaphore, TokenBucket, type Rate } from '@steppe/runtime/internal';

// Each request takes a connection, and by default Consul accepts 200 from one address. The rest is for the agent's
// own requests, for tasks, and for the blocking queries that the agent's previous process has left behind.
const MAX_BLOCKING_QUERIES = { node: 64, job: 16 } as const;
const MAX_QUERIES = { node: 32, job: 16, task: 8 } as const;
/** Only a few queries wait longer, so that repeated restarts of the agent cannot use up the connections. */
const SHORT_WAIT_MS = 10_000;
const MAX_LONG_WAITS = 8;
const NODE_POLLS: Rate = { burst: 5_000, perSecond: 100 };

/** One task's share of the requests to Consul. All methods reject when their signal is aborted. */
export interface ConsulShare {
  readonly query: <T>(send: () => Promise<T>, signal: AbortSignal) => Promise<T>;
  /** @returns `undefined` if there are too many, so that the caller must poll */
  readonly blockingQuery: (
    send: (signal?: AbortSignal, maxWaitMs?: number) => Promise<TaskApiReply>,
    signal: AbortSignal,
  ) => Promise<TaskApiReply | undefined>;
  readonly waitToPoll: (signal: AbortSignal) => Promise<void>;
}

/** Divides a node's connections to Consul between the templates of its jobs and tasks. */
export class ConsulShares {
  readonly #queries = new FairSemaphore([MAX_QUERIES.node, Infinity, MAX_QUERIES.job, MAX_QUERIES.task]);
  readonly #blockingQueries = new Set<{ readonly job: string; readonly isLong: boolean }>();
  readonly #pollTurns = new FairSemaphore([1]);
  readonly #polls: TokenBucket;

  constructor(clock: Clock) {
    this.#polls = new TokenBucket(NODE_POLLS, clock);
  }

  /** @param job - its namespace and ID, and its rate of reads */
  createShare(job: { readonly path: readonly string[]; readonly reads: TokenBucket }, task: string): ConsulShare {
    const path = [...job.path, task];
    return {
      query: (send, signal) => this.#queries.run(path, () => pay(job.reads, signal).then(send), signal),
      blockingQuery: async (send, signal) => {
        // Consul 1.7 counts the connection of an aborted query until its wait ends, so the query keeps its place until then.
        const sendToEnd = (maxWaitMs: number): Promise<TaskApiReply> =>
          pay(job.reads, signal).then(() => send(new AbortController().signal, maxWaitMs));
        signal.throwIfAborted();
        return abortable(this.#block(job.path.join('/'), sendToEnd), signal);
      },
      waitToPoll: (signal) => this.#pollTurns.run(path, () => pay(this.#polls, signal), signal),
    };
  }

  async #block(job: string, send: (maxWaitMs: number) => Promise<TaskApiReply>): Promise<TaskApiReply | undefined> {
    const all = this.#blockingQueries;
    if (all.size >= MAX_BLOCKING_QUERIES.node) return undefined;
    if ([...all].filter((each) => each.job === job).length >= MAX_BLOCKING_QUERIES.job) return undefined;
    const query = { job, isLong: [...all].filter(({ isLong }) => isLong).length < MAX_LONG_WAITS };
    all.add(query);
    return send(query.isLong ? Infinity : SHORT_WAIT_MS).finally(() => all.delete(query));
  }
}

function pay(bucket: TokenBucket, signal: AbortSignal): Promise<void> {
  bucket.charge(1);
  return bucket.wait(signal);
}
