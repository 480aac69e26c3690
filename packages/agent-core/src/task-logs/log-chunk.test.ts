import { expect, test } from '@jest/globals';
import type { FileFrame } from '@steppe/client';
import { CHUNK_BYTES, readChunk, splitLines } from './log-chunk.js';

const frame = (number: number, offset: number, data: string | Buffer): FileFrame => ({
  file: `alloc/logs/a.b.stdout.${number}`,
  offset,
  data: Buffer.from(data),
  fileEvent: '',
});

async function* framesOf(frames: readonly FileFrame[]): AsyncGenerator<FileFrame> {
  yield* frames;
}

async function split(frames: readonly FileFrame[], options: Partial<Parameters<typeof splitLines>[1]> = {}) {
  const chunk = await readChunk(framesOf(frames));
  const { lines, length } = splitLines(chunk, { maxLines: 100, breaks: [], rest: 'leave', ...options });
  return { lines, length, next: chunk.next, texts: lines.map(({ text }) => text) };
}

test('lines continue across files, even within a character', async () => {
  const bytes = Buffer.from('one\r\n\nzwölf\nrest');
  const { lines, length } = await split([frame(3, 10, bytes.subarray(0, 9)), frame(4, 0, bytes.subarray(9))], {
    rest: 'whole',
  });
  expect(lines).toEqual([
    { text: 'one', isPartial: false, position: { number: 3, size: 10 } },
    { text: '', isPartial: false, position: { number: 3, size: 15 } },
    { text: 'zwölf', isPartial: false, position: { number: 3, size: 16 } },
    { text: 'rest', isPartial: false, position: { number: 4, size: 4 } },
  ]);
  expect(length).toBe(bytes.length);
});

test('an unfinished line, and lines beyond the limit, are left for the next read', async () => {
  expect(await split([frame(0, 0, 'a\nb\nc')])).toMatchObject({ texts: ['a', 'b'], length: 4 });
  expect(await split([frame(0, 0, 'a\nb\nc')], { maxLines: 1, rest: 'whole' })).toMatchObject({ length: 2 });
});

test('a flush leaves an unfinished character for the next read', async () => {
  const flush = (bytes: Buffer) => split([frame(0, 0, bytes)], { rest: 'flush' });
  const bytes = Buffer.from('5 €');
  expect(await flush(bytes)).toMatchObject({ texts: ['5 €'], length: 5 });
  expect(await flush(bytes.subarray(0, 4))).toMatchObject({ texts: ['5 '], length: 2 });
  expect(await flush(bytes.subarray(2, 4))).toMatchObject({ texts: [], length: 0 });
});

test('a break ends a line, but adds none after a line feed', async () => {
  const breaks = [2, 12, 14].map((size) => ({ number: 0, size }));
  expect((await split([frame(0, 10, 'abc\nd\n')], { breaks })).texts).toEqual(['ab', 'c', 'd']);
});

test('a long line is split between characters', async () => {
  const text = `x${'😀'.repeat(40_000)}`;
  const { lines, texts } = await split([frame(0, 0, `${text}\n`)]);
  expect(lines.map(({ isPartial }) => isPartial)).toEqual([true, true, false]);
  expect(texts.join('')).toBe(text);
  expect(Math.max(...texts.map((each) => Buffer.byteLength(each)))).toBe(65_536);
});

test('invalid UTF-8 is replaced, and cannot keep a line from being split', async () => {
  const { texts } = await split([frame(0, 0, Buffer.concat([Buffer.alloc(65_537, 0x80), Buffer.from('\0\n')]))]);
  expect(texts).toEqual(['\ufffd'.repeat(65_536), '\ufffd\0']);
});

test('a chunk ends when it is full, and before a missing or truncated file', async () => {
  const truncated: FileFrame = { ...frame(0, 0, ''), fileEvent: 'file truncated' };
  const full = frame(0, 0, Buffer.alloc(CHUNK_BYTES, '\n'));
  expect((await readChunk(framesOf([full, frame(1, 0, 'a')]))).next).toBe('more');
  expect(await split([frame(0, 0, 'a\n'), frame(2, 0, 'b\n')])).toMatchObject({ texts: ['a'], next: 'gap' });
  expect(await split([frame(0, 5, 'a\n'), truncated, frame(0, 0, 'b\n')])).toMatchObject({ texts: ['a'], next: 'gap' });
  expect(await split([truncated, frame(0, 0, 'b\n')])).toMatchObject({ texts: ['b'], next: 'nothing' });
});
