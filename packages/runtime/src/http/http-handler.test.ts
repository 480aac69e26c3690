import { expect, test } from '@jest/globals';
import { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { silentLogger } from '../logger/logger.js';
import { createHttpHandler } from './http-handler.js';

test.each([
  ['127.0.0.1', {}, {}, 200],
  ['::ffff:127.0.0.1', {}, {}, 200],
  ['::1', {}, {}, 200],
  ['192.0.2.1', {}, {}, 403],
  ['127.0.0.1', { 'x-forwarded-for': '192.0.2.1' }, {}, 403],
  ['127.0.0.1', { 'x-forwarded-host': 'shop.test' }, {}, 403],
  ['127.0.0.1', { via: '1.1 proxy' }, {}, 403],
  ['127.0.0.1', { host: 'shop.test' }, {}, 403],
  ['127.0.0.1', { host: '127.0.0.1.shop.test:3000' }, {}, 403],
  ['127.0.0.1', { host: 'localhost:3000', origin: 'https://shop.test' }, {}, 403],
  ['127.0.0.1', { host: 'localhost:3000', origin: 'null' }, {}, 403],
  ['127.0.0.1', { host: 'localhost:3000', 'sec-fetch-site': 'cross-site' }, {}, 403],
  ['::1', { host: '[::1]:3000', origin: 'http://shop.localhost:5173' }, {}, 200],
  ['192.0.2.1', {}, { authorize: () => true }, 200],
])('a caller at %s with the headers %j and the options %p gets %d', async (remoteAddress, headers, options, status) => {
  const socket = Object.assign(new PassThrough(), { remoteAddress }) as unknown as Socket;
  const request = Object.assign(new IncomingMessage(socket), { method: 'GET', headers });
  const response = new ServerResponse(request);
  const serve = async (): Promise<void> => void response.end();
  await new Promise<void>((end) =>
    createHttpHandler(options, { serve, logger: silentLogger })(request, Object.assign(response, { end })),
  );
  expect(response.statusCode).toBe(status);
});
