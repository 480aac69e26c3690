import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { chmodSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { unpackTar } from 'modern-tar';
import type { Upload } from '#workstation';
import { packSource } from './pack-source.js';

const create = (files: Record<string, string>): string => writeFiles(createTempDirectory(), files);

async function pack(directory: string, source = '.', isFileMode = false) {
  let notes = '';
  const io = { writeError: (text: unknown) => void (notes += String(text)) };
  const upload = await packSource({ source, isFileMode }, directory, io);
  return { upload, notes };
}

async function readHeaders(upload: Upload) {
  const entries = await unpackTar(gunzipSync(await buffer(Readable.from(upload.read()))));
  return entries.map(({ header }) => header);
}

const readFileNames = async (upload: Upload) =>
  (await readHeaders(upload)).filter(({ type }) => type === 'file').map(({ name }) => name);

test('the digest depends on the executable bit, but not on the place, order, times or umask', async () => {
  const large = 'x'.repeat(1_500_000);
  const { upload } = await pack(create({ a: '1', 'b/c': large }));
  const other = create({ 'b/c': large, a: '1' });
  utimesSync(join(other, 'a'), 5, 5);
  chmodSync(join(other, 'a'), 0o600);
  chmodSync(join(other, 'b'), 0o700);
  expect((await pack(other)).upload).toMatchObject({ name: upload.name, digest: upload.digest });
  chmodSync(join(other, 'a'), 0o700);
  expect((await pack(other)).upload.digest).not.toBe(upload.digest);
});

test('private files are left out and named; long names and inner symlinks stay', async () => {
  const long = 'ü'.repeat(120);
  const files = { '.git/HEAD': '', '.npmrc': '', 'a/.env.local': '', 'prod.env': '', [long]: '', 'a/up': '-> x/../..' };
  const { upload, notes } = await pack(create(files));
  expect(await readHeaders(upload)).toMatchObject([{ name: 'a/' }, { name: 'a/up', linkname: '..' }, { name: long }]);
  expect(notes).toContain('1 file, 0 B; leaving out .git, .npmrc, a/.env.local, prod.env\n');
});

test('a file that vanishes fails the stream', async () => {
  const directory = create({ a: '1' });
  const { upload } = await pack(directory);
  rmSync(join(directory, 'a'));
  await expect(readHeaders(upload)).rejects.toThrow('ENOENT');
});

test.each([
  ['./missing', 'no such file or directory'],
  ['./${attr.cpu.arch}', 'cannot use the variables of a node'],
  ['./empty/.env', 'add the line !.env to .steppeignore'],
  ['./.aws/credentials', 'add the line !credentials to .steppeignore'],
  ['./disguised', 'never uploaded'],
  ['./empty', 'has no files'],
  ['./linked', 'outside of the upload'],
  ['.', 'has mode = "file"'],
])('the source %s is refused', async (source, problem) => {
  const files = {
    'empty/.env': '',
    '.aws/credentials': '',
    '.git/config': '',
    disguised: '-> .git/config',
    'linked/up': '-> ..',
  };
  await expect(pack(create(files), source, source === '.')).rejects.toThrow(problem);
});

test('keys, exported tokens and databases are left out and named', async () => {
  const files = {
    id_rsa: '-----BEGIN OPENSSH PRIVATE KEY-----',
    'ann.json': `{"token": "${'0'.repeat(36)}"}`,
    'shop.db': 'SQLite format 3\0',
    'ca.pem': '-----BEGIN CERTIFICATE-----',
    'tls.key': '-----BEGIN PRIVATE KEY-----'.padEnd(16_384),
    'parser.js': '-----BEGIN PRIVATE KEY-----',
    ...Object.fromEntries(['.kube/config', '.pgpass', '.ssh/id_a'].map((name) => [name, ''])),
  };
  const { upload, notes } = await pack(create(files));
  expect(await readFileNames(upload)).toEqual(['ca.pem', 'parser.js']);
  expect(notes).toContain(
    '.kube/config, .pgpass, .ssh/id_a, ann.json, id_rsa, tls.key. To ship a file, add the line !PATH',
  );
  expect(notes).toContain('the database of this machine: shop.db.');
});

test('an ignore file in the source or beside the job asks for a file, and installed packages stay', async () => {
  const directory = create({
    '.steppeignore': '!app/.pgpass\napp',
    'app/.steppeignore': '!.netrc\ntests/',
    'shop.db': 'SQLite format 3\0',
    ...Object.fromEntries(
      ['.pgpass', '.netrc', '.pypirc', 'tests/a', 'node_modules/a/b'].map((name) => [`app/${name}`, '']),
    ),
    '.steppe-release/app/.pypirc': '',
  });
  const { upload, notes } = await pack(directory, './app');
  expect(await readFileNames(upload)).toEqual(['.netrc', '.pgpass', '.steppeignore', 'node_modules/a/b']);
  expect(notes).toContain('leaving out tests');
  expect(await readFileNames((await pack(directory, './.steppe-release/app')).upload)).toEqual(['.pypirc']);
  for (const source of ['./app/.netrc', './shop.db']) expect((await pack(directory, source)).notes).toMatch(/^Reading/);
});
