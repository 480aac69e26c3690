import type { Secret } from '@steppe/domain';
import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { BodyLimits } from './body.js';
import { readBody, streamBody } from './body.js';
import { CallBody } from './call-body.js';
import { presentedToken } from './presented-token.js';

/** Headers that are forwarded with a request to other agents. */
const FORWARDED_HEADERS = ['accept', 'last-event-id', 'upgrade'] as const;
export type ForwardedHeader = (typeof FORWARDED_HEADERS)[number];

/** The forwarded headers that a request contains. */
export function carriedHeaders(call: Pick<ApiCall, 'header'>): Readonly<Partial<Record<ForwardedHeader, string>>> {
  const present = FORWARDED_HEADERS.map((name) => [name, call.header(name)] as const).filter(
    ([, value]) => value !== '',
  );
  return Object.fromEntries(present);
}

/** The connection on which an agent has received a request from its caller. */
export interface CallerConnection {
  /** IP address of the other end, which may be a proxy. */
  readonly remoteAddress: string;
  readonly isTls: boolean;
}

/** A request as received, from a client or forwarded by another agent. */
export interface ApiCall {
  /** Identifies the request in the logs of all agents that process it. */
  readonly id: string;
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  /** The credential as presented; `undefined` for an anonymous caller. */
  readonly token: Secret | undefined;
  /** The header as sent; empty if it is missing. */
  header(name: ForwardedHeader): string;
  /** Number of agents that have forwarded the request; 0 if it came directly from the caller. */
  readonly hops: number;
  /** Absent unless the request came directly by HTTP. */
  readonly connection?: CallerConnection;
  /** Of a forwarded write: the IP address of its caller, as the forwarding agent claims. */
  readonly forwardedFor?: string | undefined;
  /** Aborts when the caller disconnects or the agent stops. */
  readonly signal: AbortSignal;
  /** Reads the complete body; can be called more than once. The first call may lower the limit. @throws BODY_TOO_LARGE */
  body(limits?: BodyLimits): Promise<Buffer>;
  /** Reads a large body in chunks, instead of {@link body}. @throws BODY_TOO_LARGE while it is read */
  bodyStream(limits: BodyLimits): AsyncIterable<Uint8Array>;
}

/** A request received by HTTP. Its parts are parsed on first use, because most requests need few of them. */
export class HttpCall implements ApiCall {
  readonly hops = 0;
  readonly #incoming: IncomingMessage;
  readonly #signal: () => AbortSignal;
  #id: string | undefined;
  #token: Secret | undefined;
  #body: CallBody | undefined;

  constructor(incoming: IncomingMessage, { signal }: { readonly signal: () => AbortSignal }) {
    this.#incoming = incoming;
    this.#signal = signal;
  }

  get id(): string {
    this.#id ??= randomUUID();
    return this.#id;
  }

  get method(): string {
    return this.#incoming.method ?? '';
  }

  get url(): string {
    return this.#incoming.url ?? '/';
  }

  get token(): Secret | undefined {
    this.#token ??= presentedToken(this.#incoming.headers);
    return this.#token;
  }

  header(name: ForwardedHeader): string {
    return this.#incoming.headers[name]?.toString() ?? '';
  }

  get connection(): CallerConnection {
    const { socket } = this.#incoming;
    return { remoteAddress: socket.remoteAddress ?? '', isTls: 'encrypted' in socket };
  }

  get signal(): AbortSignal {
    return this.#signal();
  }

  body(limits?: BodyLimits): Promise<Buffer> {
    return this.#ownBody().whole(limits);
  }

  bodyStream(limits: BodyLimits): AsyncIterable<Uint8Array> {
    return this.#ownBody().stream(limits);
  }

  #ownBody(): CallBody {
    const incoming = this.#incoming;
    this.#body ??= new CallBody({
      whole: () => readBody(incoming),
      stream: (limits) => streamBody(incoming, limits),
    });
    return this.#body;
  }
}
