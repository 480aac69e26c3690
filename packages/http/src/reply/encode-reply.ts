import { encodeJson } from '@steppe/values';
import { JSON_TYPE, type Reply, type ReplyHeaders } from './reply.js';
import { SinkQueue } from './sink-queue.js';

/** A reply as status, headers and bytes, for transports other than HTTP. */
export interface EncodedReply {
  readonly status: number;
  readonly headers: ReplyHeaders;
  readonly body: AsyncIterable<Uint8Array>;
  /** The same body in one piece, unless it is streamed. */
  readonly whole?: Uint8Array;
}

export function encodeReply(
  reply: Reply,
  { pretty, signal }: { readonly pretty: boolean; readonly signal: () => AbortSignal },
): EncodedReply {
  switch (reply.kind) {
    case 'json': {
      const headers = { 'Content-Type': JSON_TYPE, ...reply.headers };
      return { status: 200, headers, ...wholeBody(encodeJson(reply.value, { pretty })) };
    }
    case 'empty':
      return { status: reply.status, headers: reply.headers ?? {}, ...wholeBody('') };
    case 'bytes':
      return { status: reply.status, headers: reply.headers, ...wholeBody(reply.body) };
    case 'stream':
      return {
        status: 200,
        headers: reply.headers,
        body: new SinkQueue().read(reply.run, signal(), reply.breaksOnError),
      };
    case 'chunks':
      return reply;
  }
}

function wholeBody(body: Uint8Array | string): Pick<EncodedReply, 'body' | 'whole'> {
  const whole = typeof body === 'string' ? Buffer.from(body) : body;
  return { whole, body: singleChunk(whole) };
}

async function* singleChunk(body: Uint8Array): AsyncGenerator<Uint8Array> {
  if (body.length > 0) yield body;
}
