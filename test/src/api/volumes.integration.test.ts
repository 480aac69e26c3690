import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { secretOf, startDevAgent, type TestAgent } from '../kit/test-agent.js';

interface Volume {
  readonly ID: string;
  readonly Name: string;
  readonly NodeID: string;
  readonly State: string;
  readonly HostPath: string;
}

const TOKENS = {
  creator: 'namespace "default" { capabilities = ["host-volume-create", "host-volume-read"] }',
  deleter: 'namespace "default" { capabilities = ["host-volume-delete"] }',
} as const;

const directory = createTempDirectory();
let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent({ tokens: TOKENS });
});
afterAll(() => agent.stop());

async function send(method: string, path: string, token = 'root', body?: unknown) {
  const { status, text } = await agent.request(path, {
    method,
    token,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return { status, text };
}
const write = (what: 'create' | 'register', Volume: object, token?: string) =>
  send('PUT', `/v1/volume/host/${what}`, token, { Volume });

async function create(volume: object): Promise<Volume> {
  const { status, text } = await write('create', volume);
  expect([status, status === 200 ? '' : text]).toEqual([200, '']);
  return (JSON.parse(text) as { readonly Volume: Volume }).Volume;
}

/** Resolves with the volume once its node offers it. */
async function ready(id: string): Promise<Volume> {
  for (let index = '0'; ; ) {
    const reply = await agent.request(`/v1/volume/host/${id}?index=${index}&wait=10s`, { token: 'root' });
    const volume = reply.json() as Volume;
    if (volume.State === 'ready') return volume;
    index = reply.headers.get('x-nomad-index') ?? '0';
  }
}

test('a request without a volume is refused as one without a name', async () => {
  for (const body of [null, {}]) {
    const reply = await send('PUT', '/v1/volume/host/create', 'root', body);
    expect(reply).toEqual({ status: 500, text: expect.stringContaining('missing name') });
  }
});

describe('a volume', () => {
  test('is a new directory of a node until it is deleted', async () => {
    const { ID } = await create({ Name: 'uploads', Parameters: { mode: '0750' } });
    const { HostPath, NodeID } = await ready(ID);
    expect(statSync(HostPath).mode & 0o777).toBe(0o750);
    writeFileSync(join(HostPath, 'file'), 'x');
    expect((await agent.request(`/v1/node/${NodeID}`, { token: 'root' })).json()).toMatchObject({
      HostVolumes: { uploads: { ID, Name: 'uploads', Path: HostPath, ReadOnly: false } },
    });
    const { text } = await send('GET', `/v1/volumes?type=host&prefix=${ID.slice(0, 8)}`, 'creator');
    expect(JSON.parse(text)).toMatchObject([{ ID, Name: 'uploads', PluginID: 'mkdir', State: 'ready' }]);
    expect((await send('DELETE', `/v1/volume/host/${ID}`, 'creator')).status).toBe(403);
    expect((await send('DELETE', `/v1/volume/host/${ID}`, 'deleter')).status).toBe(200);
    expect(existsSync(HostPath)).toBe(false);
    expect(await send('GET', `/v1/volume/host/${ID}`)).toEqual({ status: 404, text: 'volume not found' });
    // Nomad answers a second deletion with this status, too.
    expect(await send('DELETE', `/v1/volume/host/${ID}`, 'deleter')).toEqual({
      status: 500,
      text: `no such volume: ${ID}`,
    });
  });

  test('can be an existing directory, which stays when it is deleted', async () => {
    const nodes = (await agent.request('/v1/nodes', { token: 'root' })).json() as readonly { readonly ID: string }[];
    const volume = { Name: 'own', NodeID: nodes[0]?.ID, HostPath: directory };
    const { status, text } = await write('register', volume);
    expect(status).toBe(200);
    const { ID } = (JSON.parse(text) as { readonly Volume: Volume }).Volume;
    expect(await ready(ID)).toMatchObject({ HostPath: directory, PluginID: '' });
    expect((await send('DELETE', `/v1/volume/host/${ID}`)).status).toBe(200);
    expect(existsSync(directory)).toBe(true);
    expect(await write('register', { ...volume, HostPath: `${directory}/none` })).toEqual({
      status: 500,
      text: `could not verify host path for "own": stat ${directory}/none: no such file or directory`,
    });
  });
});

test.each(['/', '/delete'])('the suffix %s after an ID or operation is ignored', async (suffix) => {
  const body = { Volume: { Name: `suffix-${suffix.length}` } };
  expect((await send('PUT', `/v1/volume/host/register${suffix}`, 'creator', body)).status).toBe(403);
  const { text } = await send('POST', `/v1/volume/host/create/x${suffix}`, 'creator', body);
  const { ID, HostPath } = (JSON.parse(text) as { readonly Volume: Volume }).Volume;
  const path = `/v1/volume/host/${ID}${suffix}`;
  expect(JSON.parse((await send('GET', path, 'creator')).text)).toMatchObject({ ID });
  expect((await send('DELETE', path, 'creator')).status).toBe(403);
  expect((await send('DELETE', path, 'deleter')).status).toBe(200);
  expect(existsSync(HostPath)).toBe(false);
});

test('events tell readers of volumes about each one that is created, ready or deleted', async () => {
  const path = '/v1/event/stream?topic=HostVolume:watched';
  expect((await send('GET', path, 'deleter')).status).toBe(403);
  for (const more of ['namespace=other', 'topic=Job', 'topic=ACLToken', 'topic=*']) {
    expect((await send('GET', `${path}&${more}`, 'creator')).status).toBe(403);
  }
  const stream = await fetch(`${agent.url}${path}&namespace=*`, { headers: { 'X-Nomad-Token': secretOf('creator') } });
  const { NodeID } = await create({ Name: 'unwatched' });
  expect((await write('register', { Name: 'watched', NodeID, HostPath: `${directory}/none` })).status).toBe(500);
  const { ID, HostPath } = await create({ Name: 'watched' });
  await ready(ID);
  await send('DELETE', `/v1/volume/host/${ID}`);
  let text = '';
  for await (const chunk of stream.body ?? []) {
    text += Buffer.from(chunk as Uint8Array).toString();
    if (text.includes('HostVolumeDeleted') && text.endsWith('\n')) break;
  }
  const lines = text.trim().split('\n');
  const events = lines.flatMap((line) => (JSON.parse(line) as { readonly Events?: readonly object[] }).Events ?? []);
  const common = {
    Key: ID,
    Namespace: 'default',
    FilterKeys: [ID, 'watched', 'mkdir'],
    Payload: { Volume: { HostPath } },
  };
  // The first two are the same event if the node offers the volume before it reports its creation.
  expect([events[0], ...events.slice(-2)]).toMatchObject([
    { ...common, Type: 'HostVolumeRegistered' },
    { ...common, Payload: { Volume: { State: 'ready' } } },
    { ...common, Type: 'HostVolumeDeleted' },
  ]);
});

describe('claims of sticky volumes', () => {
  const claims = async (query = '') =>
    (await agent.request(`/v1/volumes/claims${query}`, { token: 'creator' })).json() as readonly {
      readonly ID: string;
    }[];

  test('begin with the first allocation of a group, and end on request or with the job', async () => {
    const { ID: VolumeID } = await create({ Name: 'db' });
    await ready(VolumeID);
    const group = {
      Name: 'main',
      Volumes: { data: { Name: 'data', Type: 'host', Source: 'db', Sticky: true } },
      Tasks: [{ Name: 'sleep', Driver: 'raw_exec', Config: { command: '/bin/sleep', args: ['600'] } }],
    };
    const Job = { ID: 'db', Datacenters: ['*'], TaskGroups: [group] };
    /** Registers the job and waits for its claim. */
    const claim = async () => {
      expect((await send('PUT', '/v1/jobs', 'root', { Job })).status).toBe(200);
      for (let index = '0'; ; ) {
        const reply = await agent.request(`/v1/volumes/claims?index=${index}&wait=10s`, { token: 'root' });
        const [found] = reply.json() as readonly { readonly ID: string }[];
        if (found !== undefined) return found;
        index = reply.headers.get('x-nomad-index') ?? '0';
      }
    };
    const first = await claim();
    expect(first).toMatchObject({
      Namespace: 'default',
      JobID: 'db',
      TaskGroupName: 'main',
      AllocID: expect.stringMatching(/^[0-9a-f-]{36}$/),
      VolumeID,
      VolumeName: 'db',
    });
    expect(await claims(`?prefix=${first.ID.slice(0, 4)}&job_id=db&task_group=main&volume_name=db`)).toEqual([first]);
    expect(await claims('?job_id=web')).toEqual([]);
    expect((await send('DELETE', `/v1/volumes/claim/${first.ID}`, 'creator')).status).toBe(403);
    expect((await send('DELETE', `/v1/volumes/claim/${first.ID}`, 'deleter')).status).toBe(200);
    expect(await claims()).toEqual([]);
    expect(await send('DELETE', `/v1/volumes/claim/${first.ID}`, 'deleter')).toEqual({
      status: 500,
      text: 'task group volume claim does not exist',
    });
    expect((await send('DELETE', '/v1/job/db?purge=true')).status).toBe(200);
    await claim();
    expect((await send('DELETE', '/v1/job/db?purge=true')).status).toBe(200);
    expect(await claims()).toEqual([]);
  });
});

describe('reasons to refuse a volume', () => {
  test.each([
    [{}, 'volume validation failed: 1 error occurred:\n\t* missing name\n\n'],
    [
      { Name: 'a', Constraints: [{ LTarget: '${attr.kernel.name}', RTarget: 'dos', Operand: '=' }] },
      'could not place volume "a": no node meets constraints: 0 nodes had existing volume, 0 nodes filtered by node pool governance, 1 nodes were infeasible',
    ],
    [
      { Name: 'a', Parameters: { size: '1' } },
      'could not create volume "a": invalid value for "size": unknown mkdir parameter: "size"',
    ],
  ])('%j', async (volume, text) => {
    expect(await write('create', volume)).toEqual({ status: 500, text });
  });

  test('missing rights', async () => {
    expect((await write('create', { Name: 'a' }, 'deleter')).status).toBe(403);
    expect((await write('register', { Name: 'a' }, 'creator')).status).toBe(403);
    expect(await write('register', { Name: 'a' })).toEqual({
      status: 500,
      text: 'cannot register volume: node ID is required',
    });
  });
});
