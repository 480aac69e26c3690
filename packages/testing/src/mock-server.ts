import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { deferCleanup } from './cleanup.js';

export interface MockServerOptions {
  /** Default: `127.0.0.1`. */
  readonly host?: string;
  /** Default: a free port. */
  readonly port?: number;
  /** A Unix socket to listen on instead of a port. */
  readonly socketPath?: string | undefined;
  /** Default: plain HTTP. */
  readonly tls?: ServerOptions | undefined;
}

/** An HTTP server whose responses a test decides. It closes after the test file; outside Jest, call `close`. */
export class MockServer {
  /** Such as `http://127.0.0.1:4646` or `unix:///tmp/api.sock`. */
  readonly url: string;
  /** 0 on a Unix socket. */
  readonly port: number;
  /** Node's server, for timeouts and for events such as `upgrade` and `connection`. */
  readonly raw: Server;
  /** `closeAllConnections` would miss upgraded connections and unfinished TLS handshakes. */
  readonly #sockets = new Set<Socket>();

  /** @param listener - default: requests get no response */
  static async start(listener?: RequestListener, options: MockServerOptions = {}): Promise<MockServer> {
    const { host = '127.0.0.1', port = 0, socketPath, tls } = options;
    const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
    await once(server.listen(socketPath === undefined ? { host, port } : { path: socketPath }), 'listening');
    return new MockServer(server, tls === undefined ? 'http' : 'https');
  }

  private constructor(server: Server, scheme: string) {
    const bound = server.address() as AddressInfo | string;
    if (typeof bound === 'string') {
      this.port = 0;
      this.url = `unix://${bound}`;
    } else {
      this.port = bound.port;
      this.url = `${scheme}://${bound.family === 'IPv6' ? `[${bound.address}]` : bound.address}:${bound.port}`;
    }
    this.raw = server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
    });
    deferCleanup(() => void this.close());
  }

  /** Stops listening and drops all connections. Further calls do nothing. */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.raw.close(() => resolve());
      for (const socket of this.#sockets) socket.destroy();
    });
  }
}
