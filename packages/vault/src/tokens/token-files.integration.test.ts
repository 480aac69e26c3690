import { beforeEach, expect, test } from '@jest/globals';
import { recordsDirectory } from '@steppe/client/files';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DiskTokenFiles, type TokenRecord } from './token-files.js';

const RECORD: TokenRecord = {
  token: { value: 'hvs.example', lifetimeMs: 60_000, expiresAtMs: 60_000, plan: 'renew' },
  isChangePending: true,
};

let [allocations, taskDir, keyFile, recordFile] = ['', '', '', ''];
beforeEach(() => {
  allocations = createTempDirectory();
  taskDir = join(allocations, 'id', 'web');
  keyFile = join(taskDir, 'private', '.vault-token.key');
  recordFile = join(recordsDirectory(taskDir), 'vault-token');
  for (const name of ['secrets', 'private']) mkdirSync(join(taskDir, name), { recursive: true });
});

/** The files of a newly started agent. */
const agent = (): DiskTokenFiles => new DiskTokenFiles(() => taskDir, { clock: new SimClock() });

test('a restarted agent reads the record, which does not show the token', async () => {
  expect(await agent().load()).toBeUndefined();
  await agent().save(RECORD);
  expect(readFileSync(recordFile, 'latin1')).not.toContain(RECORD.token.value);
  expect(await agent().load()).toEqual(RECORD);
});

test('there is no token after a reboot has taken the key', async () => {
  await agent().save(RECORD);
  rmSync(keyFile);
  expect(await agent().load()).toBeUndefined();
});

test('a key that a job has chosen opens no record, and is never used', async () => {
  const chosen = Buffer.alloc(32);
  await agent().save(RECORD);
  writeFileSync(keyFile, chosen);
  const files = agent();
  await expect(files.load()).rejects.toThrow('vault-token is not valid');
  await files.save(RECORD);
  expect(readFileSync(keyFile).equals(chosen)).toBe(false);
  expect(await agent().load()).toEqual(RECORD);
});

test('a truncated record is refused', async () => {
  await agent().save(RECORD);
  writeFileSync(recordFile, 'short');
  await expect(agent().load()).rejects.toThrow('vault-token is not valid');
});

test('a symlink in the place of private is not followed', async () => {
  rmSync(join(taskDir, 'private'), { recursive: true });
  symlinkSync('secrets', join(taskDir, 'private'));
  await expect(agent().deliver('hvs.example', { isVisible: false })).rejects.toThrow('is not a directory');
  expect(readdirSync(join(taskDir, 'secrets'))).toEqual([]);
});

test("discarding leaves none of the agent's files", async () => {
  const files = agent();
  await files.save(RECORD);
  await files.deliver(RECORD.token.value, { isVisible: false });
  await files.discard();
  expect([join(taskDir, 'private'), recordsDirectory(taskDir)].flatMap((path) => readdirSync(path))).toEqual([]);
});
