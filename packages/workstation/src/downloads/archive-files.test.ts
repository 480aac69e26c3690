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

test('nothing leads out of the directory, and only files and symlinks are read', async () => {
  const headers = [
    { name: 'top/../escaped' },
    { name: 'top/out', type: 'symlink', linkname: '../etc' },
    { name: 'top/hard', type: 'link', linkname: 'run' },
    { name: 'top/bin/in', type: 'symlink', linkname: '../run' },
    { name: 'top/run', mode: 0o755 },
    { name: 'top/text', mode: 0o644 },
  ] as const;
  const archive = gzipSync(await packTar(headers.map((header) => ({ header: { ...header, size: 0 } }))));
  expect(await readArchive(archive, '/to')).toMatchObject([
    { path: '/to/bin/in', target: '/to/run' },
    { path: '/to/run', isExecutable: true },
    { path: '/to/text', isExecutable: false },
  ]);
});
