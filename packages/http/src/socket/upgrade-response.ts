import { ServerResponse, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { Writable, type Duplex } from 'node:stream';

/** The response to a request that Node.js has reported as an upgrade. Unless it switches protocols, its end closes the connection. */
export class UpgradeResponse {
  readonly response: ServerResponse;
  #socket: Writable;
  readonly #onEnd = (): void => void this.#socket.destroy();
  readonly #onDrain = (): void => void this.response.emit('drain');

  constructor(request: IncomingMessage, socket: Duplex) {
    this.#socket = socket.on('end', this.#onEnd).on('drain', this.#onDrain);
    this.response = new ServerResponse(request);
    this.response.shouldKeepAlive = false;
    this.response.assignSocket(socket as Socket);
    this.response.on('finish', () => {
      // Unread input would reset the connection, and the caller could lose the response.
      request.resume();
      if (this.#socket === socket) socket.resume();
      this.#socket.end(this.#onEnd);
    });
  }

  /**
   * Ends the response with status 101, as far as middleware can tell, and gives up the socket without writing to it.
   * @returns the header lines that middleware has added
   */
  switchProtocols(): readonly string[] {
    const { response } = this;
    response.writeHead(101);
    response.detachSocket(this.#socket.off('end', this.#onEnd).off('drain', this.#onDrain) as Socket);
    this.#socket = new Writable({ write: (_chunk, _encoding, done) => done() });
    response.assignSocket(this.#socket as Socket);
    response.end();
    return Object.entries(response.getHeaders())
      .filter(([name]) => !FRAMING.test(name))
      .flatMap(([name, values = []]) => [values].flat().map((value) => `${name}: ${value}`));
  }
}

const FRAMING = /^(connection|upgrade|content-length|transfer-encoding|sec-websocket-(accept|extensions|protocol))$/;

/** The response that is being written to a socket. */
export const currentResponse = (
  socket: Duplex & { _httpMessage?: ServerResponse | null },
): ServerResponse | undefined => socket._httpMessage ?? undefined;

/** Node.js reports a pipelined upgrade at once, while earlier responses still need the socket. */
export function afterEarlierResponses(socket: Duplex, proceed: () => void): void {
  if (!socket.writable) return;
  const earlier = currentResponse(socket);
  if (earlier === undefined) proceed();
  else earlier.once('close', () => afterEarlierResponses(socket, proceed));
}

/** Node.js removes its own listener before it reports an upgrade, so a reset would end the process. */
export function ignoreErrors(socket: Duplex): void {
  socket.off('error', ignore).on('error', ignore);
}

const ignore = (): void => undefined;
