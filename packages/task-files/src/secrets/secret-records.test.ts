import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SecretRecords } from './secret-records.js';

let directory: string;
let events: string[];
beforeEach(() => {
  directory = createTempDirectory();
  mkdirSync(join(directory, 'alloc/web/secrets'), { recursive: true });
  events = [];
});

function records(): SecretRecords {
  const root = join(directory, 'alloc/web');
  const directories = () => ({ root, local: root, secrets: join(root, 'secrets'), shared: root, logs: root });
  return new SecretRecords(
    { folders: directories, note: ({ displayMessage }) => void events.push(displayMessage) },
    'block',
  );
}

const keyFile = (): string => join(directory, 'alloc/web/secrets/.block-leases.key');
const files = (): string[] => {
  const parent = join(directory, '.steppe/tasks/alloc/web/block-leases');
  return readdirSync(parent).map((name) => join(parent, name));
};

test('records are encrypted, survive the agent, and can be removed', async () => {
  await records().of('db').save('hunter2');
  expect(files().map((file) => readFileSync(file).includes('hunter2'))).toEqual([false]);
  const later = records();
  expect([await later.of('db').load(), await later.of('other').load()]).toEqual(['hunter2', undefined]);
  await later.of('db').save(undefined);
  expect(files()).toEqual([]);
});

test.each<[string, () => void]>([
  ['the key is gone', () => rmSync(keyFile())],
  ['the key has changed', () => writeFileSync(keyFile(), 'k'.repeat(32))],
  ['the key is too short', () => writeFileSync(keyFile(), 'k')],
  ['it is truncated', () => writeFileSync(files()[0] ?? '', Buffer.of(1, 2, 3))],
  ['it has been extended', () => writeFileSync(files()[0] ?? '', 'x', { flag: 'a' })],
])('a record is lost, and can be written again, if %s', async (_, damage) => {
  await records().of('db').save('old');
  damage();
  const record = records().of('db');
  expect(await record.load()).toBeUndefined();
  await record.save('new');
  expect(await records().of('db').load()).toBe('new');
});

test('a record that cannot be written leaves no older one, and causes one event', async () => {
  const record = records().of('db');
  await record.save('old');
  rmSync(keyFile());
  mkdirSync(keyFile());
  for (const text of ['new', 'newer']) await record.save(text);
  expect([files(), events]).toEqual([[], [expect.stringContaining('a restart of the agent will replace secrets')]]);
});
