import type { Secret } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { streamBody, type BodyLimits } from './body.js';
import { presentedToken } from './presented-token.js';

/** Headers that are forwarded with a request to other agents. */
const FORWARDED_HEADERS = ['accept', 'last-event-id', 'upgrade', 'x-nomad-csi-secrets'] as const;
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

export const connectionOf = ({ socket }: Pick<IncomingMessage, 'socket'>): CallerConnection => ({
  remoteAddress: socket.remoteAddress ?? '',
  isTls: 'encrypted' in socket,
});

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
  readonly connection?: CallerConnection | undefined;
  /** For a request forwarded to a server, the caller's IP address as the forwarding agent claims it. */
  readonly forwardedFor?: string | undefined;
  /** For a forwarded request, the IP address of the forwarding agent. */
  readonly forwardedBy?: string | undefined;
  /** For a forwarded request, how many more of the same caller wait on the forwarding agent. */
  readonly heldBack?: number | undefined;
  /** Aborts when the caller disconnects or the agent stops. */
  readonly signal: AbortSignal;
  /** Reads the complete body; can be called more than once. The first call may set the limit. @throws BODY_TOO_LARGE */
  body(limits?: BodyLimits): Promise<Buffer>;
  /** Reads a large body in chunks, instead of {@link body}. @throws BODY_TOO_LARGE while it is read */
  bodyStream(limits: BodyLimits): AsyncIterable<Uint8Array>;
}

/** A request as a transport passes it to the pipeline, which applies the limits. */
export interface ReceivedCall extends Omit<ApiCall, 'body' | 'bodyStream'> {
  /** The size that the sender has announced for the body. */
  readonly declaredBytes?: number;
  /** Opens the body; called at most once. */
  chunks(): AsyncIterable<Uint8Array>;
}

/** A request received by HTTP. Its parts are parsed on first use, because most requests need few of them. */
export class HttpCall implements ReceivedCall {
  readonly hops = 0;
  readonly #incoming: IncomingMessage;
  readonly #signal: () => AbortSignal;
  #id: string | undefined;
  #token: Secret | undefined;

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
    return connectionOf(this.#incoming);
  }

  get signal(): AbortSignal {
    return this.#signal();
  }

  get declaredBytes(): number {
    return Number(this.#incoming.headers['content-length'] ?? 0);
  }

  chunks(): AsyncIterable<Uint8Array> {
    return streamBody(this.#incoming);
  }
}
