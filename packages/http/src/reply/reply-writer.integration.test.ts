import { expect, test } from '@jest/globals';
import { MockServer } from '@steppe/testing';
import { once } from 'node:events';
import { get, type IncomingMessage, type ServerResponse } from 'node:http';
import { writeReply } from './reply-writer.js';

test('the signal of a chunked reply closes the connection of a caller that does not read', async () => {
  const { port, raw: server } = await MockServer.start();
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
  }
});
