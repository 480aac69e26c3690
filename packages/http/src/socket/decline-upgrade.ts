import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';

/**
 * Declines a protocol upgrade by replaying the request to the server without its upgrade headers. Clients such as curl
 * offer HTTP/2 this way, even for requests with a body, which the server has not read yet.
 */
export function declineUpgrade(
  server: Pick<Server, 'emit'>,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): void {
  const lines = [`${request.method} ${request.url} HTTP/${request.httpVersion}`];
  for (let n = 0; n < request.rawHeaders.length; n += 2) {
    const [name = '', value = ''] = request.rawHeaders.slice(n, n + 2);
    const isOffer = /^(upgrade|http2-settings)$/i.test(name) || (/^connection$/i.test(name) && /upgrade/i.test(value));
    if (!isOffer) lines.push(`${name}: ${value}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]));
  server.emit(socket instanceof TLSSocket ? 'secureConnection' : 'connection', socket);
}
