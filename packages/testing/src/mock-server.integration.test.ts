import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import { connect } from 'node:net';
import { MockServer } from './mock-server.js';

test('responds until it is closed, and may be closed twice', async () => {
  const server = await MockServer.start((request, response) => response.end(request.url));
  expect(await (await fetch(`${server.url}/path`)).text()).toBe('/path');
  await server.close();
  await server.close();
  await expect(fetch(server.url)).rejects.toThrow('fetch failed');
});

test('closing drops upgraded connections', async () => {
  const server = await MockServer.start();
  const socket = connect(server.port, '127.0.0.1').resume();
  socket.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: tcp\r\n\r\n');
  await once(server.raw, 'upgrade');
  await Promise.all([server.close(), once(socket, 'close')]);
  expect(socket.destroyed).toBe(true);
});
