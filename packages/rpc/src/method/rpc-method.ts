import type { RpcRequestSchema } from './request-schema.js';

/** The role of an agent in a session. An agent with both roles acts as a server, except on its reverse session. */
export type PeerRole = 'server' | 'client';

export interface RpcMethodOptions {
  /** Roles that may call the method. */
  readonly callers: readonly PeerRole[];
}

/** Client agents are untrusted, so a method that they may call needs a schema. */
type TrustedInput<Request> =
  | { readonly callers: readonly 'server'[] }
  | (RpcMethodOptions & { readonly schema: RpcRequestSchema<Request> });

interface StreamOptions<Items extends RpcItemKind> {
  /** Default: `json`. */
  readonly items?: Items;
  /** Whether the request is followed by a body of bytes. Default: false. */
  readonly takesBody?: boolean;
}

type ByteStreamOptions = StreamOptions<'bytes'> & { readonly items: 'bytes' };
type AnyOptions = RpcMethodOptions & { readonly schema?: RpcRequestSchema<unknown> };

/**
 * A typed call with one reply, as shared by both sides. Requests and replies are plain JSON values. The type parameters
 * only exist at compile time.
 */
export interface RpcMethod<Request, Reply> {
  readonly kind: 'unary';
  /** `Noun.Verb`, with Nomad's name if Nomad has the method. */
  readonly name: string;
  readonly callers: readonly PeerRole[];
  /** Decodes each request before the handler gets it. */
  readonly schema?: RpcRequestSchema<unknown>;
  /** A phantom field that only carries the types. */
  readonly types?: (request: Request) => Reply;
}

/** How the items of a stream are sent: each as one JSON value, or as bytes with arbitrary chunk boundaries. */
export type RpcItemKind = 'json' | 'bytes';

/** A typed call that returns any number of items until either side ends it. */
export interface RpcStream<Request, Item> {
  readonly kind: 'stream';
  readonly name: string;
  readonly callers: readonly PeerRole[];
  /** Decodes each request before the handler gets it. */
  readonly schema?: RpcRequestSchema<unknown>;
  readonly items: RpcItemKind;
  /** Whether the request is followed by a body of any length, sent as fast as the peer accepts it. */
  readonly takesBody: boolean;
  /** A phantom field that only carries the types. */
  readonly types?: (request: Request) => Item;
}

export function defineRpcMethod<Request, Reply>(
  name: string,
  options: TrustedInput<Request>,
): RpcMethod<Request, Reply>;
export function defineRpcMethod(name: string, { callers, schema }: AnyOptions): RpcMethod<unknown, unknown> {
  return Object.freeze({ kind: 'unary', name, callers, ...(schema && { schema }) });
}

/** @param options - `items: 'bytes'` defines a stream of raw bytes, whose items are `Uint8Array`s */
export function defineRpcStream<Request>(
  name: string,
  options: TrustedInput<Request> & ByteStreamOptions,
): RpcStream<Request, Uint8Array>;
export function defineRpcStream<Request, Item>(
  name: string,
  options: TrustedInput<Request> & StreamOptions<'json'>,
): RpcStream<Request, Item>;
export function defineRpcStream(
  name: string,
  { callers, schema, items = 'json', takesBody = false }: AnyOptions & StreamOptions<RpcItemKind>,
): RpcStream<unknown, unknown> {
  return Object.freeze({ kind: 'stream', name, callers, items, takesBody, ...(schema && { schema }) });
}
