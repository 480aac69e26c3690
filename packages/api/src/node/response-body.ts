import type { ClientRequest, IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { closing } from '../closing.js';

/** Each chunk costs a round trip to the thread pool. */
const CHUNK_BYTES = 128 * 1_024;

/** Closes the connection of a body that nobody can read any more, as `fetch` does. */
const ABANDONED = new FinalizationRegistry<IncomingMessage>((response) => response.destroy());

/** The body of a response, without its content encoding. Its connection keeps the process alive only while a read waits for it. */
export function responseBody(response: IncomingMessage): AsyncGenerator<Uint8Array> {
  const connection = new Connection(response);
  const body = closing(readChunks(response, connection), () => connection.close());
  ABANDONED.register(body, response, response);
  response.once('close', () => ABANDONED.unregister(response));
  return body;
}

async function* readChunks(response: IncomingMessage, connection: Connection): AsyncGenerator<Uint8Array> {
  const unpacked =
    response.headers['content-encoding'] === 'gzip' ? createGunzip({ chunkSize: CHUNK_BYTES }) : undefined;
  if (unpacked !== undefined) pipeline(response, unpacked, () => undefined);
  try {
    connection.setAwaited(true);
    for await (const chunk of (unpacked ?? response) as AsyncIterable<Uint8Array>) {
      connection.setAwaited(false);
      yield chunk;
      connection.setAwaited(true);
    }
  } catch (error) {
    // Some agents announce gzip even for an empty body.
    const isEmpty = unpacked?.bytesWritten === 0 && (error as NodeJS.ErrnoException).code === 'Z_BUF_ERROR';
    if (!isEmpty && !connection.isClosed) throw error;
  }
}

/** Lets the socket of a response keep the process alive only while a read or an upload is pending. */
class Connection {
  readonly #response: IncomingMessage;
  readonly #request: ClientRequest;
  #isAwaited = false;
  isClosed = false;

  constructor(response: IncomingMessage) {
    this.#response = response;
    this.#request = (response as IncomingMessage & { readonly req: ClientRequest }).req;
    this.#request.once('finish', () => this.setAwaited(this.#isAwaited));
    this.setAwaited(false);
  }

  setAwaited(isAwaited: boolean): void {
    this.#isAwaited = isAwaited;
    const { readableEnded, destroyed, socket } = this.#response;
    // After the end of the response, its socket may already serve another request.
    if (readableEnded || destroyed) return;
    // An agent may respond before it has the whole upload.
    if (isAwaited || !this.#request.writableFinished) socket.ref();
    else socket.unref();
  }

  close(): void {
    this.isClosed = true;
    this.#response.destroy();
  }
}
