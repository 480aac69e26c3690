import { expect, test } from '@jest/globals';
import { MessageCodec } from '@steppe/runtime/grpc/internal';
import { decodeAccessRecords } from './access-records.js';

const field = (number: number, ...parts: readonly Buffer[]): Buffer =>
  new MessageCodec<{ content: Buffer }>({ content: { number, kind: 'bytes' } }).encode({
    content: Buffer.concat(parts),
  });

const decodeBody = (body: string) =>
  decodeAccessRecords(field(1, field(2, field(2, field(5, field(1, Buffer.from(body)))))));

function decodePath(path: string): string | undefined {
  return decodeBody(JSON.stringify({ RequestPath: path, DownstreamStatus: 200, Duration: 1 }))[0]?.line.Path;
}

test('a record without fields, as from an old Traefik, is an error', () => {
  expect(() => decodeBody('-')).toThrow('not JSON');
});

test.each([
  ['/a?token=secret?', '/a'],
  ['?token=secret', '-'],
  ['/a b\n\u001B[2J\u202E', '/a%20b%0A%1B[2J%E2%80%AE'],
  [`/${'x'.repeat(199)}?q`, `/${'x'.repeat(199)}`],
  [`/${'x'.repeat(200)}?q`, `/${'x'.repeat(196)}...`],
])('the target %j is logged as %j', (target, path) => {
  expect(decodePath(target)).toBe(path);
});
