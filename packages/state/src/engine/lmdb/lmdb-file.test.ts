import { expect, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { createTempDirectory } from '@steppe/testing';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Mutation } from '../../change/commit.js';
import { LmdbEngine, type LmdbEngineOptions } from './lmdb-engine.js';

const fileIn = (folder: string) => join(folder, 'state.mdb');
const rows = (count: number, bytes: number): Mutation[] =>
  Array.from({ length: count }, (_, at) => ({
    op: 'put',
    table: 't',
    key: `${bytes}-${at}`,
    value: JSON.stringify('x'.repeat(bytes)),
    createIndex: 0,
  }));

/** Opens, commits and closes. Returns the number of rows that it has found. */
async function use(options: LmdbEngineOptions, ...commits: Mutation[][]) {
  const engine = new LmdbEngine(options, { logger: silentLogger });
  let found = 0;
  await engine.open({ reset: (image) => (found = image.tables.get('t')?.rows.length ?? 0), commit: () => undefined });
  for (const commit of commits) await engine.append(commit);
  await engine.close();
  return found;
}

function folderWith(content: Buffer) {
  const folder = createTempDirectory();
  writeFileSync(fileIn(folder), content);
  return folder;
}

async function written(folder: string, ...commits: Mutation[][]) {
  await use({ folder }, ...commits);
  return readFileSync(fileIn(folder));
}

// The small commits move the roots to the front of the file, so that only deeper pages are cut off.
const whole = await written(
  createTempDirectory(),
  rows(300, 100),
  rows(300, 100),
  rows(2, 30_000),
  ...Array.from({ length: 6 }, () => rows(1, 1)),
);
const pageSize = whole.readUInt32LE(48);

test('a file of any shorter length is refused and left as it is, unless it still has every row', async () => {
  const lengths = Array.from({ length: whole.length / pageSize }, (_, page) => page * pageSize);
  for (const length of [10, 200, whole.length - 1, ...lengths]) {
    const folder = folderWith(whole.subarray(0, length));
    const outcome = await use({ folder, recovery: () => 'Ask for help.' }).catch((error: Error) => error.message);
    const refusal = `the database ${fileIn(folder)} is ${length === 0 ? 'empty' : 'cut short'}. Ask for help.`;
    expect([303, refusal]).toContain(outcome);
    expect(readFileSync(fileIn(folder))).toHaveLength(length);
  }
});

test('a file opens if only unused pages are beyond its end', async () => {
  const content = Buffer.from(whole);
  for (const meta of [0, pageSize / 2, pageSize]) content.writeUInt32LE(whole.length / pageSize + 5, meta + 144);
  expect(await use({ folder: folderWith(content) })).toBe(303);
});

test('a commit of which only the meta page has reached the disk is dropped', async () => {
  const later = await written(folderWith(whole), rows(1, 500_000));
  const content = Buffer.from(later.subarray(0, whole.length));
  whole.copy(content, pageSize / 2, pageSize / 2, pageSize);
  expect(await use({ folder: folderWith(content) })).toBe(303);
});

test('a missing file is refused only if it must exist', async () => {
  const folder = createTempDirectory();
  await expect(use({ folder, mustExist: true })).rejects.toThrow(`${fileIn(folder)} is missing. Restore a copy`);
  expect(readdirSync(folder)).toEqual([]);
  await use({ folder }, rows(1, 1));
  expect(await use({ folder, mustExist: true })).toBe(1);
});

test('a first start that was interrupted is repeated', async () => {
  const folder = createTempDirectory();
  writeFileSync(join(folder, 'compacted.mdb'), whole.subarray(0, 200));
  expect(await use({ folder })).toBe(0);
  expect(readdirSync(folder)).toEqual(['state.mdb', 'state.mdb-lock']);
});

test.each([0, 2])('a file with zeros from page %i on is named with the way back', async (page) => {
  const folder = folderWith(Buffer.from(whole).fill(0, page * pageSize));
  await expect(use({ folder, recovery: () => 'Ask for help.' })).rejects.toThrow(/state\.mdb .*\. Ask for help\.$/);
});
