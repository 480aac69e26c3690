import type { ApiRequest, CommonParameters } from '@steppe/http';
import type { BlockingReadOptions } from '@steppe/region';
import type { ListQuery } from '@steppe/state';
import type { Secret } from '@steppe/values';

/** The options of a request. Their values are computed on first use, because most reads need none of them. */
class RequestReadOptions implements BlockingReadOptions {
  readonly #request: ApiRequest;
  readonly index: number;
  readonly waitMs: number;

  constructor(request: ApiRequest, { index, waitMs }: Pick<BlockingReadOptions, 'index' | 'waitMs'>) {
    this.#request = request;
    this.index = index;
    this.waitMs = waitMs;
  }

  get token(): Secret | undefined {
    return this.#request.token;
  }

  get stale(): boolean {
    return this.#request.common.stale;
  }

  get epoch(): string {
    return this.#request.query.get('epoch');
  }

  get position(): string {
    return this.epoch && this.#request.query.get('epoch_position');
  }

  get signal(): AbortSignal {
    return this.#request.signal;
  }
}

/** Options for reads of the cluster that do not block, taken from the request. */
export const readOptions = (request: ApiRequest): BlockingReadOptions =>
  new RequestReadOptions(request, { index: 0, waitMs: 0 });

/** Options for reads that may block until the data is newer than `index`. */
export function blockingReadOptions(request: ApiRequest): BlockingReadOptions {
  const { index, waitMs } = request.common;
  // An index above 2^53 cannot be represented exactly, but no state reaches it: the query blocks until its timeout.
  return new RequestReadOptions(request, { index: Number(index), waitMs });
}

/** List options of a request. */
export function listQuery({ prefix, filter, nextToken, perPage, reverse }: CommonParameters): ListQuery {
  return { prefix, filter, nextToken, perPage, reverse };
}
