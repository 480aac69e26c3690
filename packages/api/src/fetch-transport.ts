import { closing } from './closing.js';
import { ConnectionFailed, WANTS_HTTPS } from './errors.js';
import type { ApiRequest, ApiResponse, MessageSocket, RequestContent, Transport } from './transport.js';
import { readMessages } from './web-socket-messages.js';

/** The page's origin in a browser, otherwise the local agent. */
const defaultAddress = (): string => globalThis.location?.origin ?? 'http://127.0.0.1:4646';

/**
 * A transport based on `fetch`. It cannot reach Unix sockets, and trusts only the system's certificates.
 * @param address - URL of the agent, optionally with a path prefix
 * @throws an `Error` for an address that is not a URL
 */
export function fetchTransport(address = defaultAddress()): Transport {
  const base = baseOf(address);
  return {
    send: async ({ path, signal, body, ...request }) => {
      const init = { ...request, redirect: 'manual', ...contentOf(body), ...(signal && { signal }) } as const;
      const response = await fetch(base + path, init).catch((error: unknown) => {
        if (signal?.aborted === true) throw error;
        throw new ConnectionFailed(`${request.method} "${base}${path}": ${problemOf(error)}`, {
          cause: error,
          isUnsent: UNSENT.has(codeOf(error)),
        });
      });
      return { status: response.status, header: (name) => response.headers.get(name), body: readChunks(response) };
    },
    open: (request) => openSocket(base, request),
  };
}

function baseOf(address: string): string {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url?.protocol === 'unix:') throw new Error('Unix sockets need the client of @steppe/api/node');
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return address.replace(/(?<!\/)\/+$/, '');
  throw new Error(`invalid address '${address}': it must be a http:// or https:// URL`);
}

/** Node's error codes for a connection that was never opened. Browsers do not expose the reason. */
const UNSENT: ReadonlySet<string> = new Set(['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH']);

const codeOf = (error: unknown): string => (error as { readonly cause?: { readonly code?: string } }).cause?.code ?? '';

function problemOf(error: unknown): string {
  const { cause, message } = error as Error;
  if (codeOf(error).startsWith('HPE_')) return WANTS_HTTPS;
  const reason = (cause as Error | undefined)?.message;
  return reason === undefined || reason === '' ? codeOf(error) || message : reason;
}

/** `fetch` requires `duplex` for a streamed body. */
const contentOf = (body: RequestContent | undefined): RequestInit =>
  body === undefined || typeof body === 'string' || body instanceof Uint8Array
    ? { body: (body as BodyInit | undefined) ?? null }
    : ({ body: createStream(body), duplex: 'half' } as RequestInit);

function createStream(body: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const chunks = body[Symbol.asyncIterator]();
  return new ReadableStream({
    pull: async (controller) => {
      const { done, value } = await chunks.next();
      if (done === true) controller.close();
      else controller.enqueue(value);
    },
    cancel: async () => void (await chunks.return?.()),
  });
}

/** Not all browsers can iterate over streams. */
function readChunks(response: Response): ApiResponse['body'] {
  // `fetch` closes the connection when an unread response is garbage-collected, so the generator keeps the response. It
  // locks the stream only with the first read.
  let reader: ReadableStreamDefaultReader<Uint8Array> | undefined;
  async function* read(): AsyncGenerator<Uint8Array> {
    reader = response.body?.getReader();
    for (;;) {
      const chunk = (await reader?.read())?.value;
      if (chunk === undefined) return;
      yield chunk;
    }
  }
  // A stream that has failed is closed already.
  return closing(read(), () => (reader ?? response.body)?.cancel().catch(() => undefined));
}

/** Browsers cannot set the headers of a WebSocket, so the token is the first message. */
async function openSocket(base: string, { path, headers, signal }: ApiRequest): Promise<MessageSocket> {
  if (globalThis.WebSocket === undefined) {
    throw new Error('this version of Node has no WebSocket: use the client of @steppe/api/node');
  }
  const url = `${base.replace(/^http/, 'ws')}${path}${path.includes('?') ? '&' : '?'}ws_handshake=true`;
  const socket = new WebSocket(url);
  const close = (): void => socket.close();
  signal?.addEventListener('abort', close, { once: true });
  socket.addEventListener('close', () => signal?.removeEventListener('abort', close));
  const messages = readMessages(socket);
  await messages.opened.catch((error: unknown) => {
    throw new ConnectionFailed(`WebSocket "${url}": the connection failed`, { cause: error });
  });
  socket.send(JSON.stringify({ version: 1, auth_token: headers['X-Nomad-Token'] ?? '' }));
  return {
    send: (message) => Promise.resolve(socket.send(JSON.stringify(message))),
    messages: messages.read,
    close,
  };
}
