import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { reservePrivateDir } from '../alloc-fs/private-dir.js';
import { findSecretsOnDisk, findSwappableSecrets, listAllocRoots } from './secrets-gaps.js';

const idOf = (digit: string): string => `${digit.repeat(8)}-0000-4000-8000-000000000000`;

test('finds secrets on disk by their directories, but not empty mount points or directories of the job', async () => {
  const parent = createTempDirectory();
  const make = (digit: string, task: string, name: string, mode: number): void => {
    mkdirSync(join(parent, idOf(digit), task), { recursive: true });
    mkdirSync(join(parent, idOf(digit), task, name), { mode });
  };
  make('1', 'web', 'secrets', 0o700);
  make('2', 'web', 'secrets', 0o500);
  make('2', 'web', 'private', 0o700);
  make('2', 'alloc', 'secrets', 0o700);
  make('3', 'web', 'private', 0o700);
  reservePrivateDir(join(parent, idOf('3'), 'web'));
  expect(await findSecretsOnDisk([...listAllocRoots(parent), join(parent, 'removed')])).toEqual([
    { code: 'SECRETS_ON_DISK', detail: '11111111, 33333333' },
  ]);
});

test('secrets are swappable only without noswap, on a machine that has swap', () => {
  const proc = createTempDirectory();
  const ids = ['1', '2'].map(idOf);
  const mounts = `tmpfs /a/${ids[0]}/t/secrets tmpfs rw 0 0\ntmpfs /a/${ids[1]}/t/secrets tmpfs rw,noswap 0 0\n`;
  writeFiles(proc, { mounts, swaps: 'Filename\n' });
  expect(findSwappableSecrets(ids, proc)).toEqual([]);
  writeFiles(proc, { swaps: 'Filename\n/swap\n' });
  expect(findSwappableSecrets(ids, proc)).toEqual([{ code: 'SECRETS_SWAPPABLE', detail: '11111111' }]);
});
