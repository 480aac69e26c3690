import { fields, integer, record, request, text, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcStream } from '@steppe/rpc';
import * as v from 'valibot';

/** Far above what the HTTP listener accepts for the request line and all headers. */
const MAX_TEXT_LENGTH = 2 * 1_024 * 1_024;
const HTTP_TOKEN = v.pipe(v.string(), v.regex(/^[\w!#$%&'*+.^`|~-]{1,128}$/, 'Invalid HTTP token'));

const RELAY_REQUEST = fields({
  /** See `ApiCall.id`. */
  id: HTTP_TOKEN,
  method: HTTP_TOKEN,
  /** Path and query as the first agent received them. */
  url: text(MAX_TEXT_LENGTH),
  /** `null` for an anonymous caller. The target agent checks it again. */
  authToken: v.nullable(text(MAX_TEXT_LENGTH)),
  /** See `ForwardedHeader`, `FORWARDED_FOR` and `HELD_BACK`; absent if there are none. */
  headers: v.exactOptional(record(text(MAX_TEXT_LENGTH), HTTP_TOKEN)),
  /**
   * Number of agents that have forwarded the request, including the sender. A forwarded request cannot claim to be
   * direct, nor evade the hop limit.
   */
  hops: integer(1, 255),
});
/** An API request that one agent forwards to another, followed by its body. */
export interface RelayRequest extends Infer<typeof RELAY_REQUEST> {}

/** The header with `ApiCall.forwardedFor`. Agents set it; that of a caller is not forwarded. */
export const FORWARDED_FOR = 'x-forwarded-for';

/** The header with `ApiCall.heldBack`, which only agents set too. */
export const HELD_BACK = 'x-steppe-held-back';

/** A forwarding agent sends a body up to this size to its caller in one packet with the headers. */
export const MAX_SHORT_BYTES = 16 * 1_024;

/** Node.js throws on any other status or header. */
const RELAY_HEAD = fields({
  status: integer(200, 599),
  headers: record(v.pipe(v.string(), v.regex(/^[\t\u0020-\u007e\u0080-\u00ff]*$/)), HTTP_TOKEN),
  /** Whether there is no body, which is known before the reply is sent to the client. Absent if there may be one. */
  isEmpty: v.exactOptional(v.boolean()),
  /** Whether the body follows at once, and is within `MAX_SHORT_BYTES`. */
  isShort: v.exactOptional(v.boolean()),
});
/** Precedes the body of a forwarded reply: a length of 4 bytes, big-endian, and this object as JSON. */
export interface RelayHead extends Infer<typeof RELAY_HEAD> {}

/** Forwards an API request to another agent, and returns head and body as bytes. Servers also call it on clients. */
export const AgentApi = defineRpcStream<RelayRequest>('Agent.Api', {
  callers: ['server', 'client'],
  schema: request(RELAY_REQUEST),
  items: 'bytes',
  takesBody: true,
});

const LENGTH_BYTES = 4;
/** Far above the size of any head. */
const MAX_HEAD_BYTES = 64 * 1024;

export function encodeRelayHead(head: RelayHead): Uint8Array {
  const json = Buffer.from(JSON.stringify(head));
  const bytes = Buffer.alloc(LENGTH_BYTES + json.length);
  bytes.writeUInt32BE(json.length);
  json.copy(bytes, LENGTH_BYTES);
  return bytes;
}

/**
 * Separates head and body. Resolves when the head is complete.
 * @throws an `Error` if the data is not a reply
 */
export async function readRelayReply(
  chunks: AsyncIterable<Uint8Array>,
): Promise<{ readonly head: RelayHead; readonly body: AsyncIterable<Uint8Array> }> {
  const iterator = chunks[Symbol.asyncIterator]();
  let bytes = Buffer.alloc(0);
  const wanted = (): number => {
    if (bytes.length < LENGTH_BYTES) return LENGTH_BYTES;
    const length = bytes.readUInt32BE();
    if (length > MAX_HEAD_BYTES) throw new Error(`the header of a forwarded response is too large: ${length} bytes`);
    return LENGTH_BYTES + length;
  };
  while (bytes.length < LENGTH_BYTES || bytes.length < wanted()) {
    const { done, value } = await iterator.next();
    if (done === true) throw new Error('a forwarded response ended before its header was complete');
    bytes = Buffer.concat([bytes, value]);
  }
  const end = wanted();
  const head = decodeHead(bytes.subarray(LENGTH_BYTES, end));
  if (head === undefined) {
    await iterator.return?.();
    throw new Error('the header of a forwarded response is invalid');
  }
  const rest = bytes.subarray(end);
  async function* body(): AsyncGenerator<Uint8Array> {
    try {
      if (rest.length > 0) yield rest;
      for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) yield next.value;
    } finally {
      // Stops the sender when the reader stops.
      await iterator.return?.();
    }
  }
  return { head, body: body() };
}

const HEAD_JSON = v.pipe(v.string(), v.parseJson(), RELAY_HEAD);

function decodeHead(json: Buffer): RelayHead | undefined {
  const { success, output } = v.safeParse(HEAD_JSON, json.toString('utf8'));
  return success ? output : undefined;
}

/**
 * A reply has this header if its agent will pause before it sends the body. The value is the expected pause in
 * milliseconds.
 */
export const PAUSE_HEADER = 'X-Steppe-Pause-Ms';
