// The baseline of the HTTP benchmark: a bare `node:http` server that sends the bytes it receives over IPC.
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';

export interface BareReply {
  readonly body: string;
  readonly headers: Readonly<Record<string, string>>;
}

export interface BareServerOptions {
  /** By URL. The first also answers all others. */
  readonly replies: Readonly<Record<string, BareReply>>;
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined;
}

process.once('message', (message) => {
  const { replies, tls } = message as BareServerOptions;
  const prepared = new Map(
    Object.entries(replies).map(([url, { body, headers }]) => [
      url,
      { bytes: Buffer.from(body), headers: { ...headers, 'Content-Length': Buffer.byteLength(body) } },
    ]),
  );
  const [first] = prepared.values();
  const respond: RequestListener = ({ url = '' }, response) => {
    const reply = prepared.get(url) ?? first;
    response.writeHead(200, reply?.headers).end(reply?.bytes);
  };
  const server =
    tls === undefined
      ? createServer(respond)
      : createSecureServer({ cert: readFileSync(tls.certFile), key: readFileSync(tls.keyFile) }, respond);
  // As on an agent. A suspended load would otherwise have to connect again.
  server.keepAliveTimeout = 0;
  server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
});
