import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { CSI_ATTACHMENTS, CSI_VOLUMES } from '@steppe/state/internal';
import { eventually, jobSpec } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { secretOf, startWorkerAgent } from '../kit/test-agent.js';
import { CsiAgent, NODE_ID, WRITER } from './csi-agent.js';

const may = (capability: string): string => `namespace "default" { capabilities = ["${capability}"] }`;
const PLUGINS = 'plugin { policy = "read" }';
const TOKENS = {
  list: may('csi-list-volume'),
  read: may('csi-read-volume'),
  write: may('csi-write-volume'),
  plugins: PLUGINS,
  admin: `${may('csi-write-volume')} ${PLUGINS}`,
  mount: `${may('csi-mount-volume')} ${PLUGINS}`,
};
const HIDDEN = { Secrets: { password: 'sesame' }, MountOptions: { FSType: 'ext4', MountFlags: ['key=sesame'] } };
const OK = { status: 200 };

const csi = new CsiAgent();
const send = csi.send.bind(csi);
beforeAll(() => csi.start(TOKENS));
beforeEach(() => {
  [csi.calls, csi.answers] = [[], {}];
  return csi.setNode({});
});
afterAll(() => csi.agent.stop());

const bodyOf = (ID: string, fields: object) => ({
  Volumes: [{ ID, Name: ID, PluginID: 'disks', RequestedCapabilities: [WRITER], ...fields }],
});
const create = (id: string, fields: object = {}) => send(`PUT volume/csi/${id}/create`, bodyOf(id, fields));
const register = (id: string, fields: object = {}) => send(`PUT volume/csi/${id}`, bodyOf(id, fields));
const get = <T = Record<string, unknown>>(path: string, token = 'root') => csi.agent.get<T>(`/v1/${path}`, token);
const ids = async (path: string, token?: string) => (await get<{ ID: string }[]>(path, token)).map(({ ID }) => ID);
const refusal = (text: string) => ({ status: 500, text: expect.stringContaining(text) });
const fail = (code: string) => () => ({ failure: { code, message: 'no luck' } });
const methods = () => csi.calls.map(({ method }) => method);
const lastRequest = () => csi.calls.at(-1)?.request;
const stored = (id: string) => csi.agent.state.snapshot().get(CSI_VOLUMES, `default/${id}`);

/** Lets an allocation use a volume. @returns a function that changes the allocation */
async function mount(volumeId: string) {
  const claim = { volumeId, readOnly: false, accessMode: WRITER.AccessMode, attachmentMode: WRITER.AttachmentMode };
  const allocation = await csi.agent.placeAllocation({ id: randomUUID(), jobId: 'web', csiClaims: [claim] });
  const row = {
    ...claim,
    namespace: 'default',
    nodeId: NODE_ID,
    nodeName: 'n1',
    pluginId: 'disks',
    status: 'attached',
  };
  await csi.agent.state.transact((tx) => tx.put(CSI_ATTACHMENTS, CSI_ATTACHMENTS.codec.decode(JSON.stringify(row))));
  return (changes: object) => csi.agent.placeAllocation({ ...allocation, ...changes });
}

/** The reply to a blocking query that began before a change. */
async function afterChange(path: string, change: () => Promise<unknown>): Promise<unknown> {
  const index = (await send(`GET ${path}`)).headers.get('x-nomad-index');
  const [reply] = await Promise.all([get(`${path}&index=${index}`), change()]);
  return reply;
}

describe('plugins', () => {
  test('show their instances, and only the jobs and allocations that the caller may read', async () => {
    const Nodes = {
      [NODE_ID]: { PluginID: 'disks', NodeInfo: { ID: 'vm', AccessibleTopology: { Segments: { zone: 'a' } } } },
    };
    const NodeJobs = { default: { plugin: { Expected: 1 } } };
    expect(await get('plugin/csi/disks')).toMatchObject({ Nodes, NodeJobs, Allocations: [{ JobID: 'plugin' }] });
    const hidden = await get('plugin/csi/disks', 'plugins');
    expect([hidden['Allocations'], hidden['NodeJobs'], hidden['NodesHealthy']]).toEqual([[], {}, 1]);
    expect(await get(`node/${NODE_ID}`)).toMatchObject({
      CSINodePlugins: { disks: Nodes[NODE_ID] },
      CSIControllerPlugins: { disks: { ControllerInfo: { SupportsExpand: true, SupportsClone: false } } },
    });
  });

  test('are counted from their nodes and jobs, and end with them', async () => {
    const withStatus = (status: 'down' | 'disconnected') =>
      afterChange('plugins?type=csi', () => csi.setNode({ status }));
    expect(await withStatus('disconnected')).toMatchObject([{ NodesHealthy: 0, NodesExpected: 1 }]);
    expect(await withStatus('down')).toMatchObject([{ NodesHealthy: 0, NodesExpected: 0 }]);
    const Job = jobSpec('nfs', { group: { Count: 2 }, task: { CSIPluginConfig: { ID: 'nfs', Type: 'controller' } } });
    expect(await afterChange('plugins?type=csi&prefix=n', () => send('PUT jobs', { Job }))).toMatchObject([
      { ID: 'nfs', ControllersExpected: 2, NodesExpected: 0 },
    ]);
    expect((await send('GET plugins?type=csi&per_page=1')).headers.get('x-nomad-nexttoken')).toBe('nfs');
    expect(await ids('plugins?type=csi&next_token=nfs')).toEqual(['nfs']);
    expect((await send('DELETE plugin/csi/nfs')).status).toBe(405);
    expect(await afterChange('plugins?type=csi&prefix=n', () => send('DELETE job/nfs?purge=true'))).toEqual([]);
  });
});

describe('writing a volume', () => {
  test('calls the plugin once for concurrent requests, and reveals no secret', async () => {
    for (const { text, json } of await Promise.all([create('once', HIDDEN), create('once', HIDDEN)])) {
      const volume = { ExternalID: 'vol-once', Schedulable: true, MountOptions: { MountFlags: ['[REDACTED]'] } };
      expect(json()).toMatchObject({ Volumes: [volume], Warnings: '' });
      expect(text + JSON.stringify(stored('once'))).not.toContain('sesame');
    }
    expect(csi.calls).toMatchObject([
      { request: { secrets: HIDDEN.Secrets, capabilities: [{ mountFlags: ['key=sesame'] }] } },
    ]);
  });

  test.each([
    ['missing volume id, missing plugin id, must include', { ID: '', PluginID: '', RequestedCapabilities: [] }],
    ['no CSI plugin named: none could be found', { PluginID: 'none' }],
    ['valid file name', { ID: '../x' }],
    ['longer than 128 bytes', { ID: 'x'.repeat(129) }],
    ['larger than 64 KiB', { Secrets: { a: 'x'.repeat(65_536) } }],
    ['nonexistent namespace', { Namespace: '*' }],
    ['only one of snapshot_id and clone_id', { SnapshotID: 'a', CloneID: 'b' }],
    ['does not support cloning', { CloneID: 'b' }],
    ['capacity_max cannot be less', { RequestedCapacityMin: 9, RequestedCapacityMax: 1 }],
    ['unknown volume access mode: wrong', { RequestedCapabilities: [{ ...WRITER, AccessMode: 'wrong' }] }],
    ['mount flags are redacted', { MountOptions: { MountFlags: ['[REDACTED]'] } }],
  ])('is refused before any call: %s', async (text, fields) => {
    expect(await create('bad', fields)).toMatchObject(refusal(text));
    expect(csi.calls).toEqual([]);
  });

  test('validates a registration, or says that it could not', async () => {
    csi.answers.ValidateVolumeCapabilities = fail('NOT_FOUND');
    expect(await register('old')).toMatchObject(refusal('controller validate volume: NOT_FOUND: no luck'));
    await csi.setNode({ status: 'down' });
    expect((await send('PUT volumes', bodyOf('old', {}))).text).toContain('not validated');
    expect(await get('volume/csi/old')).toMatchObject({ ExternalID: 'old', Schedulable: false });
  });

  test('keeps the secrets and mount options that an update omits', async () => {
    await create('kept', HIDDEN);
    expect(await register('kept', await get('volume/csi/kept'))).toMatchObject(OK);
    expect(await register('kept')).toMatchObject(OK);
    const capabilities = [{ fsType: 'ext4', mountFlags: ['key=sesame'] }];
    expect(lastRequest()).toMatchObject({ secrets: HIDDEN.Secrets, context: { share: 'kept' }, capabilities });
    const Context = { server: 'elsewhere' };
    expect(await register('kept', { Context })).toMatchObject(refusal('to be sent again'));
    expect(await register('kept', { Context, ...HIDDEN })).toMatchObject(OK);
  });

  test.each([
    ['external ID cannot be updated', { ExternalID: 'other' }],
    ['parameters cannot be updated', { Parameters: { a: 'b' } }],
    ['mount options while the volume is in use', HIDDEN],
    ['cannot remove capability', { RequestedCapabilities: [{ ...WRITER, AttachmentMode: 'block-device' }] }],
    ['less than or equal to current', { RequestedCapacityMax: 5 }],
  ])('refuses an update: %s', async (text, fields) => {
    await create('fixed', { RequestedCapacityMin: 10 });
    await mount('fixed');
    expect(await register('fixed', fields)).toMatchObject(refusal(text));
  });

  test('expands the storage once, and its nodes until they succeed', async () => {
    await create('grown', { RequestedCapacityMin: 10 });
    await mount('grown');
    csi.answers.NodeExpandVolume = fail('INTERNAL');
    expect(await create('grown', { RequestedCapacityMin: 20 })).toMatchObject(refusal('node n1 has not expanded it'));
    expect(stored('grown')).toMatchObject({ capacity: 20, needsNodeExpansion: true });
    csi.answers = {};
    await create('grown', { RequestedCapacityMin: 20 });
    expect(stored('grown')?.needsNodeExpansion).toBe(false);
    expect(methods()).toEqual(['CreateVolume', 'ControllerExpandVolume', 'NodeExpandVolume', 'NodeExpandVolume']);
  });

  test('never creates a second volume on the same storage', async () => {
    const replies = await Promise.all([create('twin'), create('twin', { Namespace: 'team' })]);
    expect(replies.filter(({ status }) => status !== 200)).toMatchObject([refusal('a volume in another namespace')]);
    expect(methods()).toEqual(['CreateVolume']);
    expect(await create('third', { Name: 'twin', Parameters: { a: 'b' } })).toMatchObject(refusal('another name'));
  });
});

describe('removing a volume', () => {
  test('never touches one in use, and waits for one that is being released', async () => {
    await create('busy');
    const change = await mount('busy');
    for (const rest of ['', '?force=true', '/delete', `/detach?node=${NODE_ID}`]) {
      expect(await send(`DELETE volume/csi/busy${rest}`)).toMatchObject(refusal('volume in use: busy'));
    }
    await change({ desiredStatus: 'stop' });
    const detached = send(`DELETE volume/csi/busy/detach?node=${NODE_ID}`);
    await change({ desiredStatus: 'stop', clientStatus: 'complete' });
    expect([await detached, await send('DELETE volume/csi/busy/delete')]).toMatchObject([OK, OK]);
    expect([...new Set(methods())]).toEqual(['CreateVolume', 'ConfirmRelease', 'DeleteVolume']);
    expect(await send('DELETE volume/csi/busy')).toMatchObject(refusal('volume not found: busy'));
  });

  test('spares storage that another volume names', async () => {
    await create('share');
    const { text } = await register('subdir', { ExternalID: 'vol-share', Context: { path: 'a' }, Namespace: 'team' });
    expect(text).toContain('has the same external ID');
    expect(await send('DELETE volume/csi/share/delete')).toMatchObject(refusal('would lose its data'));
    expect((await send('DELETE namespace/team')).text).toContain('has volumes associated with it');
    await send('DELETE volume/csi/subdir?namespace=team');
    expect(methods()).not.toContain('DeleteVolume');
    expect(await send('DELETE volume/csi/share/delete')).toMatchObject(OK);
  });

  test('keeps new users away during the call, and finishes it without the caller', async () => {
    await create('slow');
    const [plugin, caller] = [new EventEmitter(), new AbortController()];
    csi.answers.DeleteVolume = async () => {
      caller.abort();
      await once(plugin, 'answer');
    };
    const init = { method: 'DELETE', token: 'root', signal: caller.signal };
    await expect(csi.agent.request('/v1/volume/csi/slow/delete', init)).rejects.toMatchObject({ name: 'AbortError' });
    expect(await get('volume/csi/slow')).toMatchObject({ Deleting: true, Schedulable: false });
    // Without a controller, nothing but the mark stops a registration.
    await csi.setNode({ status: 'disconnected' });
    expect(await register('late', { ExternalID: 'vol-slow' })).toMatchObject(refusal('is being deleted'));
    plugin.emit('answer');
    await eventually(async () => expect(stored('slow')).toBeUndefined());
  });
});

test('lists have namespaces, prefixes, pages, filters and blocking queries', async () => {
  for (const id of ['l1', 'l2']) await create(id);
  await create('l3', { Namespace: 'team' });
  const list = 'volumes?type=csi&prefix=l';
  expect(await ids(`${list}&namespace=*`, 'list')).toEqual(['l1', 'l2']);
  const token = (await send(`GET ${list}&namespace=*&per_page=1`)).headers.get('x-nomad-nexttoken');
  expect(await ids(`${list}&namespace=*&next_token=${token}`)).toEqual(['l2', 'l3']);
  expect(await ids(`${list}&filter=Name=="l2"`)).toEqual(['l2']);
  expect(await ids(`${list}&plugin_id=other`)).toEqual([]);
  expect(await afterChange(`${list}&node_id=${NODE_ID}`, () => mount('l1'))).toMatchObject([
    { ID: 'l1', CurrentWriters: 1, AccessMode: WRITER.AccessMode },
  ]);
  expect(await afterChange('volume/csi/l1?', () => csi.setNode({ status: 'disconnected' }))).toMatchObject({
    Schedulable: false,
    Allocations: [{ JobID: 'web' }],
    Attachments: [{ NodeID: NODE_ID, Status: 'attached' }],
  });
  const search = async (Context: string, Prefix: string) =>
    (await send('PUT search?namespace=*', { Context, Prefix }, 'mount')).json();
  expect(await search('volumes', 'l')).toMatchObject({ Matches: { volumes: ['l1', 'l2'] } });
  expect(await search('plugins', 'd')).toMatchObject({ Matches: { plugins: ['disks'] } });
});

test.each([
  ['GET plugin/csi/disks', 'plugins admin mount'],
  ['GET volumes?type=csi', 'list read mount'],
  ['GET volumes/external', 'list read mount'],
  ['GET volumes/snapshot', 'list read mount'],
  ['GET volume/csi/none', 'read mount'],
  ['PUT volume/csi/none', 'admin'],
  ['PUT volume/csi/none/create?namespace=team', ''],
  ['PUT volumes/snapshot', 'admin'],
  ['DELETE volumes/snapshot', 'admin'],
  ['DELETE volume/csi/none', 'write admin'],
  ['DELETE volume/csi/none/delete', 'admin'],
  ['DELETE volume/csi/none/detach?node=a', 'mount'],
])('%s admits: %s', async (line, admitted) => {
  const body = line.startsWith('PUT') ? { Volumes: [{}] } : undefined;
  const passed: string[] = [];
  for (const token of Object.keys(TOKENS)) if ((await send(line, body, token)).status !== 403) passed.push(token);
  expect(passed.join(' ')).toBe(admitted);
});

test('a filter on what the list of volumes lacks needs the permission to read them', async () => {
  await create('filtered');
  const status = async (filter: string, token: string) =>
    (await send(`GET volumes?type=csi&filter=${filter}`, undefined, token)).status;
  const guess = 'Context.server=="a"';
  expect([await status(guess, 'read'), await status(guess, 'list')]).toEqual([200, 403]);
  expect(await status('PluginID=="disks"', 'list')).toBe(200);
});

test('the namespace of each volume in a request is checked', async () => {
  expect((await send('PUT volume/csi/a', { Volumes: [{}, { Namespace: 'team' }] }, 'admin')).status).toBe(403);
});

test('a snapshot gets the secrets of its volume and of the header, also through another agent', async () => {
  await create('source', HIDDEN);
  const { Members } = await get<{ Members: { Tags: { port: string } }[] }>('agent/members');
  const servers = [`127.0.0.1:${Members[0]?.Tags.port}`];
  const worker = await startWorkerAgent({ tokens: {}, settings: { client: { servers } } });
  const take = (secrets: string, PluginID = '') =>
    worker.request('/v1/volumes/snapshot', {
      method: 'POST',
      token: 'root',
      headers: { 'X-Nomad-CSI-Secrets': secrets },
      body: JSON.stringify({ Snapshots: [{ SourceVolumeID: 'source', Name: 'daily', PluginID }] }),
    });
  try {
    await eventually(async () =>
      expect((await take('a=b==,c=d')).json()).toMatchObject({ Snapshots: [{ CreateTime: 2 }] }),
    );
    expect(lastRequest()).toMatchObject({
      externalId: 'vol-source',
      secrets: { password: 'sesame', a: 'b==', c: 'd' },
    });
    expect(await take('sesame')).toMatchObject({ status: 400, text: expect.not.stringContaining('sesame') });
    expect(await take('', 'other')).toMatchObject(refusal('belongs to plugin disks'));
  } finally {
    await worker.stop();
  }
});

test('a root key stays until the secrets of volumes are encrypted with a newer one', async () => {
  await create('rekeyed', HIDDEN);
  const remove = `DELETE operator/keyring/key/${stored('rekeyed')?.keyId}?force=true`;
  await send('PUT operator/keyring/rotate');
  expect((await send(remove)).text).toContain('root key in use');
  await send('PUT operator/keyring/rotate?full=true');
  await eventually(async () => expect(await send(remove)).toMatchObject(OK));
  await send('DELETE volume/csi/rekeyed/delete');
  expect(lastRequest()).toEqual({ externalId: 'vol-rekeyed', secrets: HIDDEN.Secrets });
});

test('events of volumes and plugins need their own permissions, and have no secrets', async () => {
  const readUntil = async (topic: string, token: string, end: string): Promise<string> => {
    expect((await send(`GET event/stream?topic=${topic}`, undefined, 'list')).status).toBe(403);
    const headers = { 'X-Nomad-Token': secretOf(token) };
    const { body } = await fetch(`${csi.agent.url}/v1/event/stream?topic=${topic}&index=1`, { headers });
    let text = '';
    for await (const chunk of body ?? []) {
      text += Buffer.from(chunk as Uint8Array).toString();
      if (text.includes(end)) break;
    }
    return text;
  };
  await create('watched', HIDDEN);
  await (await mount('watched'))({ clientStatus: 'complete' });
  await send('DELETE volume/csi/watched');
  const text = await readUntil('CSIVolume:watched', 'read', 'CSIVolumeDeregistered');
  expect([...new Set(text.match(/CSIVolume\w+/g))]).toEqual([
    'CSIVolumeRegistered',
    'CSIVolumeClaim',
    'CSIVolumeDeregistered',
  ]);
  expect(text).not.toContain('sesame');
  expect(await readUntil('CSIPlugin', 'plugins', '"NodesHealthy":1')).toContain('JobRegistered');
});

test('jobs are warned about a capability that their volume lacks, and about canaries with one writer', async () => {
  await create('db');
  const warnings = async (AccessMode: string, Canary: number): Promise<string> => {
    const group = { Update: { Canary }, Volumes: { data: { Type: 'csi', Source: 'db', ...WRITER, AccessMode } } };
    return (await send('PUT validate/job', { Job: jobSpec('db', { group }) })).json()['Warnings'];
  };
  expect(await warnings('single-node-writer', 0)).toBe('');
  expect(await warnings('single-node-writer', 1)).toMatch(/^1 warning.*allows one writer/s);
  expect(await warnings('multi-node-multi-writer', 1)).toMatch(/^1 warning.*not among its capabilities/s);
});

test('the eviction of a controller names the volumes whose secrets it could get', async () => {
  await create('exposed', HIDDEN);
  await create('plain');
  const { text } = await send(`PUT node/${NODE_ID}/evict`);
  expect(text).toContain('CSI volume: exposed');
  expect(text).not.toContain('CSI volume: plain');
});

test('an empty list of snapshots succeeds', async () => {
  const reply = await send('PUT volumes/snapshot', {});
  expect([reply.status, reply.json()]).toMatchObject([200, { Snapshots: [] }]);
});
