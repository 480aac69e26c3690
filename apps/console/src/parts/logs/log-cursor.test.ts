import { expect, test } from '@jest/globals';
import { LogCursor, type Chunk, type ReadEnd } from './log-cursor.js';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

/** A log that consists of these files, by their number. */
const logOf =
  (files: Readonly<Record<number, string | Uint8Array>>): ReadEnd =>
  (wanted) => {
    const chunks: Chunk[] = [];
    let left = wanted;
    for (const [file, content] of Object.entries(files).toReversed()) {
      const all = typeof content === 'string' ? bytesOf(content) : content;
      const offset = Math.max(0, all.length - left);
      if (offset < all.length) chunks.unshift({ file: Number(file), offset, bytes: all.subarray(offset) });
      left -= all.length - offset;
    }
    return Promise.resolve(chunks);
  };

test('begins at a line, and then returns only what is new', async () => {
  const cursor = new LogCursor(8);
  expect(await cursor.advance(logOf({ 0: 'first\nlast\n' }))).toEqual({ text: 'last\n', hasGap: false });
  expect((await cursor.advance(logOf({ 0: 'first\nlast\n' }))).text).toBe('');
  expect((await cursor.advance(logOf({ 0: 'first\nlast\nlast\n' }))).text).toBe('last\n');
});

test('follows a rotation that deletes a file and splits a character', async () => {
  const cursor = new LogCursor(100);
  const euro = bytesOf('b\u20AC\n');
  await cursor.advance(logOf({ 9: 'a\n', 10: euro.subarray(0, 2) }));
  const output = await cursor.advance(logOf({ 10: euro.subarray(0, 3), 11: euro.subarray(3) }));
  expect(output).toEqual({ text: '\u20AC\n', hasGap: false });
});

test('returns all of a burst, also in a log that was empty', async () => {
  const cursor = new LogCursor(100);
  await cursor.advance(logOf({}));
  const text = 'line\n'.repeat(50_000);
  expect(await cursor.advance(logOf({ 0: text }))).toEqual({ text, hasGap: false });
});

test.each([
  ['a flood', { 0: 'line\n'.repeat(500_000) }],
  ['deleted files', { 5: 'line\n' }],
  ['truncation', { 0: 'line\n' }],
])('reports a gap after %s', async (_, files) => {
  const cursor = new LogCursor(100);
  await cursor.advance(logOf({ 0: 'line\nline\n' }));
  const { text, hasGap } = await cursor.advance(logOf(files));
  expect([text.slice(0, 5), hasGap]).toEqual(['line\n', true]);
  expect(text.length).toBeLessThan(600_000);
  expect(await cursor.advance(logOf(files))).toEqual({ text: '', hasGap: false });
});
