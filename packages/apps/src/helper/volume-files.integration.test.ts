import { expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless, writeFiles } from '@steppe/testing';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

const MODULE = new URL('../../dist/helper/volume-files.js', import.meta.url).href;
const SCRIPT = `import('${MODULE}').then((m) => process.exit(m.transferVolume('restore', '.', process.argv)))`;
const ARCHIVE = execFileSync('tar', ['-czf-', '-C', writeFiles(createTempDirectory(), { new: '' }), '.']);
const EMPTY = gzipSync(Buffer.alloc(1_024));

skipUnless(test, process.platform === 'linux', 'needs GNU tar').each([
  ['add -replace', [], ARCHIVE, ['old']],
  ['The volume is unchanged', ['replace'], ARCHIVE.subarray(0, -4), ['old']],
  ['The volume is unchanged', ['replace'], EMPTY, ['old']],
  ['', ['replace'], ARCHIVE, ['new']],
])('a restore says %j with the options %j', (problem, options, input, names) => {
  const cwd = writeFiles(createTempDirectory(), { old: '', 'lost+found/a': '' });
  const { status, stdout, stderr } = spawnSync(process.execPath, ['-e', SCRIPT, ...options], {
    cwd,
    input,
    encoding: 'utf8',
  });
  expect([status, stderr]).toEqual([problem === '' ? 0 : 1, expect.stringContaining(problem)]);
  expect(stdout).toBe(problem === '' ? '' : 'steppe-volume-unchanged');
  expect(readdirSync(cwd).toSorted()).toEqual(['lost+found', ...names]);
});

const onLinux = skipUnless(test, process.platform === 'linux', 'needs GNU tar');
const save = (...args: string[]) =>
  execFileSync(process.execPath, [
    '-e',
    `import('${MODULE}').then((m) => process.exit(m.transferVolume('save', process.argv[1], process.argv.slice(2))))`,
    ...args,
  ]);

onLinux('a copy is saved in place of the live file and its journals, and all other files are kept', () => {
  const live = { 'db/[a].db': 'torn', 'db/[a].db-wal': '', 'db/[a].db-shm': '', 'db/a.db': 'other', 'b.db-wal': '' };
  const root = writeFiles(createTempDirectory(), { 'copies/db/[a].db': 'whole', 'copies/dump': '' });
  const input = save(writeFiles(createTempDirectory(), live), join(root, 'copies'));
  const cwd = createTempDirectory();
  execFileSync('tar', ['-xf-'], { cwd, input });
  expect(readdirSync(cwd, { recursive: true, encoding: 'utf8' }).toSorted()).toEqual([
    'b.db-wal',
    'db',
    'db/[a].db',
    'db/a.db',
    'dump',
  ]);
  expect(readFileSync(join(cwd, 'db/[a].db'), 'utf8')).toBe('whole');
});

onLinux('files that were only read give the same archive', () => {
  const volume = writeFiles(createTempDirectory(), { a: 'text' });
  const readAt = (seconds: number) => (utimesSync(join(volume, 'a'), seconds, 1_000), save(volume));
  expect(readAt(2_000).equals(readAt(3_000))).toBe(true);
});
