import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { withSpool } from './spool.js';

test('a spool can be read repeatedly, and has no name on the disk', async () => {
  const directory = createTempDirectory();
  const chunks = [randomBytes(100_001), randomBytes(50_000)];
  const all = Buffer.concat(chunks);
  const seen = await withSpool(join(directory, 'spool'), Readable.from(chunks), async ({ open, ...rest }) => ({
    ...rest,
    files: readdirSync(directory),
    isSame: [all.equals(await buffer(open())), all.equals(await buffer(open()))],
  }));
  const digest = createHash('sha256').update(all).digest('hex');
  expect(seen).toEqual({ size: all.length, digest, files: [], isSame: [true, true] });
});
