import { expect, test } from '@jest/globals';
import { gunzipSync, inflateRawSync } from 'node:zlib';
import { SharedCompressor } from './shared-compressor.js';

const CHUNKS = ['{}\n', 'gr\u00fcn '.repeat(50_000), '', 'last\n'].map((text) => Buffer.from(text));

test.each([
  ['gzip', gunzipSync],
  ['deflate', inflateRawSync],
] as const)('any sequence of shared chunks is valid %s', async (encoding, decompress) => {
  for (const chunks of [[], CHUNKS, CHUNKS.toReversed(), [...CHUNKS, ...CHUNKS]]) {
    const compressor = new SharedCompressor(encoding);
    for (const chunk of chunks) compressor.write(chunk);
    const compressed = Buffer.concat((await compressor.end().toArray()) as Buffer[]);
    expect(decompress(compressed).equals(Buffer.concat(chunks))).toBe(true);
  }
});

test('a chunk is compressed once for all streams', () => {
  const [first, second] = [1, 2].map((): unknown => {
    const compressor = new SharedCompressor('deflate');
    compressor.write(CHUNKS[1]);
    return compressor.read();
  });
  expect(first).not.toBeNull();
  expect(first).toBe(second);
});
