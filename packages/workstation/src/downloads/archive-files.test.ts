import { expect, test } from '@jest/globals';
import { packTar } from 'modern-tar';
import { gzipSync } from 'node:zlib';
import { readArchive } from './archive-files.js';

test('a large file is whole after files that are skipped', async () => {
  const files = Object.entries({ a: 1, b: 1, large: 3e6, c: 1 }).map(([name, size]) => ({
    header: { name: `top/${name}`, size },
    body: new Uint8Array(size),
  }));
  const entries = await readArchive(gzipSync(await packTar(files)), '/to', (name) => name === 'large');
  expect(entries.map((each) => [each.path, each.type === 'file' && each.content?.length])).toEqual([
    ['/to/large', 3e6],
  ]);
});
