/** A destination with backpressure, for live streams. */
export interface ByteSink {
  /** @returns false when the reader is behind: do not write again until `onDrain` calls back */
  write(bytes: Uint8Array): boolean;
  /** Calls back once, when writing may continue. */
  onDrain(callback: () => void): void;
}

/** The reply of a handler. Create it with the functions below. */
export type Reply =
  | { readonly kind: 'json'; readonly value: unknown; readonly headers?: ReplyHeaders }
  | { readonly kind: 'empty'; readonly status: number; readonly headers?: ReplyHeaders }
  | {
      readonly kind: 'bytes';
      readonly status: number;
      readonly body: Uint8Array | string;
      readonly headers: ReplyHeaders;
      /** Whether other replies share the `body` object, so that its compressed version is worth caching. */
      readonly isShared?: boolean;
    }
  | {
      readonly kind: 'stream';
      readonly headers: ReplyHeaders;
      readonly run: StreamWriter;
      /** Whether other streams write the same chunk objects, so that each is worth compressing only once. */
      readonly isShared?: boolean;
      /** Whether an error of `run` closes the connection, because the reader would take its text for content. */
      readonly breaksOnError?: boolean;
    }
  | ChunkedReply;

/**
 * A body in chunks, from this agent or another one, with backpressure. It ends when the caller stops reading; if it is
 * interrupted, the connection is closed.
 */
export interface ChunkedReply {
  readonly kind: 'chunks';
  readonly status: number;
  readonly headers: ReplyHeaders;
  readonly body: AsyncIterable<Uint8Array>;
  /** Closes the connection when it aborts, even if the caller is not reading. */
  readonly signal?: AbortSignal;
}

export type ReplyHeaders = Readonly<Record<string, string>>;

/**
 * Writes a live stream until it resolves or the caller disconnects. The status and headers are sent before it runs. If
 * it rejects with READER_STALLED, the connection is closed.
 */
export type StreamWriter = (sink: ByteSink, options: { readonly signal: AbortSignal }) => Promise<void>;

export const JSON_TYPE = 'application/json';
export const JSON_HEADERS: ReplyHeaders = { 'Content-Type': JSON_TYPE };

/** 200 with a JSON body. */
export function json(value: unknown, headers?: ReplyHeaders): Reply {
  return headers === undefined ? { kind: 'json', value } : { kind: 'json', value, headers };
}

/** A status without a body and without a content type. */
export function empty(status = 200, headers?: ReplyHeaders): Reply {
  return headers === undefined ? { kind: 'empty', status } : { kind: 'empty', status, headers };
}

export function bytes(body: Uint8Array | string, headers: ReplyHeaders, status = 200): Reply {
  return { kind: 'bytes', status, body, headers };
}

/** Creates a plain text reply, the format of all errors. */
export function plainText(status: number, text: string): Extract<Reply, { readonly kind: 'bytes' }> {
  return { kind: 'bytes', status, body: text, headers: { 'Content-Type': 'text/plain; charset=utf-8' } };
}

export function stream(contentType: string, run: StreamWriter): Reply {
  return { kind: 'stream', headers: { 'Content-Type': contentType }, run };
}

export function chunks(body: AsyncIterable<Uint8Array>, headers: ReplyHeaders, status = 200): Reply {
  return { kind: 'chunks', status, headers, body };
}
