import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { afterEarlierResponses, ignoreErrors, UpgradeResponse } from './upgrade-response.js';

/** Node.js keeps this many headers of a request, unless its server has another limit. */
const DEFAULT_MAX_HEADERS = 1_000;

/**
 * Declines a protocol upgrade, so that the server answers the request like any other. Clients such as curl offer HTTP/2
 * this way, even for requests with a body.
 */
export function declineUpgrade(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  ignoreErrors(socket);
  afterEarlierResponses(request.socket, () => {
    if (hasParsedBody(request)) serveOnce(server, request);
    else replay(server, request, socket, head);
  });
}

/** Before version 26, Node.js leaves the body of an upgrade on the socket. */
const hasParsedBody = ({ headers }: IncomingMessage): boolean =>
  Number.parseInt(process.versions.node, 10) >= 26 &&
  (headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0);

function serveOnce(server: Server, request: IncomingMessage): void {
  // Body parsers skip upgrades.
  Object.assign(request, { upgrade: false });
  delete request.headers.upgrade;
  const { response } = new UpgradeResponse(request, request.socket);
  if (request.headers.expect?.toLowerCase() === '100-continue') {
    if (server.emit('checkContinue', request, response)) return;
    response.writeContinue();
  }
  server.emit('request', request, response);
}

/** Lets the server parse the request again, without its offer. */
function replay(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const { rawHeaders } = request;
  const maxHeaders = server.maxHeadersCount ?? DEFAULT_MAX_HEADERS;
  // If the length of the body is among the dropped headers, the body would be taken for another request.
  if (maxHeaders > 0 && rawHeaders.length >= 2 * maxHeaders) return void socket.destroy();
  const lines = [`${request.method} ${request.url} HTTP/${request.httpVersion}`];
  for (let n = 0; n < rawHeaders.length; n += 2) {
    const [name = '', value = ''] = rawHeaders.slice(n, n + 2);
    if (!/^(upgrade|http2-settings)$/i.test(name)) lines.push(`${name}: ${value}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]));
  const event = socket instanceof TLSSocket ? 'secureConnection' : 'connection';
  // Only the listener of Node.js, because the others already know this connection.
  const parse = server.listeners(event).filter(({ name }) => name === 'connectionListener');
  if (parse.length === 0) server.emit(event, socket);
  for (const listener of parse) listener.call(server, socket);
}
