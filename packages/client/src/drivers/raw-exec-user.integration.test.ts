import { beforeEach, expect, test } from '@jest/globals';
import type { TaskResources } from '@steppe/domain';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { recordsDirectory } from '../alloc-fs/records.js';
import { RawExecDriver, rawExecOptions } from './raw-exec-driver.js';
import { SupervisedTasks } from './supervisor/supervised-task.js';
import type { TaskStart } from './task-driver.js';
import type { AllocContext } from './alloc-context.js';

const isRoot = process.getuid?.() === 0;
const testAsRoot = skipUnless(test, isRoot, 'needs root');
const canUnshare = isRoot && spawnSync('unshare', ['--net', 'true']).status === 0;
const testInNamespace = skipUnless(test, canUnshare, 'needs root and namespaces');
const testAsOther = skipUnless(test, !isRoot, 'needs a user other than root');
const program = fileURLToPath(new URL('../../dist/drivers/supervisor/task-supervisor.js', import.meta.url));
const clock = new SystemClock();
const driver = new RawExecDriver({ enabled: true }, { clock, program });
const NOBODY = 65_534;
/** Task records are stored next to the allocations, and only their owner may access them. */
const allocations = createTempDirectory();
chmodSync(allocations, 0o711);

let directory: string;
beforeEach(() => {
  directory = createTempDirectory(allocations);
  chmodSync(directory, 0o711);
  for (const name of ['task/local', 'task/secrets', 'logs']) mkdirSync(join(directory, name), { recursive: true });
  chmodSync(join(directory, 'logs'), 0o1777);
  writeFileSync(join(directory, 'task/secrets/token'), 'a token', { mode: 0o600 });
});

const startOf = (user: string, script: string): TaskStart => ({
  allocId: 'a1',
  taskName: 'main',
  config: { command: '/bin/sh', args: ['-c', script] },
  env: { PATH: process.env['PATH'] ?? '' },
  user,
  resources: { cpu: 100, memoryMb: 100 } as TaskResources,
  taskFolder: join(directory, 'task'),
  logFolder: join(directory, 'logs'),
  logs: { maxFiles: 2, maxFileSizeMb: 1, disabled: false },
});
const output = (): string => readFileSync(join(directory, 'logs/main.stdout.0'), 'utf8');

testAsRoot.each(['nobody', `${NOBODY}`])('runs as the user %s, who owns the task files', async (user) => {
  const records = recordsDirectory(join(directory, 'task'));
  const script = `id -u; id -G; cat secrets/token; touch made local/made; ls ${records} 2>/dev/null || echo " kept"; exit 3`;
  for (let run = 1; run <= 2; run += 1) {
    const task = await driver.start(startOf(user, script));
    expect(await task.exit).toMatchObject({ exitCode: 3 });
  }
  expect(output()).toBe(`${NOBODY}\n${NOBODY}\na token kept\n`.repeat(2));
  expect(statSync(join(directory, 'task/local/made')).uid).toBe(NOBODY);
});

test('does not run as users and groups that the node denies', async () => {
  const own = { uid: process.getuid?.(), gid: process.getgid?.() };
  const startWith = (config: object) =>
    new RawExecDriver({ ...rawExecOptions({ ...config }), enabled: true }, { clock, program }).start(
      startOf('', 'env'),
    );
  await expect(startWith({ denied_host_uids: `1000000,${own.uid}-${own.uid}` })).rejects.toThrow(
    `raw_exec: running as uid ${own.uid} is disallowed`,
  );
  await expect(startWith({ denied_host_gids: `${own.gid}` })).rejects.toThrow(
    `running as gid ${own.gid} is disallowed`,
  );
  const task = await startWith({ denied_host_uids: '1000000', denied_envvars: ['PA*'] });
  await task.exit;
  expect(output()).not.toContain('PATH=');
  expect(() => rawExecOptions({ denied_host_uids: '9-1' })).toThrow('config.denied_host_uids must be a list of ids');
});

testAsRoot('runs with all groups of the user and none of the agent', async () => {
  const command = {
    command: '/bin/sh',
    args: ['-c', 'id -G'],
    env: { PATH: process.env['PATH'] ?? '' },
    heartbeatMs: 0,
    user: { uid: NOBODY, gid: NOBODY, groups: [NOBODY, 4_242] },
  };
  const task = await new SupervisedTasks({ clock, program: () => program }).start(startOf('', ''), command);
  await task.exit;
  expect(output()).toBe(`${NOBODY} 4242\n`);
});

testInNamespace(
  'runs in the network of its group, as another user who owns the output and alone gets the environment',
  async () => {
    const holder = spawn('unshare', ['--net', '--', 'sh', '-c', 'echo; exec sleep 60']);
    await once(holder.stdout, 'data');
    const network = { namespace: `/proc/${holder.pid}/ns/net`, address: '', hostname: '' };
    const start = startOf('nobody', 'id -u; grep -c : /proc/net/dev; echo reopened >/dev/stdout');
    const task = await driver.start({
      ...start,
      surroundings: { network, cores: [] as readonly number[] } as AllocContext,
    });
    await task.exit;
    expect(output()).toBe(`${NOBODY}\n1\nreopened\n`);
    // The dynamic loader names each program that gets this variable.
    const traced = { ...start, env: { ...start.env, LD_DEBUG: 'libs' }, config: { command: '/bin/true' } };
    const surroundings = { network, cores: [] as readonly number[] } as AllocContext;
    const second = await driver.start({ ...traced, surroundings });
    await second.exit;
    const loaded = readFileSync(join(directory, 'logs/main.stderr.0'), 'utf8').match(/(?<=initialize program: ).*/g);
    expect(loaded ?? ['/bin/true']).toEqual(['/bin/true']);
    const missing = {
      ...start,
      config: { command: '/no/such' },
      surroundings: { network, cores: [] as readonly number[] } as AllocContext,
    };
    await expect(driver.start({ ...missing, before: second.handle })).rejects.toThrow(
      'failed to start /no/such: spawn /no/such ENOENT',
    );
    holder.kill('SIGKILL');
  },
);

testAsRoot('names the directory that the user cannot access', async () => {
  chmodSync(directory, 0o700);
  await expect(driver.start(startOf('nobody', 'true'))).rejects.toThrow(
    `failed to start /bin/sh: EACCES: permission denied, access '${join(directory, 'task')}'`,
  );
});

testAsRoot('rejects an unknown user by name', async () => {
  await expect(driver.start(startOf('no such user', 'true'))).rejects.toMatchObject({
    code: 'DRIVER_CONFIG_INVALID',
    message: 'raw_exec: there is no user "no such user" on this node',
  });
});

testAsOther('requires an agent that runs as root', async () => {
  await expect(driver.start(startOf('root', 'true'))).rejects.toMatchObject({
    code: 'DRIVER_CONFIG_INVALID',
    message: expect.stringMatching(/^raw_exec: user must be the agent's user, .*only an agent that runs as root/),
  });
});
