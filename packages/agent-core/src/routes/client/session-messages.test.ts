import { expect, test } from '@jest/globals';
import { Readable } from 'node:stream';
import { readMessages } from './session-messages.js';

const read = (chunks: readonly string[]): Promise<string[]> =>
  Readable.from(readMessages(Readable.from(chunks.map((chunk) => Buffer.from(chunk))))).toArray();

test('joins the parts of a line, and skips empty lines', async () => {
  expect(await read(['a', 'b', 'c\n\nd\ne', '\n', 'unfinished'])).toEqual(['abc', 'd', 'e']);
});

test('refuses a line that is longer than a WebSocket message', async () => {
  const largest = 'x'.repeat(1_024 * 1_024);
  expect(await read([largest, '\n', largest, '\n'])).toHaveLength(2);
  await expect(read([largest, 'x'])).rejects.toThrow('a message is larger than 1 MiB');
});
