import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { writeReply } from './reply-writer.js';

test('the signal of a chunked reply closes the connection of a caller that does not read', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const request = get({ host: '127.0.0.1', port }, (response) => response.on('error', () => undefined));
  request.on('error', () => undefined);
  try {
    const [, res] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
    const expiry = new AbortController();
    async function* body(): AsyncGenerator<Uint8Array> {
      setImmediate(() => expiry.abort());
      for (;;) yield Buffer.alloc(1_024 * 1_024);
    }
    await writeReply(
      res,
      { kind: 'chunks', status: 200, headers: {}, body: body(), signal: expiry.signal },
      { headers: {}, pretty: false, encoding: undefined, signal: () => new AbortController().signal },
    );
    expect(res.destroyed).toBe(true);
  } finally {
    request.destroy();
    server.close();
  }
});
