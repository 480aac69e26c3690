import { afterEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { join } from 'node:path';
import { agentNames } from '../completion/agent-names.js';
import { createCommandClient } from '../shared/command.js';
import { CSI_PLUGIN, csiFileOf, csiVolumeOf } from '../testing/csi-shapes.js';
import { allocOf } from '../testing/job-shapes.js';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';
import { secretsHeader } from './secret-flag.js';

const NODE = 'fb2170a8-4444-4444-8444-000000000004';
const HOST = { ID: 'dbdb0d9a-3333-4333-8333-000000000003', Name: 'logs', Namespace: 'default', NodeID: NODE };
const DB = csiVolumeOf('db', {
  MountOptions: { FSType: 'xfs', MountFlags: ['[REDACTED]'] },
  Topologies: [null, { Segments: { zone: 'a' } }],
  Attachments: [{ NodeID: NODE, NodeName: 'alder', Status: 'detaching', Problem: 'device busy\n' }],
});
const DENIED = { status: 403, body: 'Permission denied' };

let agent: ScriptedAgent | undefined;
async function start(script: Script = {}, csi = [DB, csiVolumeOf('db-backup')]): Promise<ScriptedAgent> {
  agent = await startScriptedAgent({
    'GET /v1/volumes': ({ query }) => ({ body: query['type'] === 'csi' ? csi : [HOST] }),
    'GET /v1/volume/csi/db': DB,
    'GET /v1/plugins': [CSI_PLUGIN],
    'GET /v1/plugin/csi/ceph': CSI_PLUGIN,
    ...script,
  });
  return agent;
}
afterEach(() => agent?.stop());
const writes = () => agent?.seen().filter((request) => !request.startsWith('GET'));

test.each([
  ['create', 'PUT /v1/volume/csi/db/create', 'Created external volume disk-db with ID db\n'],
  ['register', 'PUT /v1/volume/csi/db', 'Volume "db" registered\n'],
])('%s reads standard input, whose namespace wins, and prints warnings', async (command, route, out) => {
  const { run, requests } = await start({ [route]: { Volumes: [DB], Warnings: '1 warning:\n\n* careful' } });
  const result = await run(`volume ${command}`, ['-namespace=a', '-'], csiFileOf('db', 'namespace = "b"\nsize = 1'));
  expect(result).toEqual({
    code: 0,
    out,
    error: 'Warning: -: At 6:1: unknown key "size" is ignored\nWarning: careful\n',
  });
  expect(requests).toMatchObject([{ query: { namespace: 'b' }, body: { Volumes: [{ Secrets: { key: 'sesame' } }] } }]);
});

test('create says if the volume already existed', async () => {
  const { run } = await start({
    'PUT /v1/volume/csi/db/create': { Volumes: [{ ...DB, CreateIndex: 7, ModifyIndex: 9 }] },
  });
  expect((await run('volume create', ['-'], csiFileOf('db'))).out).toBe('Updated external volume disk-db with ID db\n');
});

test.each(['-type=csi', '-type=csi -json', '-json', '-json=false'])(
  'create accepts the example of init %s',
  async (flags) => {
    const file = join(createTempDirectory(), 'example');
    const route = flags.includes('csi') ? 'PUT /v1/volume/csi/database/create' : 'PUT /v1/volume/host/create';
    const { run } = await start({ [route]: { Volumes: [DB], Volume: HOST } });
    await runInMemory(['volume', 'init', ...flags.split(' '), file]);
    expect(await run('volume create', ['-detach', file])).toMatchObject({ code: 0, error: '' });
  },
);

test('status prefers the exact ID, and shows what an attachment waits for', async () => {
  const { run } = await start();
  const pending = /Pending Attachments\n.*\ndb +fb2170a8 +alder +detaching +device busy\\n\n/;
  const { out } = await run('volume status', ['db']);
  expect(out).toMatch(/= 10 MiB\n[^]*= fs_type: xfs flags: \[REDACTED\]\n\nTopologies\n.*\n01 +zone=a\n/);
  expect(out).toMatch(pending);
  expect((await run('volume status')).out).toMatch(pending);
  expect((await run('volume status', ['d'])).error).toMatch(/multiple volumes[^]*db-backup/);
  expect(JSON.parse((await run('volume status', ['-json'])).out)).toHaveLength(3);
});

test.each([
  ['host', 0, /^Dynamic Host Volumes\n.*\n.*\n$/],
  ['csi', 0, /^Container Storage Interface\n/],
  ['no', 1, /^$/],
])('status with a token for %s volumes', async (type, code, out) => {
  const body = [type === 'csi' ? DB : HOST];
  const { run } = await start({ 'GET /v1/volumes': ({ query }) => (query['type'] === type ? { body } : DENIED) });
  expect(await run('volume status')).toMatchObject({ code, out: expect.stringMatching(out) });
});

test('the verbose list follows the pages of external volumes', async () => {
  const first = { Volumes: [{ ExternalID: 'a', PublishedExternalNodeIDs: ['vm'] }], NextToken: '1' };
  const last = { Volumes: [{ ExternalID: 'b', IsAbnormal: true, Status: 'full' }], NextToken: '' };
  const { run } = await start({
    'GET /v1/volumes/external': ({ query }) => ({ body: query['next_token'] ? last : first }),
  });
  expect((await run('volume status', ['-verbose'])).out).toMatch(/\na +OK +vm\nb +Abnormal \(full\) +<none>\n$/);
});

test.each([
  ['delete db', 'csi/db/delete'],
  ['delete db-b', 'csi/db-b/delete'],
  ['delete dbdb0d9a', `host/${HOST.ID}`],
  ['delete -type=host db', `host/${HOST.ID}`],
  ['deregister db-b', 'csi/db-b'],
  ['detach db alder', `csi/db/detach?node=${NODE}`],
])('volume %s addresses %s', async (line, path) => {
  const [command, ...args] = line.split(' ');
  await (await start()).run(`volume ${command}`, args);
  expect(writes()?.map((each) => each.replace(/\?(?:namespace|force).*/, ''))).toEqual([`DELETE /v1/volume/${path}`]);
});

test('a repeated deletion hits neither a longer ID nor a host volume', async () => {
  const { run } = await start({}, [csiVolumeOf('db-backup')]);
  expect(await run('volume delete', ['db'])).toMatchObject({ code: 1, error: expect.stringContaining('-type=host') });
  expect(writes()).toEqual([]);
});

test('a forced deregistration asks first', async () => {
  const { run } = await start();
  for (const answer of ['n\n', 'y\n']) await run('volume deregister', ['-force', 'db'], answer);
  expect(writes()).toEqual(['DELETE /v1/volume/csi/db?force=true']);
});

test('snapshots are created, listed and deleted', async () => {
  const Snapshots = [{ ID: 's1', ExternalSourceVolumeID: 'disk-db', SizeBytes: 1024, CreateTime: 60, IsReady: true }];
  const { run, requests } = await start({
    'PUT /v1/volumes/snapshot': { Snapshots },
    'GET /v1/volumes/snapshot': { Snapshots, NextToken: 'next' },
    'DELETE /v1/volumes/snapshot': () => ({ body: '' }),
  });
  const { out } = await run('volume snapshot create', ['-secret=a=b=', '-parameter=c=d', 'db', 'daily']);
  expect(out).toMatch(/\ns1 +disk-db +1.0 KiB +1970-01-01T00:01:00Z +true\n$/);
  expect(requests.at(-1)?.body).toEqual({
    Snapshots: [{ SourceVolumeID: 'db', Name: 'daily', Secrets: { a: 'b=' }, Parameters: { c: 'd' } }],
  });
  expect((await run('volume snapshot list')).out).toContain('-page-token=next');
  expect(requests.at(-1)?.query).toEqual({ plugin_id: 'ceph', per_page: '30' });
  expect(await run('volume snapshot delete', ['ceph', 's1'])).toEqual({ code: 0, out: '', error: '' });
});

test('secrets go into a header, and not into errors', () => {
  expect(secretsHeader({ secret: ['a=ë', 'c=d='] }).headers).toEqual({ 'X-Nomad-CSI-Secrets': 'a=\u00C3\u00AB,c=d=' });
  for (const secret of ['sesame', 'a=open,sesame', 'a=sesame\n']) {
    expect(() => secretsHeader({ secret: [secret] })).toThrow(/^-secret must(?!.*sesame)/);
  }
});

test('plugin status lists only the capabilities that the plugin has, and why an instance is unhealthy', async () => {
  const { out } = await (await start()).run('plugin status', ['-verbose', 'ce']);
  expect(out).toContain('Controller Capabilities\n  LIST_VOLUMES\n\nAccessible Topologies');
  expect(out).toMatch(/Unhealthy Instances\n.*\nb +node +no monitors\n/);
});

test('status finds a volume without the permission for plugins, and shells complete both types', async () => {
  const lists = ['jobs', 'allocations', 'evaluations', 'deployments', 'nodes', 'namespaces', 'node/pools'];
  const empty = Object.fromEntries(lists.map((list) => [`GET /v1/${list}`, []]));
  const { run, address } = await start({ ...empty, 'GET /v1/plugins': () => DENIED });
  expect((await run('status', ['db'])).out).toContain('disk-db');
  const complete = agentNames(() => createCommandClient({ flags: { address }, io: { environment: {} } }));
  expect(await complete('volume id', 'db')).toEqual([HOST.ID, 'db', 'db-backup']);
});

test('alloc status shows the volume of its index, without the mount flags', async () => {
  const data = { Type: 'csi', Source: 'db', PerAlloc: true, ReadOnly: true, MountOptions: { MountFlags: ['sesame'] } };
  const group = { Name: 'app', Volumes: { data }, Tasks: [{ Name: 'main', VolumeMounts: [{ Volume: 'data' }] }] };
  const alloc = allocOf({ ID: NODE, Name: 'web.app[2]', Job: { TaskGroups: [group] }, TaskStates: { main: {} } });
  const { run } = await start({
    'GET /v1/allocations': [alloc],
    [`GET /v1/allocation/${NODE}`]: alloc,
    'GET /v1/volume/csi/db[2]': DB,
  });
  expect((await run('alloc status', [NODE])).out).toContain('CSI Volumes:\nID     Read Only\ndb[2]  true\n');
  expect((await run('alloc status', ['-verbose', NODE])).out).toMatch(
    /\ndata +db\[2\] +ceph .* xfs flags: \[REDACTED\]\n/,
  );
});
