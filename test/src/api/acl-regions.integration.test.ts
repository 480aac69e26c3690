import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { secretOf, SPEC_TOKENS, startServerAgent, type TestAgent } from '../kit/test-agent.js';

let north: TestAgent;
let south: TestAgent;
beforeAll(async () => {
  const server = { gossipProfile: 'local', enabled: true, bootstrapExpect: 1, authoritativeRegion: 'north' };
  north = await startServerAgent({ tokens: SPEC_TOKENS, settings: { name: 'alder', region: 'north', server } });
  const { Members } = (await north.request('/v1/agent/members', { token: 'root' })).json() as {
    Members: { Addr: string; Port: number }[];
  };
  const retryJoin = Members.map(({ Addr, Port }) => `${Addr}:${Port}`);
  south = await startServerAgent({
    settings: {
      name: 'birch',
      region: 'south',
      server: { ...server, serverJoin: { retryJoin } },
      acl: { enabled: true, replicationToken: new Secret(secretOf('root')) },
    },
  });
});
afterAll(() => Promise.all([north.stop(), south.stop()]));

const GROUP = { Name: 'front', Tasks: [{ Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/true' } }] };

const send = (agent: TestAgent, method: string, path: string, body?: object, token = secretOf('root')) =>
  agent.request(path, { method, token, ...(body === undefined ? {} : { body: JSON.stringify(body) }) });

test('policies, roles and global tokens of the authoritative region work in the other region, but local tokens do not', async () => {
  const role = (
    await send(north, 'PUT', '/v1/acl/role', { Name: 'ops', Policies: [{ Name: 'agent-read' }] })
  ).json() as {
    ID: string;
  };
  const make = async (body: object) =>
    (await send(north, 'PUT', '/v1/acl/token', { Type: 'client', Roles: [{ ID: role.ID }], ...body })).json() as {
      SecretID: string;
      AccessorID: string;
    };
  const [everywhere, here] = [await make({ Global: true }), await make({ Global: false })];
  await eventually(async () => {
    expect((await send(south, 'GET', '/v1/agent/self', undefined, everywhere.SecretID)).status).toBe(200);
  });
  expect((await send(north, 'GET', '/v1/agent/self', undefined, here.SecretID)).status).toBe(200);
  expect((await send(south, 'GET', '/v1/agent/self', undefined, here.SecretID)).status).toBe(403);
  // Sent to one region about the other, so both check the token.
  const relayed = await send(
    south,
    'GET',
    '/v1/agent/host?server_id=leader&region=north',
    undefined,
    everywhere.SecretID,
  );
  expect(relayed.status).toBe(200);

  await send(north, 'DELETE', `/v1/acl/token/${everywhere.AccessorID}`);
  await eventually(async () => {
    expect((await send(south, 'GET', '/v1/agent/self', undefined, everywhere.SecretID)).status).toBe(403);
  });
});

test('policies and global tokens are written in the authoritative region, whichever region receives the request', async () => {
  const policy = { Name: 'made-in-south', Rules: 'node { policy = "read" }' };
  expect((await send(south, 'PUT', '/v1/acl/policy/made-in-south', policy)).status).toBe(200);
  expect((await send(north, 'GET', '/v1/acl/policy/made-in-south')).status).toBe(200);
  const token = (await send(south, 'PUT', '/v1/acl/token', { Type: 'management', Global: true })).json() as {
    AccessorID: string;
  };
  const read = await send(north, 'GET', `/v1/acl/token/${token.AccessorID}`);
  expect(read.status).toBe(200);
  const local = (await send(south, 'PUT', '/v1/acl/token', { Type: 'management' })).json() as { AccessorID: string };
  expect((await send(north, 'GET', `/v1/acl/token/${local.AccessorID}`)).status).toBe(404);
  expect((await send(south, 'GET', `/v1/acl/token/${local.AccessorID}`)).status).toBe(200);
  expect((await send(south, 'DELETE', `/v1/acl/token/${local.AccessorID}`)).status).toBe(200);
  await eventually(async () => {
    expect((await send(south, 'GET', '/v1/acl/policies')).text).toContain('made-in-south');
  });
});

test('bootstrapping is possible only in the authoritative region', async () => {
  const reply = await south.request('/v1/acl/bootstrap', { method: 'PUT' });
  expect(reply).toMatchObject({ status: 400, text: expect.stringMatching(/^ACL bootstrap already done/) });
});

const namesIn = async (agent: TestAgent, path: string): Promise<readonly string[]> =>
  ((await send(agent, 'GET', path)).json() as readonly { Name: string }[]).map(({ Name }) => Name);

test.each([
  ['namespaces', '/v1/namespaces', '/v1/namespace', ['default']],
  ['node pools', '/v1/node/pools', '/v1/node/pools', ['all', 'default']],
])('%s are written in the authoritative region and copied to the other', async (_, list, path, builtIn) => {
  const one = list === path ? '/v1/node/pool/shared' : '/v1/namespace/shared';
  expect((await send(south, 'PUT', path, { Name: 'shared', Description: 'a' })).status).toBe(200);
  expect(await namesIn(north, list)).toEqual([...builtIn, 'shared']);
  await eventually(async () => expect(await namesIn(south, list)).toEqual([...builtIn, 'shared']));
  expect((await send(south, 'PUT', `${one}?region=south`, { Name: 'shared', Description: 'b' })).status).toBe(200);
  await eventually(async () => {
    expect((await send(south, 'GET', one)).json()).toMatchObject({ Description: 'b' });
  });
  expect((await send(south, 'DELETE', one)).status).toBe(200);
  expect((await send(north, 'GET', one)).status).toBe(404);
  await eventually(async () => expect(await namesIn(south, list)).toEqual(builtIn));
});

test('a namespace deleted in the authoritative region stays while a local job needs it', async () => {
  await send(north, 'PUT', '/v1/namespace', { Name: 'needed' });
  const job = { ID: 'web', Namespace: 'needed', Datacenters: ['*'], TaskGroups: [GROUP] };
  await eventually(async () => {
    expect((await send(south, 'PUT', '/v1/jobs', { Job: job })).status).toBe(200);
  });
  expect((await send(north, 'DELETE', '/v1/namespace/needed')).status).toBe(200);
  await eventually(async () => {
    expect(south.log.join('')).toContain('kept rows still used in this region');
  });
  expect(await namesIn(south, '/v1/namespaces')).toEqual(['default', 'needed']);
  expect((await send(south, 'DELETE', '/v1/job/web?namespace=needed&purge=true')).status).toBe(200);
  // The next write there triggers another comparison of the lists.
  await send(north, 'PUT', '/v1/namespace', { Name: 'next' });
  await eventually(async () => expect(await namesIn(south, '/v1/namespaces')).toEqual(['default', 'next']));
});

const JWT = { Type: 'JWT', TokenLocality: 'global', MaxTokenTTL: '10m', Config: { JWKSURL: 'https://idp.test/keys' } };

test.each([
  ['/v1/acl/policy/checked', { Name: 'checked', Rules: 'node { policy = "read" }' }, 'Description'],
  ['/v1/acl/role', { Name: 'checked', Policies: [{ Name: 'agent-read' }] }, 'Description'],
  ['/v1/acl/token', { Type: 'client', Global: true, Policies: ['agent-read'] }, 'Name'],
  ['/v1/acl/auth-method/checked', { Name: 'checked', ...JWT }, 'TokenNameFormat'],
  ['/v1/acl/binding-rule', { AuthMethod: 'checked', BindType: 'policy', BindName: 'checked' }, 'Description'],
  ['/v1/namespace/checked', { Name: 'checked', Meta: { z: '1', a: '2' } }, 'Description'],
])(
  'of two writes to %s with the hash of another region’s copy, only the first succeeds',
  async (creation, body, key) => {
    const { text } = await send(north, 'PUT', `${creation}?hash=none`, body);
    const { ID, AccessorID = ID } = JSON.parse(text || '{}') as { readonly ID?: string; readonly AccessorID?: string };
    const path = AccessorID === undefined ? creation : `${creation}/${AccessorID}`;
    await eventually(async () => expect((await send(south, 'GET', path)).status).toBe(200));
    const copy = (await send(south, 'GET', `${path}?hashes=true`)).json() as { readonly Hash: string };
    const write = async (hash: string, value: string): Promise<number> =>
      (await send(south, 'PUT', `${path}?hash=${encodeURIComponent(hash)}`, { ...copy, [key]: value })).status;
    expect([await write(copy.Hash, 'first'), await write(copy.Hash, 'second'), await write('none', 'third')]).toEqual([
      200, 409, 409,
    ]);
    expect((await send(north, 'GET', path)).json()).toMatchObject({ [key]: 'first' });
  },
);
