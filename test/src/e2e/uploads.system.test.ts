import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { openHttpRequest } from '@steppe/runtime/http/internal';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { hash, randomBytes } from 'node:crypto';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

const cluster = new Cluster({ hasAcl: true });
const seeds = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
const server = 'bootstrap_expect = 3 raft_multiplier = 3 uploads { max_size = "2000000" max_total_size = "3000000" }';
const servers = seeds.map((host, index) => cluster.addServer({ name: `s${index}`, host, seeds, server }));
const worker = cluster.addWorker({
  name: 'worker',
  servers: seeds,
  config: `plugin "raw_exec" { config { enabled = true } }
    client { artifact { decompression_file_count_limit = 1 upload_file_count_limit = 2 } }`,
});

const digestOf = (content: Buffer) => `sha256:${hash('sha256', content)}`;
const directoryOf = ({ dataDir }: BuiltAgent) => join(dataDir, 'server/uploads');
const filesOf = (agent: BuiltAgent) => (existsSync(directoryOf(agent)) ? readdirSync(directoryOf(agent)) : []);
const pathOf = (agent: BuiltAgent, content: Buffer) => join(directoryOf(agent), digestOf(content).replace(':', '-'));
const holdersOf = (content: Buffer) => servers.filter((agent) => agent.isStarted && existsSync(pathOf(agent, content)));

async function store(
  content: Buffer,
  {
    token = worker.token,
    body = content,
    namespace = '',
  }: { token?: string; body?: Buffer | PassThrough; namespace?: string } = {},
) {
  const url = new URL(`${worker.url}/v1/upload/${digestOf(content)}?size=${content.length}&namespace=${namespace}`);
  const response = await openHttpRequest({ url, method: 'PUT', headers: { 'X-Nomad-Token': token }, body });
  return { status: response.statusCode, text: await text(response) };
}

const renew = (content: Buffer, namespace = '') =>
  worker.request(`/v1/upload/${digestOf(content)}/renew?size=${content.length}&namespace=${namespace}`, {
    method: 'PUT',
  });

function archiveOf(...names: string[]) {
  for (const name of names) cluster.write(`files/${name}`, `<${name}>`);
  return execFileSync('tar', ['-C', join(cluster.directory, 'files'), '-cz', ...names]);
}

function jobWith(ID: string, content: Buffer, name: string, Namespace = 'default') {
  const task = {
    Name: 't',
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', 'cd local; grep -r .'] },
    Artifacts: [{ GetterSource: `upload::${digestOf(content)}/${name}` }],
  };
  const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
  return { Job: { ID, Namespace, Type: 'batch', TaskGroups: [{ Name: 'g', Tasks: [task], ...once }] } };
}

/** @returns the files that the task has seen, or else its events */
async function run(id: string, content: Buffer, name: string) {
  await eventually(() => worker.put('/v1/jobs', jobWith(id, content, name)));
  const allocation = await eventually(async () => {
    const [found] = await worker.json<{ ID: string; ClientStatus: string }[]>(`/v1/job/${id}/allocations`);
    expect(found?.ClientStatus).toMatch(/complete|failed/);
    return found!;
  });
  if (allocation.ClientStatus === 'failed') return JSON.stringify(allocation);
  return (await worker.request(`/v1/client/fs/cat/${allocation.ID}?path=alloc/logs/t.stdout.0`)).text;
}

skipUnless(
  describe,
  HAS_ETCD,
  'etcd is not installed',
)('uploads', () => {
  const note = Buffer.from('hello');

  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  test('are on a majority before the reply, and reach the task', async () => {
    expect(await renew(note)).toMatchObject({ status: 404, text: 'upload not found' });
    expect(await store(note)).toMatchObject({ status: 200 });
    expect(holdersOf(note).length).toBeGreaterThanOrEqual(2);
    expect(await renew(note)).toMatchObject({ status: 200 });
    expect(await run('note', note, 'a%20note.txt')).toBe('a note.txt:hello\n');
    expect(await worker.json('/v1/uploads')).toEqual([
      { Digest: digestOf(note), Namespace: 'default', Size: 5, Jobs: ['note'] },
    ]);
    expect((await worker.request(`/v1/upload/${digestOf(note)}`)).text).toBe('hello');
  });

  test('are unpacked up to their own limit of files', async () => {
    const [small, large] = [archiveOf('a', 'sub/b'), archiveOf('a', 'b', 'c')];
    await Promise.all([store(small), store(large)]);
    expect(await run('small', small, 'dist.tar.gz//sub')).toBe('b:<sub/b>\n');
    expect(await run('large', large, 'dist.tar.gz')).toContain('too many files: 3 > 2');
  });

  test('reach the poststop task of a purged job', async () => {
    const [content, copy] = [Buffer.from('farewell'), join(cluster.directory, 'farewell')];
    await store(content);
    const Tasks = [
      { Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/sleep', args: ['600'] } },
      {
        Name: 'last',
        Driver: 'raw_exec',
        Lifecycle: { Hook: 'poststop' },
        Config: { command: '/bin/cp', args: ['local/f', copy] },
        Artifacts: [{ GetterSource: `upload::${digestOf(content)}/f` }],
      },
    ];
    await worker.put('/v1/jobs', { Job: { ID: 'purged', TaskGroups: [{ Name: 'g', Tasks }] } });
    await eventually(async () =>
      expect(await worker.json('/v1/job/purged/allocations')).toMatchObject([{ ClientStatus: 'running' }]),
    );
    await worker.request('/v1/job/purged?purge=true', { method: 'DELETE' });
    await eventually(() => expect(existsSync(copy)).toBe(true));
  });

  test('belong to a namespace, and need submit-job', async () => {
    await worker.request('/v1/namespace', { method: 'PUT', body: { Name: 'other' } });
    const Rules = 'namespace "other" { capabilities = ["submit-job"] } namespace "default" { policy = "read" }';
    await worker.request('/v1/acl/policy/other', { method: 'PUT', body: { Name: 'other', Rules } });
    const { SecretID: token } = await worker.put<{ SecretID: string }>('/v1/acl/token', {
      Type: 'client',
      Policies: ['other'],
    });
    expect(await store(note, { token })).toMatchObject({ status: 403 });
    expect(await renew(note, 'other')).toMatchObject({ status: 404 });
    const job = jobWith('theirs', note, 'f', 'other');
    await expect(worker.put('/v1/jobs', job)).rejects.toThrow('has no upload');
    await worker.put('/v1/job/theirs/plan', job);
    expect(await store(note, { token, namespace: 'other', body: Buffer.from('guess') })).toMatchObject({ status: 400 });
    expect(await store(note, { token, namespace: 'other' })).toMatchObject({ status: 200 });
    expect(await worker.json('/v1/uploads?namespace=other')).toMatchObject([{ Jobs: [] }]);
    const path = `/v1/upload/${digestOf(note)}`;
    expect(await worker.request(`${path}?namespace=other`, { method: 'DELETE' })).toMatchObject({ status: 200 });
    expect(await worker.request(path, { method: 'DELETE' })).toMatchObject({ status: 409 });
  });

  test('leave nothing if they are interrupted', async () => {
    const [content, body] = [randomBytes(1_000_000), new PassThrough()];
    const traces = () => servers.flatMap(filesOf).filter((name) => name.includes(hash('sha256', content)));
    const sent = store(content, { body });
    body.write(content.subarray(0, 500_000));
    await eventually(() => expect(traces()).toHaveLength(1));
    body.destroy(new Error('interrupted'));
    await expect(sent).rejects.toThrow('interrupted');
    await eventually(() => expect(traces()).toEqual([]));
  });

  test('have limits for one and for all', async () => {
    expect(await renew(randomBytes(2_000_001))).toMatchObject({
      status: 413,
      text: expect.stringContaining('max_size'),
    });
    expect(await store(randomBytes(2_000_000))).toMatchObject({ status: 200 });
    expect(await renew(randomBytes(1_000_000))).toMatchObject({
      status: 507,
      text: expect.stringContaining('max_total_size'),
    });
  });

  test('survive corrupt copies', async () => {
    await eventually(() => expect(holdersOf(note)).toHaveLength(3));
    const [first] = await worker.json<string[]>('/v1/agent/servers');
    writeFileSync(pathOf(servers.find(({ host }) => first === `${host}:4647`)!, note), 'jello');
    expect(await run('corrupt', note, 'f')).toBe('f:hello\n');
    await eventually(() => expect(holdersOf(note)).toHaveLength(3));
    for (const agent of servers) writeFileSync(pathOf(agent, note), agent === servers[0] ? note : 'hello again');
    expect((await worker.request(`/v1/upload/${digestOf(note)}`)).text).toBe('hello');
    await eventually(() => expect(holdersOf(note)).toHaveLength(3));
    for (const agent of servers) writeFileSync(pathOf(agent, note), 'jello');
    expect(await renew(note)).toMatchObject({ status: 404 });
    expect(await store(note)).toMatchObject({ status: 200 });
  });

  test('survive the loss of the leader, and reach a new server', async () => {
    const address = await worker.json<string>('/v1/status/leader');
    await servers.find(({ host }) => address === `${host}:4647`)!.powerOff();
    const later = Buffer.from('later');
    await eventually(async () => expect(await store(later)).toMatchObject({ status: 200 }));
    expect(await run('after', note, 'f')).toBe('f:hello\n');
    servers.push(await cluster.addServer({ name: 'new', seeds, server }).start());
    await eventually(() => expect([holdersOf(note).length, holdersOf(later).length]).toEqual([3, 3]));
  });

  test('are collected with their last job', async () => {
    await eventually(async () => {
      for (const id of ['note', 'corrupt', 'after'])
        await worker.request(`/v1/job/${id}?purge=true`, { method: 'DELETE' });
      await worker.request('/v1/system/gc', { method: 'PUT' });
      expect(holdersOf(note).map(({ name }) => name)).toEqual([]);
    });
  });
});
