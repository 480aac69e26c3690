import { describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { exampleZip } from '../testing/example-archives.js';
import { EXAMPLE_LIMITS } from '../testing/example-request.js';
import { paxEntry, rawTar, type RawEntry } from '../testing/raw-tar.js';
import { treeListing } from '../testing/tree-listing.js';
import type { ArchiveKind } from './archive-kind.js';
import { unpackArchive } from './unpack.js';

const directory = createTempDirectory();

/** @returns the directory with the files */
async function unpack(archive: Buffer, kind: ArchiveKind = { container: 'tar' }, limits = EXAMPLE_LIMITS) {
  const files = join(createTempDirectory(directory), 'files');
  mkdirSync(files);
  writeFileSync(`${files}.packed`, archive);
  await unpackArchive(`${files}.packed`, kind, files, limits);
  expect(readdirSync(dirname(files)).toSorted()).toEqual(['files', 'files.packed']);
  return files;
}

const file = (name: string, body = name): RawEntry => ({ name, body });
const dir = (name: string): RawEntry => ({ name, flag: '5' });
const symlink = (name: string, target: string): RawEntry => ({ name, flag: '2', target });
const hardLink = (name: string, target: string): RawEntry => ({ name, flag: '1', target });
const sparse = (size: number, map: string, body: string): readonly RawEntry[] => [
  paxEntry([
    ['GNU.sparse.size', size],
    ['GNU.sparse.map', map],
  ]),
  file('disk', body),
];
const SPARSE_1_0 = paxEntry([
  ['GNU.sparse.major', 1],
  ['GNU.sparse.minor', 0],
  ['GNU.sparse.realsize', 9],
]);

describe('a tar archive', () => {
  test.each<[string, readonly RawEntry[], Readonly<Record<string, string>>]>([
    ['a file twice', [file('a', 'old'), file('./a', 'new')], { a: 'new' }],
    ['a file after a symlink', [file('b'), symlink('a', 'b'), file('a')], { a: 'a', b: 'b' }],
    ['a file after a hard link', [file('b'), hardLink('a', 'b'), file('a')], { a: 'a', b: 'b' }],
    ['a file after a directory', [file('a/b/\xff'), file('a')], { a: 'a' }],
    ['a directory after a file', [file('a'), dir('a'), file('a/b')], { a: '/', 'a/b': 'a/b' }],
    [
      'a directory after a symlink',
      [dir('b'), symlink('a', 'b'), dir('a'), file('a/c')],
      { a: '/', 'a/c': 'a/c', b: '/' },
    ],
    [
      'a symlink after a directory',
      [dir('b'), file('a/old'), symlink('a', 'b'), file('a/c', 'c')],
      { a: '-> b', b: '/', 'b/c': 'c' },
    ],
    ['a hard link to itself', [file('a'), hardLink('a', './a')], { a: 'a' }],
    ['a hard link to a symlink', [symlink('a', 'x'), hardLink('b', 'a')], { a: '-> x', b: '-> x' }],
    ['bytes in names', [file('a\\b', ''), symlink('\xe9', 'a\\\xff')], { 'a\\b': '', '\xe9': '-> a\\\xff' }],
    ['an absolute name', [file('/a')], { a: '/a' }],
    ['a size in base 256', [{ ...file('a'), fields: { 124: `\x80${'\0'.repeat(10)}\x01` } }], { a: 'a' }],
    ['a size in a pax header', [paxEntry([['size', 1]]), { ...file('a'), fields: { 124: '0' } }], { a: 'a' }],
    [
      'global records, which local ones override or cancel',
      [
        paxEntry([['path', 'g']], 'g'),
        file('a'),
        paxEntry([['path', 'x']]),
        file('b'),
        paxEntry([['path', '']]),
        file('c'),
      ],
      { g: 'a', x: 'b', c: 'c' },
    ],
    [
      'a label and a contiguous file',
      [
        { name: 'label', flag: 'V' },
        { ...file('a'), flag: '7' },
      ],
      { a: 'a' },
    ],
    ['holes of any length', sparse(6, '1,1,3,2', 'abc'), { disk: '\0a\0bc\0' }],
  ])('with %s is unpacked', async (_, entries, expected) => {
    expect(treeListing(await unpack(rawTar(...entries)))).toEqual(expected);
  });

  test.each<[string, readonly RawEntry[], string]>([
    ['an unknown type', [{ ...file('a'), flag: 'Z' }], 'entry has the unsupported type "Z": a'],
    ['the rest of a file', [{ ...file('a'), flag: 'M' }], 'multi-volume'],
    ['a file below a file', [file('a'), file('a/b')], 'below a, which is not a directory'],
    ['a loop of symlinks', [symlink('a', 'a'), file('a/b')], 'below a, which is not a directory'],
    ['symlinks that lead out together', [symlink('a', '.'), symlink('b', 'a/..'), file('b/x')], 'points outside'],
    [
      'a hard link through them',
      [symlink('a', '.'), symlink('b', 'a/..'), hardLink('c', 'b/files.packed')],
      'points outside',
    ],
    ['a hard link to nothing', [hardLink('a', 'b')], 'hard link a names no earlier file of the archive: b'],
    ['a symlink in place of the destination', [symlink('./', 'a')], 'a symlink in the archive has no name'],
    ['a long name that leads out', [{ name: 'L', flag: 'L', body: '../a\0' }, file('a')], "entry contains '..'"],
    ['a NUL in a name', [paxEntry([['path', 'a\0b']]), file('a')], 'invalid name'],
    ['a name too long for Linux', [paxEntry([['path', 'a'.repeat(300)]]), file('a')], ': ENAMETOOLONG: name too long'],
    ['a broken pax record', [{ name: 'x', flag: 'x', body: '99 path=a\n' }, file('a')], 'invalid record'],
    ['a huge pax header', [{ name: 'x', flag: 'x', fields: { 124: '7777777777' } }], 'extended header is larger'],
    ['a negative size', [{ name: 'a', fields: { 124: '\xff'.repeat(12) } }], 'a size is out of range'],
    ['holes above the limit', sparse(1e15, '0,1', 'a'), 'larger than decompression_size_limit'],
    ['holes that add up', [...sparse(6e4, '0,1', 'a'), ...sparse(6e4, '0,1', 'a')], 'decompression_size_limit'],
    ['endless headers', Array<RawEntry>(200).fill(dir('a')), 'decompression_size_limit'],
    ['regions that overlap', sparse(9, '0,2,1,1', 'abc'), 'out of order'],
    ['a region after the end', sparse(9, '9,1', 'a'), 'does not match the size'],
    ['regions without data', sparse(9, '0,5', 'a'), 'does not match the size'],
    ['too many regions', [SPARSE_1_0, file('a', '999999999\n'.padEnd(512, '\0'))], 'more than 1000000 regions'],
    ['many empty regions', sparse(9, Array(200).fill(0).join(), ''), 'more regions than blocks'],
    ['a long global record', [paxEntry([['size', '0'.repeat(5_000)]], 'g')], 'a global pax record is too long'],
    ['half a map', [SPARSE_1_0, file('a', '2\n0\n'.padEnd(512, '\0'))], 'a sparse map is incomplete'],
  ])('with %s is refused', async (_, entries, problem) => {
    await expect(unpack(rawTar(...entries))).rejects.toThrow(problem);
  });

  test('does not fill its holes', async () => {
    const limits = { ...EXAMPLE_LIMITS, unpackedBytes: 0 };
    const { size, blocks } = lstatSync(
      join(await unpack(rawTar(...sparse(2 ** 33, '0,1', 'a')), undefined, limits), 'disk'),
    );
    expect(size).toBe(2 ** 33);
    expect(blocks).toBeLessThan(1_000);
  });

  test('gives the mode of a replaced directory to nothing else', async () => {
    const entries = [
      dir('b'),
      dir('b/c'),
      { ...dir('a/c'), mode: 0o777 },
      symlink('a', 'b'),
      { ...file('d'), mode: 0o6711 },
    ];
    const files = await unpack(rawTar(...entries));
    expect(['b/c', 'd'].map((name) => lstatSync(join(files, name)).mode & 0o7777)).toEqual([0o755, 0o711]);
  });

  const archive = rawTar(file('a', 'a'.repeat(600)), file('b'));
  const GZIP: ArchiveKind = { container: 'tar', compression: 'gz' };

  test.each([0, 100, 512, 1_112, 1_536, 2_560, 3_072])('that ends after %i bytes is refused', async (length) => {
    await expect(unpack(archive.subarray(0, length))).rejects.toThrow('the tar archive is truncated');
  });

  test('may be followed by a signature, but not by another archive', async () => {
    const signed = await unpack(Buffer.concat([archive, Buffer.alloc(700, 'signature')]));
    expect(readdirSync(signed).toSorted()).toEqual(['a', 'b']);
    await expect(unpack(Buffer.concat([gzipSync(archive), gzipSync(archive)]), GZIP)).rejects.toThrow(
      'another tar archive',
    );
  });

  test('is refused if its compression is corrupt after the last entry', async () => {
    await expect(unpack(gzipSync(archive).subarray(0, -2), GZIP)).rejects.toThrow('gzip: unexpected end of file');
    await expect(unpack(Buffer.alloc(2_000, '<html>'))).rejects.toThrow('not a tar archive');
  });
});

describe('a zip archive', () => {
  const ZIP: ArchiveKind = { container: 'zip' };
  /** Replaces bytes in the headers or the data. */
  const patched = (archive: Buffer, old: string, bytes: string): Buffer =>
    Buffer.from(archive.toString('latin1').replaceAll(old, bytes), 'latin1');
  const fromWindows = (archive: Buffer): Buffer => patched(archive, 'PK\x01\x02\x14\x03', 'PK\x01\x02\x14\0');

  test('from Unix keeps the bytes of its names, and its last entry wins', async () => {
    const archive = exampleZip({ 'a\\b': '1', '\xe9': '2', 'x@': '3', c: 'old', './c': 'new' });
    const files = await unpack(patched(archive, 'x@', 'x\xff'), ZIP);
    expect(treeListing(files)).toEqual({ 'a\\b': '1', '\xc3\xa9': '2', 'x\xff': '3', c: 'new' });
  });

  test('from Windows has backslashes between directories, and code page 437', async () => {
    const archive = fromWindows(patched(exampleZip({ 'a\\b': '1', 'x@': '2' }), 'x@', 'x\x82'));
    expect(treeListing(await unpack(archive, ZIP))).toEqual({ a: '/', 'a/b': '1', 'x\xc3\xa9': '2' });
  });

  test.each([
    [
      'changed data',
      patched(exampleZip({ a: 'right' }), 'right', 'wrong'),
      'cannot read a in the zip archive: its checksum',
    ],
    ['no end', exampleZip({ a: 'a' }).subarray(0, -30), 'truncated'],
    ['a name that leads out', fromWindows(exampleZip({ '..\\a': 'a' })), "entry contains '..'"],
    ['an absolute name', exampleZip({ '/a': 'a' }), 'absolute path: /a'],
    ['too much', exampleZip({ a: 'a'.repeat(200_000) }), 'decompression_size_limit'],
  ])('with %s is refused', async (_, archive, problem) => {
    await expect(unpack(archive, ZIP)).rejects.toThrow(problem);
  });
});
