import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { downloadFile } from './http-download.js';

test('a body of unknown length that outlasts the timeout is not taken as complete', async () => {
  const directory = createTempDirectory();
  const server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => socket.write('HTTP/1.0 200 OK\r\n\r\nthe beginning'));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/file`);
  try {
    const request = { url, headers: {}, insecure: false, credentials: () => undefined, timeoutMs: 300, maxBytes: 0 };
    await expect(downloadFile(join(directory, 'file'), request)).rejects.toThrow('took longer');
  } finally {
    server.close();
  }
});
