import { expect, test } from '@jest/globals';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { compressWithLabel, readLabel, type Chunks } from './archive-label.js';

test('a labelled archive is still gzip, however it is split', async () => {
  const bytes = await buffer(compressWithLabel(Readable.from(['files']), 'default/shop/data'));
  const { label, chunks } = await readLabel(Readable.from([...bytes].map((byte) => Buffer.of(byte))));
  expect([label, gunzipSync(await buffer(chunks)).toString()]).toEqual(['default/shop/data', 'files']);
  expect((await readLabel(Readable.from([gzipSync('files')]))).label).toBeUndefined();
  await expect(readLabel(Readable.from([]))).rejects.toThrow('not a gzipped');
});

async function* broken(): Chunks {
  yield Buffer.from('files');
  throw new Error('lost');
}

test('a failed transfer does not end the archive', async () => {
  await expect(buffer(compressWithLabel(broken(), ''))).rejects.toThrow('lost');
});
