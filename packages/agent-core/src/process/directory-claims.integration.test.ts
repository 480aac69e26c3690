import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { claimDirs } from './directory-claims.js';

const onLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');
let data = '';

beforeEach(() => {
  data = createTempDirectory();
});

onLinux('claims directories that do not exist yet, until it is released', () => {
  const directories = [join(data, 'new', 'server'), join(data, 'client/')];
  const release = claimDirs(directories);
  expect([readdirSync(data), existsSync(join(data, 'new'))]).toEqual([['client.claim', 'new'], true]);
  release();
  release();
  expect(readdirSync(data)).toEqual(['new']);
});

onLinux('refuses directories that another running process claims, and keeps none of the others', async () => {
  const other = spawn('sleep', ['60']);
  await once(other, 'spawn');
  const stat = readFileSync(`/proc/${other.pid}/stat`, 'utf8').split(' ');
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').slice(0, 8);
  symlinkSync(`${other.pid}-${stat[21]}-${boot}`, join(data, 'client.claim'));
  const claim = () => claimDirs([join(data, 'server'), join(data, 'client')]);
  expect(claim).toThrow(`another agent, process ${other.pid}, uses ${join(data, 'client')}`);
  expect(readdirSync(data)).toEqual(['client.claim']);
  other.kill('SIGKILL');
  await once(other, 'exit');
  claim()();
  expect(readdirSync(data)).toEqual([]);
});

onLinux.each(['', '1-1-00000000', `${process.pid}-1-00000000`, 'anything else'])(
  'takes over the claim %j of a process that has ended',
  (owner) => {
    if (owner !== '') symlinkSync(owner, join(data, 'server.claim'));
    claimDirs([join(data, 'server')])();
    expect(readdirSync(data)).toEqual([]);
  },
);

onLinux('leaves it to the agent to name the problem of a directory that cannot be claimed', () => {
  writeFileSync(join(data, 'file'), '');
  claimDirs([join(data, 'file', 'server')])();
  expect(readdirSync(data)).toEqual(['file']);
});
