import { expect, test } from '@jest/globals';
import { confinedReply } from './node-reply.js';
import type { ReplyHeaders } from './reply.js';
import { bytes, empty } from './reply.js';

const headersOf = (headers: ReplyHeaders): ReplyHeaders | undefined => confinedReply(bytes('', headers)).headers;

test('data keeps its headers, except those that act on the origin or the connection', () => {
  const own = { 'Content-Type': 'application/json', 'X-Acme': '1' };
  expect(headersOf({ ...own, 'set-cookie': 'a=b', 'Access-Control-Allow-Origin': '*', 'Content-Length': '9' })).toEqual(
    own,
  );
});

test.each<ReplyHeaders>([
  {},
  { 'Content-Type': 'image/svg+xml' },
  { 'Content-Type': 'text/plain, text/html' },
  { 'Content-Type': 'text/plain', 'content-type': 'text/html' },
])('a body with %j is sandboxed', (headers) => {
  expect(headersOf(headers)).toEqual({ ...headers, 'Content-Security-Policy': 'sandbox allow-scripts' });
});

test('a page keeps its own policy too', () => {
  expect(headersOf({ 'content-security-policy': "default-src 'none'" })).toEqual({
    'Content-Security-Policy': "sandbox allow-scripts, default-src 'none'",
  });
});

test('an interim status, after which the caller would wait, is an error', () => {
  expect(() => confinedReply(empty(100))).toThrow('invalid status 100');
});
