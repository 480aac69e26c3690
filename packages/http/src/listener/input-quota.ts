import { FairQuota, type QuotaShare } from '@steppe/runtime/internal';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { SMALL_BODY } from '../request/body.js';

const MAX_MIB = 64;
const FULL = `too much buffered input: the limit is ${MAX_MIB} MiB for all connections, and this address holds the most`;
/** The limit on connections covers this much for each, so ordinary requests are never evicted. */
const FREE_BYTES = 16 * 1_024;
/** Estimates of the memory for a request object, for one buffer of a body, and for one character of a parsed URL. */
const COST = { request: 4_096, fragment: 400, urlCharacter: 8 };

export const headBytes = ({ url = '', rawHeaders }: IncomingMessage): number =>
  rawHeaders.reduce((sum, text) => sum + text.length, url.length);

type Evict = (socket: Socket, reason: string) => void;

/** Limits the memory of headers and small bodies across connections. `BodyBudget` covers the rest of larger bodies. */
export class InputQuota {
  readonly #quota = new FairQuota({ total: MAX_MIB * 2 ** 20 });
  readonly #shares = new WeakMap<Socket, { readonly share: QuotaShare; readonly parts: Map<object, number> }>();
  readonly #evict: Evict;

  constructor(evict: Evict) {
    this.#evict = evict;
  }

  /** Charges an open request, with the bytes of its body so far and the number of buffers that are not read yet. */
  chargeRequest(response: ServerResponse, bodyBytes = 0, fragments = 0): void {
    const { req: request } = response;
    const head = COST.request + headBytes(request) + COST.urlCharacter * (request.url?.length ?? 0);
    const body = Math.min(bodyBytes, SMALL_BODY.maxBytes) + COST.fragment * fragments;
    const isPipelined = response.socket === null;
    this.#charge(request.socket, response, head + body - (isPipelined ? 0 : FREE_BYTES));
  }

  releaseRequest(socket: Socket, response: ServerResponse): void {
    this.#charge(socket, response, 0);
  }

  chargeUnfinishedHead(socket: Socket, bytes: number): void {
    this.#charge(socket, socket, bytes - FREE_BYTES);
  }

  releaseConnection(socket: Socket): void {
    this.#shares.get(socket)?.share.release();
  }

  #charge(socket: Socket, part: object, bytes: number): void {
    let held = this.#shares.get(socket);
    if (held === undefined) {
      if (bytes <= 0 || socket.destroyed) return;
      held = { share: this.#quota.open(socket.remoteAddress ?? '', () => this.#evict(socket, FULL)), parts: new Map() };
      this.#shares.set(socket, held);
    }
    if (bytes > 0) held.parts.set(part, bytes);
    else held.parts.delete(part);
    held.share.resize([...held.parts.values()].reduce((sum, each) => sum + each, 0));
  }
}
