import { expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless, writeFiles } from '@steppe/testing';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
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
  const { status, stderr } = spawnSync(process.execPath, ['-e', SCRIPT, ...options], { cwd, input, encoding: 'utf8' });
  expect([status, stderr]).toEqual([problem === '' ? 0 : 1, expect.stringContaining(problem)]);
  expect(readdirSync(cwd).toSorted()).toEqual(['lost+found', ...names]);
});
