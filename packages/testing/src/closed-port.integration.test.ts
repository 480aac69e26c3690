import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { closedPort } from './closed-port.js';

test('a closed port refuses connections, and no other program can open it', async () => {
  const [host = '', port = ''] = (await closedPort()).split(':');
  const socket = connect(Number(port), host);
  await expect(once(socket, 'connect')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  const server = createServer().listen(Number(port), host);
  await expect(once(server, 'listening')).rejects.toMatchObject({ code: 'EADDRINUSE' });
});
