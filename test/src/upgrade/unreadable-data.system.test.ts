import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { isAlive } from '@steppe/runtime/internal';
import { LmdbEngine, type Mutation, type StateImage } from '@steppe/state';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { MANAGEMENT_TOKEN } from './region-operator.js';
import { startRelease } from './release-agents.js';
import { emptyRegion } from './stored-regions.js';

// The tests are the steps of one story: rows are corrupt while tasks run, and an operator repairs them.

const host = ownLoopbackHost();
const AGENT = { name: 'a', host, server: 'bootstrap_expect = 1', client: '' };
const region = emptyRegion(host);
/** Each is named after the record of it that gets corrupted. */
const JOBS = ['allocation', 'version', 'job', 'record', 'run', 'nothing'] as const;
const tasks = new Map<string, { readonly id: string; readonly output: string }>();
const tokens = { policy: '', role: '', unaffected: '' };
let nodeId = '';
let runRecord = '';

const submit = (ID: string) => {
  const task = {
    Name: 'main',
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', 'echo $$; exec sleep 3600'] },
  };
  return region.put('/v1/jobs', { Job: { ID, Type: 'batch', TaskGroups: [{ Name: 'g', Tasks: [task] }] } });
};
const idOf = (job: string): string => tasks.get(job)?.id ?? '';
const readOutput = (id: string): string =>
  readFileSync(join(region.cluster.directory, 'a/alloc', id, 'alloc/logs/main.stdout.0'), 'utf8');
const statusWith = async (token: string): Promise<number> => (await region.request('/v1/jobs', { token })).status;
const logged = (): string => region.cluster.agent('a').program.output;

/** Only while the agent is stopped, because it may remove a directory during the search. */
function fileNamed(end: string): string {
  const found = readdirSync(region.cluster.directory, { recursive: true, encoding: 'utf8' }).find((path) =>
    path.endsWith(end),
  );
  return join(region.cluster.directory, found ?? end);
}

function expectUntouched(...jobs: readonly string[]): void {
  for (const job of jobs) {
    const output = readOutput(idOf(job));
    expect([job, output, isAlive(Number(output))]).toEqual([job, tasks.get(job)?.output, true]);
  }
}

/** Cuts off the end of rows. @param rows - table, and the beginning of the key */
async function truncate(rows: readonly (readonly [string, string])[]): Promise<void> {
  const engine = new LmdbEngine({ folder: dirname(fileNamed('state.mdb')) }, { logger: silentLogger });
  let tables: StateImage['tables'] = new Map();
  await engine.open({ reset: (image) => void ({ tables } = image), commit: () => undefined });
  await engine.append(
    rows.flatMap(([table, prefix]) =>
      (tables.get(table)?.rows ?? [])
        .filter(({ key }) => key.startsWith(prefix))
        .map(
          ({ key, value, createIndex }): Mutation => ({
            op: 'put',
            table,
            key,
            value: value.slice(0, -5),
            createIndex,
          }),
        ),
    ),
  );
  await engine.close();
}

beforeAll(async () => {
  await startRelease(region.cluster, root, AGENT);
  await region.bootstrapAcl(MANAGEMENT_TOKEN);
  for (const [Name, policy] of [
    ['grant', 'read'],
    ['ban', 'deny'],
    ['ban-of-role', 'deny'],
  ]) {
    await region.put(`/v1/acl/policy/${Name}`, { Name, Rules: `namespace "default" { policy = "${policy}" }` });
  }
  await region.put('/v1/acl/role', { Name: 'banned', Policies: [{ Name: 'ban-of-role' }] });
  const token = async (more: object): Promise<string> =>
    (await region.put<{ SecretID: string }>('/v1/acl/token', { Type: 'client', Policies: ['grant'], ...more }))
      .SecretID;
  tokens.policy = await token({ Policies: ['grant', 'ban'] });
  tokens.role = await token({ Roles: [{ Name: 'banned' }] });
  tokens.unaffected = await token({});
  await region.put('/v1/var/a', { Items: { a: 'b' } });
  await Promise.all(JOBS.map(submit));
  for (const job of JOBS) {
    const [{ ID: id, NodeID } = { ID: '', NodeID: '' }] = await region.allocations(job, 'running', 1);
    await eventually(() => expect(readOutput(id)).toMatch(/\n$/));
    tasks.set(job, { id, output: readOutput(id) });
    nodeId = NodeID;
  }
  await region.cluster.agent('a').stop('SIGTERM');
  await truncate([
    ['allocations', idOf('allocation')],
    ['job_versions', 'default/version '],
    ['jobs', 'default/job'],
    ['nodes', nodeId],
    ['acl_roles', ''],
    ['acl_bootstrap', ''],
    ['variables', ''],
  ]);
  writeFileSync(fileNamed(`${idOf('record')}.json`), '{"format":1,"allo');
  runRecord = fileNamed(`${idOf('run')}/main/run.json`);
  writeFileSync(runRecord, '{"run":"x","pid":7}');
  await startRelease(region.cluster, root, AGENT);
  await region.until<readonly { Status: string }[]>('/v1/nodes', ([node]) => node?.Status === 'ready');
});

afterAll(() => region.cluster.stop());

test('the agent starts, and reports what it cannot read', async () => {
  const rows = await region.json<readonly { Table: string }[]>('/v1/operator/state/unreadable');
  // The node has registered again.
  expect(rows.map(({ Table }) => Table).toSorted()).toEqual([
    'acl_bootstrap',
    'acl_roles',
    'allocations',
    'job_versions',
    'jobs',
    'variables',
  ]);
  for (const name of [`table=allocations key=${idOf('allocation')}`, `${idOf('record')}.json`, 'run.json']) {
    await eventually(() => expect(logged()).toMatch(new RegExp(`\\[ERROR\\].*${name}`)));
  }
  await region.until<{ Gauges: readonly { Name: string; Value: number }[] }>('/v1/metrics', ({ Gauges }) => {
    const valueOf = (end: string): number | undefined => Gauges.find(({ Name }) => Name.endsWith(end))?.Value;
    return valueOf('state.unreadable_rows') === 6 && valueOf('client.unreadable_records') === 1;
  });
  expect(readFileSync(`${runRecord}.unreadable`, 'utf8')).toBe('{"run":"x","pid":7}');
});

test('tasks and their data stay, although schedulers and garbage collection run', async () => {
  for (const job of ['allocation', 'version', 'nothing']) await region.put(`/v1/job/${job}/evaluate`, {});
  await region.put(`/v1/node/${nodeId}/evaluate`, {});
  await eventually(() => {
    for (const table of ['allocations', 'jobs', 'job_versions'])
      expect(logged()).toContain(`of ${table} cannot be read`);
  });
  await region.put('/v1/system/gc', {});
  // The node has received its list of allocations when it runs a new one.
  await submit('later');
  await region.allocations('later', 'running', 1);
  await Promise.all(
    ['jobs', 'jobs/statuses', 'allocations', `node/${nodeId}/allocations`].map((path) => region.json(`/v1/${path}`)),
  );
  expectUntouched('allocation', 'version', 'job', 'record', 'nothing');
  expect(await region.json('/v1/job/allocation/allocations')).toEqual([]);
});

test('nobody gains rights, and a variable is not taken for a missing one', async () => {
  expect(await Promise.all([tokens.role, tokens.unaffected].map(statusWith))).toEqual([500, 200]);
  expect((await region.request('/v1/acl/bootstrap', { method: 'PUT', token: '' })).status).toBe(400);
  expect((await region.request('/v1/var/a', { token: MANAGEMENT_TOKEN })).status).toBe(500);
  await expect(region.put('/v1/var/a?lock-acquire', { Items: { c: 'd' } })).rejects.toThrow('cannot be read');
  await region.cluster.agent('a').stop('SIGTERM');
  await truncate([['acl_policies', 'ban']]);
  await startRelease(region.cluster, root, AGENT);
  expect(await Promise.all([tokens.policy, tokens.unaffected].map(statusWith))).toEqual([500, 200]);
});

test('writing an object again repairs it, and an allocation ends only when its row is discarded', async () => {
  await region.put('/v1/acl/policy/ban', { Name: 'ban', Rules: 'namespace "default" { policy = "deny" }' });
  expect(await statusWith(tokens.policy)).toBe(403);
  await region.put('/v1/var/a', { Items: { a: 'c' } });
  expect(await region.json('/v1/var/a')).toMatchObject({ Items: { a: 'c' } });
  const discard = (table: string, key: string) =>
    region.request(`/v1/operator/state/unreadable?table=${table}&key=${encodeURIComponent(key)}`, {
      method: 'DELETE',
      token: MANAGEMENT_TOKEN,
    });
  expect((await discard('jobs', 'default/nothing')).status).toBe(400);
  expect((await discard('job_versions', 'default/version 00000000000000')).text).toContain('submit or purge the job');
  await Promise.all(['job', 'version'].map(submit));
  expect(await region.json('/v1/job/version')).toMatchObject({ Version: 1, TaskGroups: [{ Name: 'g' }] });
  expectUntouched('allocation');
  expect((await discard('allocations', idOf('allocation'))).status).toBe(200);
  await eventually(() => expect(isAlive(Number(tasks.get('allocation')?.output))).toBe(false));
  await eventually(async () =>
    expect(JSON.stringify(await region.json('/v1/agent/self'))).toContain(idOf('allocation')),
  );
  expect(readOutput(idOf('allocation'))).toBe(tasks.get('allocation')?.output);
  expectUntouched('job', 'record', 'nothing');
});
