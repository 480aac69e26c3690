import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { encodeFrame } from '@steppe/log-stream/internal';
import fc from 'fast-check';
import type { CliIo } from '../shared/cli-io.js';
import { copyFrames } from './frame-copy.js';
import { startPosition, Tail } from './tail.js';

interface Range {
  readonly origin: string;
  readonly offset: number;
  readonly follow: string;
}

/** Prints the last lines of a file through a fake agent. The file then grows by `later`. */
async function tail(file: string, n: number, { frameBytes = 65_536, later = '', follow = 'false' } = {}) {
  const [content, printed] = [Buffer.from(file), [] as Uint8Array[]];
  let readBytes = 0;
  async function* frames({ origin, offset, follow: follows }: Range) {
    for (
      let at = origin === 'end' ? Math.max(0, content.length - offset) : offset;
      at < content.length;
      at += frameBytes
    ) {
      const data = content.subarray(at, at + frameBytes);
      readBytes += data.length;
      yield encodeFrame({ data, fileEvent: '', offset: 0 });
    }
    if (later !== '' && follows === follow) yield encodeFrame({ data: Buffer.from(later), fileEvent: '', offset: 0 });
    if (follows === 'true') yield encodeFrame({ data: Buffer.alloc(0), fileEvent: 'file deleted', offset: 0 });
  }
  const client = { download: async (_: string, range: Range) => ({ body: frames(range) }) };
  const io = {
    writeOut: (bytes: Uint8Array) => printed.push(bytes),
    writeError: () => undefined,
    written: async () => undefined,
  };
  const start = startPosition({ n });
  const copy = { path: '', query: { follow }, start, signal: new AbortController().signal };
  await copyFrames(client as unknown as ApiClient, copy, io as unknown as CliIo);
  return { text: Buffer.concat(printed).toString(), readBytes };
}

test('prints the last lines, however long they are', async () => {
  const line = fc.oneof(fc.nat(3), fc.nat(3_000)).map((length) => 'x'.repeat(length));
  const sizes = fc.tuple(fc.nat(12), fc.integer({ min: 50, max: 5_000 }));
  await fc.assert(
    fc.asyncProperty(fc.array(line), sizes, async (lines, [n, frameBytes]) => {
      const file = lines.join('\n');
      const all = file.match(/.*\n|.+/g) ?? [];
      expect((await tail(file, n, { frameBytes })).text).toBe(all.slice(Math.max(0, all.length - n)).join(''));
    }),
  );
});

test.each([20, 100, 2_000])('reads little more than it prints, with lines of %i bytes', async (length) => {
  const { text, readBytes } = await tail(`${'x'.repeat(length - 1)}\n`.repeat(15_000), 10_000);
  expect(text).toHaveLength(10_000 * length);
  expect(readBytes).toBeLessThan(1.15 * text.length + 65_536);
});

test.each([
  ['true', 'old\na\nb\nc\n'],
  ['false', 'old\n'],
])('with follow=%s, the tail of a busy task is %j', async (follow, expected) => {
  expect((await tail('old\n'.repeat(1_000), 1, { later: 'a\nb\nc\n', follow })).text).toBe(expected);
});

test.each([
  ['', 0],
  ['', 1],
  ['x', 0],
  ['old\n', 0],
])('following %j with -n %i prints all that is written later', async (file, n) => {
  const later = 'line\n'.repeat(100);
  expect((await tail(file, n, { later, follow: 'true' })).text).toBe(later);
});

test('says when the lines exceed the limit', () => {
  const largest = new Tail(64 * 2 ** 20, 2);
  largest.push({ data: Buffer.alloc(64 * 2 ** 20) });
  expect(largest.lastLines()).toMatchObject({ isCut: true, earlier: undefined });
});

test.each([
  [[4, 5], 'false', { printed: 'ab', errors: 0, fails: false }],
  [[4, 6], 'false', { printed: 'a\nb', errors: 1, fails: true }],
  [[4, 6], 'true', { printed: 'a\nb', errors: 2, fails: false }],
])('tells whether the log files %j, with follow=%s, leave a gap', async (numbers, follow, expected) => {
  const result = { printed: '', errors: 0, fails: false };
  const frames = numbers.map((number, at) =>
    Buffer.from(JSON.stringify({ Data: btoa(at === 0 ? 'a' : 'b'), File: `logs/main.stdout.${number}` })),
  );
  const client = {
    download: async () => ({ body: [...frames, Buffer.from(follow === 'true' ? '{"FileEvent":"file deleted"}' : '')] }),
  };
  const io = {
    writeOut: (bytes: Uint8Array) => (result.printed += Buffer.from(bytes).toString()),
    writeError: () => (result.errors += 1),
    written: async () => undefined,
  };
  const copy = { path: '', query: { follow }, start: startPosition({}), signal: new AbortController().signal };
  await copyFrames(client as unknown as ApiClient, copy, io as unknown as CliIo).catch(() => (result.fails = true));
  expect(result).toEqual(expected);
});
