import { MockServer } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';

export interface SeenRequest {
  readonly path: string;
  readonly method: string;
  readonly header: unknown;
  readonly body: string;
  /** From the TLS handshake. */
  readonly serverName: unknown;
}

const fixture = (name: string): Buffer =>
  readFileSync(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));
/** A gRPC message with the status `SERVING`. */
const SERVING = Buffer.from([0, 0, 0, 0, 2, 8, 1]);

/** Servers on loopback for HTTP, and for HTTPS and gRPC with an untrusted certificate. `/hang` gets no answer. */
export class CheckTargets {
  readonly requests: SeenRequest[] = [];
  readonly #sockets = new Set<Socket>();
  #plain: MockServer | undefined;
  readonly #secure = createSecureServer(
    { cert: fixture('stranger'), key: fixture('stranger-key'), allowHTTP1: true },
    (request, response) => void this.#answer(request, response),
  );

  get ports(): { readonly plain: number; readonly secure: number } {
    return { plain: this.#plain?.port ?? 0, secure: (this.#secure.address() as AddressInfo).port };
  }

  async listen(): Promise<void> {
    this.#plain = await MockServer.start((request, response) => void this.#answer(request, response));
    this.#secure.on('connection', (socket: Socket) => this.#sockets.add(socket));
    await once(this.#secure.listen(0, '127.0.0.1'), 'listening');
  }

  close(): void {
    void this.#plain?.close();
    this.#secure.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #answer(
    request: IncomingMessage | Http2ServerRequest,
    response: ServerResponse | Http2ServerResponse,
  ): Promise<void> {
    const { url: path = '', method = '', headers } = request;
    const serverName = (request.socket as TLSSocket).servername;
    const body = String(await buffer(request).catch(() => ''));
    this.requests.push({ path, method, header: headers['x-check'], body, serverName });
    if (path !== '/hang') response.end(SERVING);
  }
}
