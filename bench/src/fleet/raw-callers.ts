import { connect, type Socket } from 'node:net';
import type { Outcome } from '../http-call.js';

export interface RawCallersOptions {
  readonly url: string;
  readonly token: string;
  /** New connections come from each of these in turn. */
  readonly addresses: readonly string[];
  /** A caller then closes its connection. */
  readonly withinMs: number;
}

interface Connection {
  readonly socket: Socket;
  /** Ends the open request, if there is one. */
  end: ((status: number, text: string) => void) | undefined;
}

const HEAD_END = '\r\n\r\n';

/**
 * Sends writes with short replies to one server, and keeps the connections. `node:http` takes so much CPU time that a
 * load of thousands of requests a second falls behind, and never reads a reply.
 */
export class RawCallers {
  readonly #options: RawCallersOptions;
  readonly #url: URL;
  readonly #idle = new Set<Connection>();
  #opened = 0;

  constructor(options: RawCallersOptions) {
    this.#options = options;
    this.#url = new URL(options.url);
  }

  /** Never rejects. */
  put(path: string, body: string): Promise<Outcome> {
    const { token, withinMs } = this.#options;
    const [connection = this.#open()] = this.#idle;
    this.#idle.delete(connection);
    const begunMs = performance.now();
    const headers = `Host: ${this.#url.host}\r\nX-Nomad-Token: ${token}\r\nContent-Length: ${Buffer.byteLength(body)}`;
    connection.socket.write(`PUT ${path} HTTP/1.1\r\n${headers}${HEAD_END}${body}`);
    return new Promise((resolve) => {
      const timer = setTimeout(() => connection.end?.(0, 'timeout'), withinMs);
      connection.end = (status, text) => {
        clearTimeout(timer);
        connection.end = undefined;
        if (status === 0 || text.includes('too many concurrent connections')) connection.socket.destroy();
        else this.#idle.add(connection);
        resolve({ status, text, ms: performance.now() - begunMs });
      };
    });
  }

  #open(): Connection {
    const { addresses } = this.#options;
    const localAddress = addresses[this.#opened++ % addresses.length] ?? '';
    const socket = connect({ host: this.#url.hostname, port: Number(this.#url.port), localAddress });
    const connection: Connection = { socket, end: undefined };
    let received = '';
    socket.on('data', (chunk: Buffer) => {
      received += chunk.toString('latin1');
      const bodyAt = received.indexOf(HEAD_END) + HEAD_END.length;
      const length = Number(/^content-length: (\d+)/im.exec(received)?.[1] ?? 0);
      if (bodyAt < HEAD_END.length || received.length < bodyAt + length) return;
      connection.end?.(Number(received.split(' ', 2)[1]), received.slice(bodyAt));
      received = '';
    });
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => connection.end?.(0, code ?? message));
    socket.on('close', () => {
      connection.end?.(0, 'ECONNRESET');
      this.#idle.delete(connection);
    });
    return connection;
  }
}
