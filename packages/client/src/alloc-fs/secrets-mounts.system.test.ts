import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, RecordingLogger, SimClock, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DiskAllocDirs } from './alloc-dirs.js';
import { allocId } from '../testing/example-alloc.js';
import { mountProblem } from './mount-programs.js';
import { SecretsMounts } from './secrets-mounts.js';

const MIB = 1_024 * 1_024;
const ID = allocId(1);
const testWithMounts = skipUnless(test, mountProblem(tmpdir()) === undefined, 'needs root and mounts');

let allocations = '';
beforeEach(() => {
  // The mount table escapes spaces.
  allocations = join(createTempDirectory(), 'with space');
  mkdirSync(allocations, { mode: 0o700 });
});

/** The directories of a newly started agent. */
function agent({ isEnabled = true } = {}) {
  const logger = new RecordingLogger();
  const secrets = new SecretsMounts({ allocations, isEnabled }, { clock: new SimClock(), logger });
  return { folders: new DiskAllocDirs(allocations, { secrets }), secrets, logger };
}

const secretsOf = (task: string): string => join(allocations, ID, task, 'secrets');
const isInMemory = (task: string): boolean => statSync(secretsOf(task)).dev !== statSync(allocations).dev;

testWithMounts('each task has a tmpfs of its own size, which outlives the agent but not the allocation', async () => {
  await agent().folders.make(ID, ['web', 'db'], [0, 3]);
  const sizes = ['web', 'db'].map((task) => statfsSync(secretsOf(task))).map(({ blocks, bsize }) => blocks * bsize);
  expect(sizes).toEqual([MIB, 3 * MIB]);
  writeFileSync(join(secretsOf('web'), 'key'), 'secret');

  const { folders, secrets, logger } = agent();
  await folders.make(ID, ['web', 'db']);
  expect(readFileSync(join(secretsOf('web'), 'key'), 'utf8')).toBe('secret');
  await Promise.all([folders.discardSecrets(ID), secrets.flush()]);
  expect([isInMemory('web'), readdirSync(secretsOf('web')), logger.messages('warn')]).toEqual([false, [], []]);
});

const canMountIn = (namespaces: string, options: string): boolean =>
  spawnSync('unshare', [namespaces, 'mount', '-t', 'tmpfs', '-o', options, 'tmpfs', tmpdir()]).status === 0;
const testWithNoswap = skipUnless(
  test,
  mountProblem(tmpdir()) === undefined && canMountIn('-m', 'noswap'),
  'needs root and Linux 6.4',
);
const testAsMappedRoot = skipUnless(
  test,
  process.getuid?.() === 0 && canMountIn('-rm', 'rw'),
  'needs root and user namespaces',
);

testWithNoswap('the tmpfs is never swapped out', async () => {
  await agent().folders.make(ID, ['web']);
  expect(spawnSync('findmnt', ['-no', 'OPTIONS', secretsOf('web')], { encoding: 'utf8' }).stdout).toContain('noswap');
});

testAsMappedRoot('secrets are in a tmpfs also where the kernel refuses noswap', () => {
  const built = (name: string): string => new URL(`../../dist/alloc-fs/${name}.js`, import.meta.url).href;
  const code = `import { DiskAllocDirs } from '${built('alloc-dirs')}';
    import { SecretsMounts } from '${built('secrets-mounts')}';
    const allocations = process.argv[1];
    const secrets = new SecretsMounts({ allocations, isEnabled: true }, { logger: console });
    await new DiskAllocDirs(allocations, { secrets }).make('${ID}', ['web']);`;
  const script = '"$0" --input-type=module -e "$1" "$2" && findmnt -no FSTYPE "$3"';
  const args = ['-rm', 'sh', '-c', script, process.execPath, code, allocations, secretsOf('web')];
  expect(spawnSync('unshare', args, { encoding: 'utf8' })).toMatchObject({ stdout: 'tmpfs\n', stderr: '' });
});

testWithMounts('the tmpfs returns after a reboot, and goes when the allocation is removed', async () => {
  await agent().folders.make(ID, ['web']);
  spawnSync('umount', [secretsOf('web')]);
  const { folders } = agent();
  await folders.make(ID, ['web']);
  expect(isInMemory('web')).toBe(true);
  await folders.remove(ID);
  expect(existsSync(join(allocations, ID))).toBe(false);
});

testWithMounts('only the chosen tasks have private, whose tmpfs comes and goes like that of secrets', async () => {
  const path = join(allocations, ID, 'web', 'private');
  const isMounted = (): boolean => statSync(path).dev !== statSync(allocations).dev;
  const make = (): Promise<void> => agent().folders.make(ID, ['web', 'db'], [], ['web']);
  await make();
  expect([isMounted(), statSync(path).mode & 0o777]).toEqual([true, 0o700]);
  expect(readdirSync(join(allocations, ID, 'db'))).not.toContain('private');
  writeFileSync(join(path, 'key'), 'secret');
  await make();
  expect(readdirSync(path)).toEqual(['key']);

  const { folders, secrets } = agent();
  await Promise.all([folders.discardSecrets(ID), secrets.flush()]);
  expect([isMounted(), readdirSync(path)]).toEqual([false, []]);
  await make();
  expect(isMounted()).toBe(true);
  await folders.remove(ID);
  expect(existsSync(join(allocations, ID))).toBe(false);
});

test('without mounts the agent warns once, and no later agent hides the directory from a running task', async () => {
  const { folders, logger } = agent({ isEnabled: false });
  await folders.make(ID, ['web', 'db']);
  expect(logger.messages('warn')).toEqual(['secrets of tasks are stored on disk']);
  await agent().folders.make(ID, ['web']);
  expect([isInMemory('web'), statSync(secretsOf('web')).mode & 0o777]).toEqual([false, 0o700]);
});
