import type { AllocationIndexes, AllocationsQuery } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { onAbort } from '@steppe/runtime/internal';
import { isDeepStrictEqual } from 'node:util';
import { NodeWatchAllocs } from '../rpc/cluster-methods.js';
import { nextAllocationsQuery } from '../rpc/next-allocations-query.js';

export type AllocationsRequest = AllocationsQuery & { readonly nodeId: string; readonly secretId: string };

/** Answers consecutive polls of a node from one RPC stream, which costs a server much less than a call for each. */
export class AllocationStream {
  readonly #server: string;
  readonly #abort = new AbortController();
  readonly #replies: AsyncIterator<AllocationIndexes>;
  /** The query that the next item answers; `undefined` if there is none, or a poll is waiting for it. */
  #expected: AllocationsRequest | undefined;

  /** @param options - `timeoutMs`: the deadline of the whole stream */
  constructor(
    rpc: RpcClient,
    server: string,
    request: AllocationsRequest,
    { timeoutMs }: { readonly timeoutMs: number },
  ) {
    this.#server = server;
    this.#expected = request;
    const options = { signal: this.#abort.signal, timeoutMs };
    this.#replies = rpc.stream(server, NodeWatchAllocs, request, options)[Symbol.asyncIterator]();
  }

  /** Whether the next item is the reply to this request. */
  answers(server: string, request: AllocationsRequest): boolean {
    return server === this.#server && isDeepStrictEqual(request, this.#expected);
  }

  /** @returns `undefined` if the server has ended the stream */
  async next(signal: AbortSignal): Promise<AllocationIndexes | undefined> {
    signal.throwIfAborted();
    const request = this.#expected;
    if (request === undefined) return undefined;
    this.#expected = undefined;
    const unsubscribe = onAbort(signal, (reason) => this.#abort.abort(reason));
    try {
      const item = await this.#replies.next();
      if (item.done === true) return undefined;
      this.#expected = nextAllocationsQuery(request, item.value);
      return item.value;
    } finally {
      unsubscribe();
    }
  }

  close(): void {
    this.#expected = undefined;
    this.#abort.abort(new Error('the node has sent another query'));
  }
}
