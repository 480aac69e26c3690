import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  addWorkloadRole,
  eventually,
  hasVault,
  MockServer,
  ownLoopbackHost,
  skipUnless,
  trustWorkloads,
  VaultServer,
} from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { getJson, request } from '../kit/requests.js';
import { LoginProxy } from './login-proxy.js';

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly JobVersion: number;
  readonly TaskStates: Readonly<
    Record<string, { readonly Restarts: number; readonly Events: readonly { readonly DisplayMessage: string }[] }>
  > | null;
}

const canIsolate =
  process.getuid?.() === 0 && spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0;
const NEW_TOKEN = 'Vault: new Vault token acquired';
const NOTES_VARIABLE = 'echo "$VAULT_TOKEN" >> local/tokens; exec sleep 600';
/** Also notes it at the start, when a signal may come too early. The default action of this signal is harmless. */
const NOTES_FILE = `note() { echo "$(cat secrets/vault_token)" >> local/tokens; }
trap note WINCH
note
while :; do sleep 600 & wait; done`;

const cluster = new Cluster();
const hosts = { server: ownLoopbackHost(), worker: ownLoopbackHost() };
const url = `http://${hosts.server}:4646`;
const proxy = new LoginProxy();
const launched: BuiltAgent[] = [];
let vault: VaultServer;
let proxyAddress = '';
let server: BuiltAgent;
let worker: BuiltAgent;

async function startServer(): Promise<void> {
  const config = 'vault { enabled = true default_identity { aud = ["vault.io"] ttl = "1h" } }';
  const host = hosts.server;
  server = await cluster.addServer({ name: 'server', host, config }).start();
  launched.push(server);
}

async function startWorker(): Promise<void> {
  const settings = `log_level = "TRACE"
    client { cpu_total_compute = 4000 options { "driver.allowlist" = "raw_exec,exec" "alloc_dir.mounts" = "false" } }
    plugin "raw_exec" { config { enabled = true } }
    vault { enabled = true address = "${proxyAddress}" create_from_role = "of-agent" }`;
  worker = await cluster
    .addWorker({ name: 'worker', host: hosts.worker, servers: [hosts.server], config: settings })
    .start();
  launched.push(worker);
}

const shell = (script: string): object => ({ command: '/bin/sh', args: ['-c', script] });
const taskOf = (Vault: object, rest: object = {}): object => ({
  Name: 'main',
  Driver: 'raw_exec',
  Config: shell(NOTES_VARIABLE),
  Resources: { CPU: 1, MemoryMB: 32 },
  LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
  Vault,
  ...rest,
});

async function run(ID: string, ...Tasks: readonly object[]): Promise<void> {
  const group = {
    Name: 'g',
    EphemeralDisk: { SizeMB: 10 },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
    Tasks,
  };
  const body = { Job: { ID, Update: { MaxParallel: 0 }, TaskGroups: [group] } };
  expect(await request(`${url}/v1/jobs`, { method: 'PUT', body })).toMatchObject({ status: 200 });
}

const waitForAlloc = (job: string): Promise<Alloc> =>
  eventually(async () => {
    const [alloc] = await getJson<Alloc[]>(`${url}/v1/job/${job}/allocations`);
    if (alloc === undefined) throw new Error(`${job} has no allocation`);
    return alloc;
  });
const findTaskDirectory = async (job: string, task = 'main'): Promise<string> =>
  join(cluster.directory, 'worker/alloc', (await waitForAlloc(job)).ID, task);
const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
const fetchEvents = async (job: string): Promise<string> =>
  (await waitForAlloc(job)).TaskStates?.['main']?.Events.map(({ DisplayMessage }) => DisplayMessage).join('\n') ?? '';
const hasEvent = (job: string, text: string): Promise<void> =>
  eventually(async () => expect(await fetchEvents(job)).toContain(text));
const lookUp = async (token: string) =>
  (await vault.request<{ data: { meta: object } }>('PUT', 'auth/token/lookup', { token })).data;

/** Waits until the task has noted a token that Vault accepts, other than an earlier one. */
const validToken = (job: string, earlier = '', path = 'local/tokens'): Promise<string> =>
  eventually(async () => {
    const token =
      read(await findTaskDirectory(job), path)
        .trim()
        .split('\n')
        .at(-1) ?? '';
    expect(token).not.toBe(earlier);
    await lookUp(token);
    return token;
  });

const revoke = (token: string): Promise<unknown> => vault.request('PUT', 'auth/token/revoke', { token });

skipUnless(
  describe,
  hasVault,
  'Vault is not installed',
)('Vault tokens of tasks', () => {
  beforeAll(async () => {
    chmodSync(cluster.directory, 0o755);
    [vault] = await Promise.all([VaultServer.start(), startServer()]);
    proxyAddress = await proxy.listen(vault.address);
    await Promise.all([startWorker(), trustWorkloads(vault, `${url}/.well-known/jwks.json`)]);
    const roles = {
      'of-agent': {},
      disturbed: {},
      short: { token_period: '4s' },
      limited: { token_period: 0, token_ttl: '4s', token_max_ttl: '6s' },
      batch: { token_period: 0, token_type: 'batch' },
    };
    for (const [name, role] of Object.entries(roles)) await addWorkloadRole(vault, { name, role });
  });

  afterAll(async () => {
    await cluster.stop();
    await vault.stop();
  });

  describe('with a healthy Vault', () => {
    test.concurrent('a task logs in with create_from_role, and keeps its token through an update', async () => {
      const Env = { COPY: '${VAULT_TOKEN}' };
      const task = taskOf({}, { Env, Config: shell(`echo "$COPY" > local/copy\n${NOTES_VARIABLE}`) });
      await run('plain', task);
      const token = await validToken('plain');
      const [dir, { ID }] = [await findTaskDirectory('plain'), await waitForAlloc('plain')];
      expect((await lookUp(token)).meta).toMatchObject({ role: 'of-agent', nomad_job_id: 'plain' });
      const files = ['secrets', 'private'].map((name) => join(dir, name, 'vault_token'));
      expect(files.map((file) => [read(file), statSync(file).mode & 0o777])).toEqual([
        [token, 0o644],
        [token, 0o600],
      ]);
      expect(read(dir, 'local/copy')).toBe(`${token}\n`);
      expect((await request(`${url}/v1/client/fs/cat/${ID}?path=main/private/vault_token`)).status).toBe(403);

      await run('plain', { ...task, KillTimeout: 2e9 });
      await eventually(async () => expect(await waitForAlloc('plain')).toMatchObject({ ID, JobVersion: 1 }));
      await request(`${url}/v1/client/allocation/${ID}/restart`, { method: 'PUT', body: {} });
      await eventually(async () => expect(read(dir, 'local/tokens')).toBe(`${token}\n${token}\n`));
    });

    skipUnless(test.concurrent, canIsolate, 'needs root and namespaces').each([
      ['exec', false, /^hvs\.\S+\n$/],
      ['raw_exec', false, /^hvs\.\S+\n$/],
      ['raw_exec', true, /^\n$/],
    ])('another user of %s reads only the file meant for it; disable_file: %s', async (Driver, DisableFile, text) => {
      const id = `${Driver}-${DisableFile}`;
      const script = 'cd "$NOMAD_TASK_DIR"; echo "$VAULT_TOKEN$(cat ../*/vault_token)" > tokens; exec sleep 600';
      await run(id, taskOf({ Env: false, DisableFile }, { Driver, User: 'nobody', Config: shell(script) }));
      const dir = await findTaskDirectory(id);
      await eventually(async () => expect(read(dir, 'local/tokens')).toMatch(text));
      expect(read(dir, 'local/tokens').trim()).toBe(DisableFile ? '' : read(dir, 'private/vault_token'));
    });

    test.concurrent.each(['restart', 'signal'])('a revoked token is replaced, with change_mode %s', async (mode) => {
      const Config = shell(mode === 'signal' ? NOTES_FILE : NOTES_VARIABLE);
      await run(mode, taskOf({ Role: 'short', ChangeMode: mode, ChangeSignal: 'SIGWINCH' }, { Config }));
      const first = await validToken(mode);
      await revoke(first);
      await validToken(mode, first);
      await hasEvent(mode, NEW_TOKEN);
      expect(((await waitForAlloc(mode)).TaskStates?.['main']?.Restarts ?? 0) > 0).toBe(mode === 'restart');
    });

    test.concurrent('a token is replaced at its maximum lifetime, after few requests', async () => {
      await run('limited', taskOf({ Role: 'limited', ChangeMode: 'noop' }));
      const first = await validToken('limited', '', 'secrets/vault_token');
      await validToken('limited', first, 'secrets/vault_token');
      expect(proxy.renewals.filter((token) => token === first).length).toBeLessThan(7);
      await request(`${url}/v1/job/limited`, { method: 'DELETE' });
    });

    test.concurrent.each([
      ['batch', { Role: 'batch' }],
      ['expiring', { AllowTokenExpiration: true }],
    ])('the token of the job %s is not renewed', async (id, block) => {
      await run(id, taskOf(block));
      expect(proxy.renewals).not.toContain(await validToken(id));
    });

    test.concurrent('an unknown role fails the task', async () => {
      await run('unknown', taskOf({ Role: 'nobody' }));
      await hasEvent(
        'unknown',
        `Vault: failed to derive vault token: failed to derive Vault token for identity vault_default: failed to login with JWT: Error making API request.\n\nURL: PUT ${proxyAddress}/v1/auth/jwt-nomad/login\nCode: 400. Errors:\n\n* role "nobody" could not be found`,
      );
      await eventually(async () => expect((await waitForAlloc('unknown')).ClientStatus).toBe('failed'));
      const { text } = await finished(steppe('job', 'status', `-address=${url}`, 'unknown'));
      expect(text).toContain('Create the role in Vault');
    });

    test.concurrent('a starting task waits through slow and malformed responses, with an event', async () => {
      const held: ServerResponse[] = [];
      proxy.faults.set('disturbed', (response) => held.push(response));
      await run('disturbed', taskOf({ Role: 'disturbed' }));
      await hasEvent('disturbed', 'Waiting for a Vault token: there is no response yet');
      await eventually(async () => expect(held).not.toEqual([]));
      proxy.faults.set('disturbed', (response) => response.end('<html>'));
      for (const response of held) response.end('<html>');
      await hasEvent('disturbed', 'is not a JSON object');
      proxy.faults.delete('disturbed');
      await validToken('disturbed');
    });
  });

  test('a login works after the key that signed the identity has been removed', async () => {
    const first = await validToken('signal');
    const keys = await getJson<{ KeyID: string }[]>(`${url}/v1/operator/keyring/keys`);
    expect((await request(`${url}/v1/operator/keyring/rotate`, { method: 'PUT' })).status).toBe(200);
    for (const { KeyID } of keys) {
      const removed = await request(`${url}/v1/operator/keyring/key/${KeyID}?force=true`, { method: 'DELETE' });
      expect(removed).toMatchObject({ status: 200 });
    }
    // This login makes Vault fetch the keys again.
    const cleanup = {
      Name: 'cleanup',
      Lifecycle: { Hook: 'poststop' },
      Config: shell('echo "$VAULT_TOKEN" > local/t'),
    };
    await run('rotated', taskOf({}), taskOf({}, cleanup));
    await validToken('rotated');
    await revoke(first);
    await validToken('signal', first);
  });

  test('tasks outlive a restart of Vault and of the agents, and new ones wait until Vault is unsealed', async () => {
    const [kept, expiring] = [await validToken('plain'), await validToken('signal')];
    const dir = await findTaskDirectory('plain');
    const rotated = await findTaskDirectory('rotated', 'cleanup');
    await worker.stop('SIGKILL');
    await request(`${url}/v1/job/rotated`, { method: 'DELETE' });
    await Promise.all([vault.kill(), server.stop('SIGTERM')]);
    for (const name of ['secrets', 'private']) writeFileSync(join(dir, name, 'vault_token'), 'changed-by-the-task');
    const before = proxy.renewals.length;
    await startWorker();
    await eventually(async () => expect(proxy.renewals.slice(before)).toContain(kept));

    await startServer();
    // It is placed only if the node still has the attribute vault.version.
    await eventually(() => run('late', taskOf({})));
    await hasEvent('late', 'Waiting for a Vault token: no valid response from Vault');
    await vault.restart();
    await hasEvent('late', 'Waiting for a Vault token: Vault responded with status 503: Vault is sealed');
    await hasEvent('signal', 'Waiting for a new Vault token');
    const { text } = await finished(steppe('job', 'status', `-address=${url}`, 'late'));
    expect(text).toMatch(/^Health .*Vault is sealed[^]*vault operator unseal/m);
    const [node] = await getJson<{ ID: string }[]>(`${url}/v1/nodes`);
    const { Attributes } = await getJson<{ Attributes: object }>(`${url}/v1/node/${node?.ID}`);
    expect(Object.keys(Attributes)).toEqual(expect.arrayContaining(['vault.cluster_id', 'vault.cluster_name']));

    await vault.unseal();
    await validToken('late');
    await validToken('signal', expiring);
    expect(await waitForAlloc('signal')).toMatchObject({
      ClientStatus: 'running',
      TaskStates: { main: { Restarts: 0 } },
    });
    expect(read(dir, 'local/tokens')).toBe(`${kept}\n${kept}\n`);
    expect(proxy.renewals).not.toContain('changed-by-the-task');
    // The poststop task logs in, although its job was stopped while the agent was down.
    await eventually(() => lookUp(read(rotated, 'local/t').trim()));
    await eventually(async () => expect(existsSync(join(rotated, 'private/vault_token'))).toBe(false));
  });

  test('with jwks_pairs, a task waits while Vault cannot fetch the keys', async () => {
    const { keys } = await getJson<{ keys: object[] }>(`${url}/.well-known/jwks.json`);
    const sets = { '/nomad': [{ ...keys[0], kid: 'of-nomad' }], '/steppe': keys };
    const served = new Map(Object.entries(sets));
    const source = await MockServer.start(({ url: path = '' }, response) =>
      served.has(path) ? response.end(JSON.stringify({ keys: served.get(path) })) : response.destroy(),
    );
    const jwks_pairs = Object.keys(sets).map((path) => ({ jwks_url: source.url + path }));
    await vault.request('PUT', 'auth/jwt-nomad/config', { jwks_pairs });
    served.delete('/steppe');
    // Vault forgets the keys, as in a failover.
    await vault.request('PUT', 'sys/plugins/reload/backend', { mounts: ['auth/jwt-nomad/'] });
    await run('pairs', taskOf({}));
    await hasEvent('pairs', 'no key found with kid');
    served.set('/steppe', keys);
    await validToken('pairs');
  });

  test("no token is in logs, events, metrics or the server's files", async () => {
    const metrics = (await request(`${worker.url}/v1/metrics`)).text;
    const allocations = (await request(`${url}/v1/allocations`)).text;
    const files = readdirSync(join(cluster.directory, 'server'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
    const texts = [metrics, allocations, ...files, ...launched.map(({ program }) => program.output)];
    expect(worker.program.output).toContain('failed to renew Vault token');
    expect(texts.join('\n').match(/hv[sb]\.[\w-]{20}|eyJ[\w-]+\.eyJ/g)).toBeNull();
  });
});
