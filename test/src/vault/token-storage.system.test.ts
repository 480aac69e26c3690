import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  addWorkloadRole,
  eventually,
  hasVault,
  ownLoopbackHost,
  skipUnless,
  trustWorkloads,
  VaultServer,
} from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { steppeWorker } from '../kit/programs.js';
import { getJson, request } from '../kit/requests.js';
import { LoginProxy } from './login-proxy.js';

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
}

const canIsolate =
  process.getuid?.() === 0 && spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0;
const TASKS = ['raw_exec', 'exec', 'hidden'];

const cluster = new Cluster();
const hosts = { server: ownLoopbackHost(), worker: ownLoopbackHost() };
const url = `http://${hosts.server}:4646`;
const data = join(cluster.directory, 'worker');
const proxy = new LoginProxy();
let vault: VaultServer;
let proxyAddress = '';
let worker: BuiltAgent;

async function startWorker(): Promise<void> {
  const settings = `client { cpu_total_compute = 4000 options { "driver.allowlist" = "raw_exec,exec" } }
    plugin "raw_exec" { config { enabled = true } }
    vault { enabled = true address = "${proxyAddress}" create_from_role = "tasks" }`;
  worker = await cluster
    .addWorker({ name: 'worker', host: hosts.worker, servers: [hosts.server], config: settings })
    .start();
}

const taskOf = (Name: string, rest: object): object => ({
  Name,
  Driver: 'raw_exec',
  User: 'nobody',
  Config: { command: '/bin/sh', args: ['-c', 'cd "$NOMAD_TASK_DIR"; cat ../private/* >> seen; exec sleep 600'] },
  Resources: { CPU: 1, MemoryMB: 32 },
  LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
  RestartPolicy: { Attempts: 0, Mode: 'fail' },
  ...rest,
});

async function run(ID: string, ClientStatus: string, Tasks: readonly object[]): Promise<string> {
  const ReschedulePolicy = { Attempts: 0, Unlimited: false };
  const TaskGroups = [{ Name: 'g', EphemeralDisk: { SizeMB: 10 }, ReschedulePolicy, Tasks }];
  const body = { Job: { ID, Update: { MaxParallel: 0 }, TaskGroups } };
  expect(await request(`${url}/v1/jobs`, { method: 'PUT', body })).toMatchObject({ status: 200 });
  return eventually(async () => {
    const [alloc] = await getJson<Alloc[]>(`${url}/v1/job/${ID}/allocations`);
    expect(alloc).toMatchObject({ ClientStatus });
    return join(data, 'alloc', alloc?.ID ?? '');
  });
}

const mountsBelow = (directory: string): readonly string[] =>
  readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '')
    .filter((path) => path.startsWith(`${directory}/`))
    .map((path) => path.slice(directory.length + 1));

async function reboot(): Promise<void> {
  await worker.stop('SIGTERM');
  expect(await steppeWorker(`-config=${data}.hcl`, '-stop-tasks').exit).toBe(0);
  spawnSync('umount', ['--lazy', ...mountsBelow(data).map((path) => join(data, path))]);
  await startWorker();
}

/** The worker's files that contain a token, without those in a tmpfs. */
const tokensOnDisk = (): string =>
  spawnSync('find', [data, '-xdev', '-type', 'f', '-exec', 'grep', '-lE', 'hvs[.][A-Za-z0-9_-]{20}', '{}', '+'], {
    encoding: 'utf8',
  }).stdout;

skipUnless(
  describe,
  hasVault && canIsolate,
  'needs Vault, root and namespaces',
)('Vault tokens on a node that can mount', () => {
  beforeAll(async () => {
    chmodSync(cluster.directory, 0o755);
    const config = 'vault { enabled = true default_identity { aud = ["vault.io"] ttl = "1h" } }';
    const server = {
      name: 'server',
      host: hosts.server,
      seeds: [],
      region: 'one',
      server: 'bootstrap_expect = 1',
      config,
    };
    [vault] = await Promise.all([VaultServer.start(), cluster.addServer(server).start()]);
    proxyAddress = await proxy.listen(vault.address);
    await Promise.all([startWorker(), trustWorkloads(vault, `${url}/.well-known/jwks.json`)]);
    await addWorkloadRole(vault, { name: 'tasks', role: {} });
  });

  afterAll(async () => {
    await cluster.stop();
    await vault.stop();
  });

  test('they are never on disk, outlive a killed agent but no reboot, and leave no mounts', async () => {
    const dir = await run('held', 'running', [
      taskOf('raw_exec', { Vault: {} }),
      taskOf('exec', { Vault: {}, Driver: 'exec' }),
      taskOf('hidden', { Vault: { Env: false, DisableFile: true } }),
      taskOf('plain', {}),
    ]);
    const read = (path: string): readonly string[] => TASKS.map((task) => readFileSync(join(dir, task, path), 'utf8'));
    await eventually(async () => read('local/seen'));
    const tokens = read('private/vault_token');
    const privateMounts = mountsBelow(dir).filter((path) => path.endsWith('/private'));
    expect(privateMounts.toSorted()).toEqual(TASKS.map((task) => `${task}/private`).toSorted());
    expect(tokensOnDisk()).toBe('');

    await worker.stop('SIGKILL');
    const before = proxy.renewals.length;
    await startWorker();
    await eventually(async () => expect(proxy.renewals.slice(before)).toEqual(expect.arrayContaining([...tokens])));
    expect([read('private/vault_token'), read('local/seen'), tokensOnDisk()]).toEqual([tokens, ['', '', ''], '']);

    await reboot();
    await eventually(async () => expect(tokens).not.toContain(read('private/vault_token')[0]));
    expect([mountsBelow(dir), tokensOnDisk()]).toEqual([expect.arrayContaining(privateMounts), '']);

    await request(`${url}/v1/job/held`, { method: 'DELETE' });
    await eventually(async () => expect(mountsBelow(dir)).toEqual([]));
    expect(tokensOnDisk()).toBe('');
  });

  test('a template cannot copy a token that is hidden from its task', async () => {
    const Templates = [{ SourcePath: 'private/vault_token', DestPath: 'local/copy' }];
    const dir = await run('copy', 'failed', [taskOf('main', { Vault: { Env: false, DisableFile: true }, Templates })]);
    expect((await request(`${url}/v1/job/copy/allocations`)).text).toContain('template source path escapes');
    await eventually(async () => expect(mountsBelow(dir)).toEqual([]));
  });
});
