import type { BytePath } from '@steppe/runtime/internal';
import { expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless } from '@steppe/testing';
import fc from 'fast-check';
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  closeSync,
  ftruncateSync,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { bytePath, bytesOf, readStats, walk } from '../files/byte-path.js';
import { EXAMPLE_LIMITS } from '../testing/example-request.js';
import { treeListing } from '../testing/tree-listing.js';
import type { Compression } from './archive-kind.js';
import { unpackArchive } from './unpack.js';

const RUNS = Number(process.env['STEPPE_TEST_ARCHIVES'] ?? 60);
const TIMEOUT_MS = 3_000 * RUNS;
const LIMITS = { ...EXAMPLE_LIMITS, unpackedFiles: 0, unpackedBytes: 0 };
const PAGE = 4_096;

const scratch = createTempDirectory();

/** Few, so that an appended archive often repeats one. */
const NAMES = [
  'a',
  'b',
  'c d',
  'x\\x2dy',
  '\xc3\xa9',
  'e\xcc\x81',
  '\xff\xe9',
  'l\nf=',
  'n'.repeat(99),
  'm'.repeat(160),
];
const names = fc.array(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 3 }).map((each) => each.join('/'));
const items = fc.record({
  path: names,
  type: fc.constantFrom('file', 'sparse', 'sparse', 'directory', 'symlink', 'hard link'),
  target: names,
  size: fc.oneof(fc.constantFrom(0, 511, 512, 513), fc.nat(20_000)),
  /** The pages with data; more than 25 regions need two further blocks for the map in the GNU format. */
  pages: fc.uniqueArray(fc.nat(150), { maxLength: 60, size: 'max' }),
  mode: fc.constantFrom(0o700, 0o755, 0o777, 0o751),
  mtime: fc.constantFrom(0, 1_700_000_000, 1_700_000_000.5, -86_400, 2 ** 33 + 1),
});
type Item = typeof items extends fc.Arbitrary<infer T> ? T : never;
const trees = fc.array(items, { maxLength: 8 });

/** Skips an item whose place is taken. */
function createTree(directory: string, tree: readonly Item[], seed: string): void {
  const root = bytePath(directory);
  mkdirSync(directory);
  let lastFile = `${root}/first`;
  writeFileSync(bytesOf(lastFile), seed);
  const times = new Map<BytePath, string>();
  for (const item of tree) {
    const parents = item.path.split('/').map((_, count, all) => [root, ...all.slice(0, count)].join('/'));
    const path = `${root}/${item.path}`;
    if (parents.some((each) => readStats(each)?.isDirectory() === false) || readStats(path) !== undefined) continue;
    for (const parent of parents) if (readStats(parent) === undefined) mkdirSync(bytesOf(parent));
    if (item.type === 'directory') mkdirSync(bytesOf(path));
    else if (item.type === 'symlink') symlinkSync(bytesOf(item.target), bytesOf(path));
    else if (item.type === 'hard link') linkSync(bytesOf(lastFile), bytesOf(path));
    else createFile((lastFile = path), item, seed);
    if (item.type !== 'symlink') chmodSync(bytesOf(path), item.mode);
    times.set(path, `${item.mtime}`);
  }
  // No time comes from the clock, so that a seed always gives the same archive.
  walk(root, (path) => lutimesSync(bytesOf(path), 1, times.get(path) ?? 1));
}

function createFile(path: BytePath, { type, size, pages }: Item, seed: string): void {
  const file = openSync(bytesOf(path), 'wx');
  if (type === 'file') writeSync(file, Buffer.alloc(size, seed));
  else {
    for (const page of pages) writeSync(file, Buffer.alloc(PAGE, `${seed}${page}`), 0, PAGE, page * PAGE);
    ftruncateSync(file, Math.max(0, ...pages) * PAGE + size);
  }
  closeSync(file);
}

/** @param hasDirectoryTimes - `false` where tar sets the time of a directory before it has filled it */
function described(directory: string, hasDirectoryTimes: boolean): Readonly<Record<BytePath, string>> {
  const root = bytePath(directory);
  const found: Record<BytePath, string> = {};
  walk(root, (path) => {
    const stats = readStats(path)!;
    const time = Math.floor(stats.mtimeMs);
    let details = hasDirectoryTimes ? `${time}` : '';
    if (stats.isSymbolicLink()) details = `${time} ${readlinkSync(bytesOf(path), 'latin1')}`;
    if (stats.isFile())
      details = `${time} ${stats.nlink} ${createHash('md5')
        .update(readFileSync(bytesOf(path)))
        .digest('hex')}`;
    found[path.slice(root.length + 1)] = `${stats.mode.toString(8)} ${details}`;
  });
  return found;
}

const FORMATS = [
  '--format=v7',
  '--format=ustar',
  '--format=oldgnu --sparse',
  '--format=gnu',
  '--format=gnu --sparse',
  '--format=gnu --sparse --label=backup',
  '--format=gnu --sparse --incremental',
  '--format=pax --pax-option=comment=global,mtime=77',
  '--format=pax --label=backup --xattrs',
  '--format=pax --sparse --sparse-version=0.0',
  '--format=pax --sparse --sparse-version=0.1',
  '--format=pax --sparse --sparse-version=1.0',
];
const PROGRAMS: Readonly<Record<Compression, string>> = { gz: 'gzip', bz2: 'bzip2', xz: 'xz', zst: 'zstd' };
const COMPRESSIONS = (Object.keys(PROGRAMS) as Compression[]).filter(
  (each) => programOnPath(PROGRAMS[each]) !== undefined,
);
const isGnuTar = spawnSync('tar', ['--version'], { encoding: 'utf8' }).stdout?.includes('GNU tar') ?? false;

const archives = fc.record({
  format: fc.constantFrom(...FORMATS),
  blocking: fc.constantFrom(1, 20),
  tree: trees,
  appended: fc.option(trees, { nil: undefined, freq: 2 }),
  compression: fc.option(fc.constantFrom(...COMPRESSIONS), { nil: undefined, freq: 2 }),
  /** Where the second compressed stream starts. */
  split: fc.nat(30_000),
});

skipUnless(test, isGnuTar, 'GNU tar is not installed')(
  'what GNU tar has packed is unpacked as GNU tar does it',
  async () => {
    const property = fc.asyncProperty(archives, async ({ format, blocking, tree, appended, compression, split }) => {
      const cwd = createTempDirectory(scratch);
      const tar = (options: string): boolean => spawnSync('tar', options.split(' '), { cwd }).status === 0;
      createTree(join(cwd, 'one'), tree, 'one');
      // The old formats cannot store every name and time, and tar then packs the rest.
      tar(`-c ${format} -b ${blocking} --sort=name -f archive -C one .`);
      if (appended !== undefined) {
        createTree(join(cwd, 'two'), appended, 'two');
        tar(`-r ${format.replace(/ --(?:label=\w+|incremental)/, '')} -b ${blocking} --sort=name -f archive -C two .`);
      }
      const [theirs, ours] = [join(cwd, 'theirs'), join(cwd, 'ours')];
      for (const each of [theirs, ours]) mkdirSync(each);
      // tar does not replace a directory that has entries.
      fc.pre(tar('-x -p --no-same-owner -f archive -C theirs'));
      if (compression !== undefined) {
        const plain = readFileSync(join(cwd, 'archive'));
        const parts = [plain.subarray(0, split), plain.subarray(split)];
        const streams = parts.map((input) => execFileSync(PROGRAMS[compression], ['-c', '-1'], { input }));
        writeFileSync(join(cwd, 'archive'), Buffer.concat(streams));
      }

      await unpackArchive(
        join(cwd, 'archive'),
        { container: 'tar', ...(compression && { compression }) },
        ours,
        LIMITS,
      );

      const hasTimes = appended === undefined && !/v7|ustar/.test(format);
      expect(described(ours, hasTimes)).toEqual(described(theirs, hasTimes));
    });
    await fc.assert(property, { numRuns: RUNS, endOnFailure: true });
  },
  TIMEOUT_MS,
);

skipUnless(test, programOnPath('zip') !== undefined, 'zip is not installed')(
  'what zip has packed is unpacked to the same names, contents and symlinks',
  async () => {
    const options = fc.subarray(['-0', '-fz', '-X']);
    const property = fc.asyncProperty(trees, options, fc.constantFrom('C', 'C.UTF-8'), async (tree, flags, locale) => {
      const directory = createTempDirectory(scratch);
      const [cwd, ours] = [join(directory, 'tree'), join(directory, 'ours')];
      createTree(cwd, tree, 'one');
      execFileSync('zip', ['-qry', ...flags, '../archive.zip', '.'], { cwd, env: { ...process.env, LC_ALL: locale } });
      mkdirSync(ours);
      await unpackArchive(join(directory, 'archive.zip'), { container: 'zip' }, ours, LIMITS);
      expect(treeListing(ours)).toEqual(treeListing(cwd));
    });
    await fc.assert(property, { numRuns: Math.ceil(RUNS / 4), endOnFailure: true });
  },
  TIMEOUT_MS,
);
