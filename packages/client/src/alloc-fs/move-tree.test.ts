import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Directory, using } from './directory.js';
import { repairContents } from './move-tree.js';

const WHOLE = 'x'.repeat(300_000);
const withHole = (text: string): string => text.slice(0, 4_096) + '\0'.repeat(4_096) + text.slice(8_192);

async function repair(target: string): Promise<void> {
  const source = writeFiles(createTempDirectory(), { 'lib/file': WHOLE });
  await using(Directory.open(source), (from) => using(Directory.open(target), (to) => repairContents(from, to)));
}

test.each([
  ['replaces', 'missing', undefined],
  ['replaces', 'empty', ''],
  ['replaces', 'cut after a block', WHOLE.slice(0, 8_192)],
  ['replaces', 'partly zeros', withHole(WHOLE)],
  ['keeps', 'longer', `${WHOLE}more`],
  ['keeps', 'shortened within a block', WHOLE.slice(0, 100)],
  ['keeps', 'changed in one byte', `${WHOLE.slice(1)}\0`],
  ['keeps', 'changed after its zeros', withHole(`${WHOLE.slice(1)}y`)],
])('a repair %s a file that is %s', async (outcome, _, content) => {
  const target = writeFiles(createTempDirectory(), content === undefined ? {} : { 'lib/file': content });
  await repair(target);
  expect(readFileSync(join(target, 'lib/file'), 'utf8') === (outcome === 'keeps' ? content : WHOLE)).toBe(true);
});

test('a repair keeps the permissions that the task has set', async () => {
  const target = writeFiles(createTempDirectory(), { 'lib/file': '' });
  chmodSync(join(target, 'lib/file'), 0o750);
  await repair(target);
  expect(statSync(join(target, 'lib/file'))).toMatchObject({ mode: 0o100_750, size: WHOLE.length });
});

test('a repair neither follows nor replaces a link of the task', async () => {
  const [target, outside] = [createTempDirectory(), createTempDirectory()];
  symlinkSync(outside, join(target, 'lib'));
  await repair(target);
  expect(readdirSync(join(target, 'lib'))).toEqual([]);
});
