import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createHash } from 'node:crypto';
import { Agent as ConnectionPool, request } from 'node:http';
import { closedPort, eventually } from '@steppe/testing';
import { ObservedClock } from '../kit/observed-clock.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { firstFormat, readRecords } from './snapshot-text.js';

const clock = new ObservedClock();
let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent({
    clock,
    settings: { client: { enabled: true, nodePool: 'dev' } },
    environment: {
      LANG: 'C',
      VAULT_TOKEN: 'x',
      BOGUS_TOKEN: '',
      BOGUS_SECRET: 'x',
      ryanSECRETS: 'x',
      CONSUL_LICENSE_PATH: 'x',
      AWS_ACCESS_KEY_ID: 'x',
      DB_PASSWORD: 'x',
      DATABASE_URL: 'postgres://u:p@h/d',
    },
  });
});
afterAll(() => agent.stop());

const get = async <T>(path: string): Promise<T> => {
  const reply = await agent.request(path);
  expect({ path, status: reply.status, text: reply.status === 200 ? '' : reply.text }).toEqual({
    path,
    status: 200,
    text: '',
  });
  return reply.json();
};

interface MembersWire {
  readonly Members: readonly {
    readonly Name: string;
    readonly Addr: string;
    readonly Port: number;
    readonly Status: string;
    readonly Tags: Record<string, string>;
  }[];
  readonly ServerName: string;
}

test('a node creates its node pool', async () => {
  await eventually(async () => expect(await get('/v1/nodes')).toMatchObject([{ Status: 'ready' }]));
  expect(await get('/v1/node/pool/dev/nodes')).toMatchObject([{ NodePool: 'dev' }]);
});

describe('members', () => {
  test('there is exactly one, with the tags of a server', async () => {
    const { Members, ServerName } = await get<MembersWire>('/v1/agent/members');
    expect(Members).toHaveLength(1);
    const [member] = Members;
    expect(member).toMatchObject({ Name: `${ServerName}.global`, Addr: '127.0.0.1', Status: 'alive' });
    expect(member?.Port).toBeGreaterThan(0);
    expect(member?.Tags).toMatchObject({
      role: 'nomad',
      region: 'global',
      dc: 'dc1',
      vsn: '1',
      raft_vsn: '3',
      bootstrap: '1',
      rpc_addr: '127.0.0.1',
    });
    expect(member?.Tags['id']).toMatch(/^[0-9a-f-]{36}$/);
    expect(member?.Tags['build']).toMatch(/^\d+\.\d+\.\d+/);
  });

  test('the leader is the member with the reported address and RPC port', async () => {
    const { Members } = await get<MembersWire>('/v1/agent/members');
    const leader = await get<string>('/v1/status/leader');
    expect(leader).toBe(`${Members[0]?.Addr}:${Members[0]?.Tags['port']}`);
    expect(await get('/v1/status/peers')).toEqual([leader]);
    expect(await get('/v1/regions')).toEqual(['global']);
  });

  test('the keys of a reply and of each member are in byte order', async () => {
    const { text } = await agent.request('/v1/agent/members');
    expect(Object.keys(JSON.parse(text) as object)).toEqual(['Members', 'ServerDC', 'ServerName', 'ServerRegion']);
    const [member] = (JSON.parse(text) as MembersWire).Members;
    expect(Object.keys(member as object)).toEqual(Object.keys(member as object).toSorted());
  });
});

describe('self', () => {
  interface SelfWire {
    readonly config: Record<string, Record<string, unknown>>;
    readonly member: { readonly Name: string };
    readonly stats: Record<string, Record<string, unknown>>;
  }

  test('shows the configuration, the member and statistics', async () => {
    const self = await get<SelfWire>('/v1/agent/self');
    expect(Object.keys(self.config)).toContain('ACL');
    expect(self.member.Name).not.toBe('');
    // Only a machine with a public address has that section.
    const sections = Object.keys(self.stats).filter((name) => name !== 'steppe.exposure');
    expect(sections.toSorted()).toEqual(['client', 'nomad', 'raft', 'runtime', 'serf', 'state']);
  });

  test('every statistic is a correct string', async () => {
    const { stats } = await get<SelfWire>('/v1/agent/self');
    for (const [section, values] of Object.entries(stats)) {
      for (const [key, value] of Object.entries(values))
        expect({ section, key, type: typeof value }).toEqual({ section, key, type: 'string' });
    }
    const [node] = await get<readonly { readonly ID: string }[]>('/v1/nodes');
    expect(stats['client']).toMatchObject({ node_id: node?.ID, num_allocations: '0' });
    expect(stats['nomad']).toMatchObject({ server: 'true', leader: 'true', bootstrap: 'true', known_regions: '1' });
    expect(stats['nomad']?.['leader_addr']).toBe(await get<string>('/v1/status/leader'));
    expect(stats['serf']).toMatchObject({ members: '1', failed: '0', left: '0', encrypted: 'false' });
    expect(stats['raft']).toMatchObject({ state: 'Leader', last_contact: '0', num_peers: '0' });
  });
});

describe('servers', () => {
  test('the client uses its own server', async () => {
    const servers = await get<readonly string[]>('/v1/agent/servers');
    const { Members } = await get<MembersWire>('/v1/agent/members');
    expect(servers).toEqual([`127.0.0.1:${Members[0]?.Tags['port']}`]);
  });

  test('a missing address is rejected', async () => {
    expect(await agent.request('/v1/agent/servers', { method: 'PUT' })).toMatchObject({
      status: 400,
      text: 'missing server address',
    });
  });

  test('unreachable addresses do not change the list', async () => {
    const before = await get('/v1/agent/servers');
    const closed = [await closedPort(), await closedPort(), await closedPort()];
    const query = closed.map((address) => `address=${address}`).join('&');
    const reply = await agent.request(`/v1/agent/servers?${query}`, { method: 'PUT' });
    expect(reply.status).toBe(400);
    for (const address of closed) expect(reply.text).toContain(address);
    expect(await get('/v1/agent/servers')).toEqual(before);
  });
});

describe('join and force-leave', () => {
  test('a name that does not resolve gives 200 with an error', async () => {
    const reply = await agent.request('/v1/agent/join?address=no-such-host.invalid', { method: 'PUT' });
    expect(reply.status).toBe(200);
    expect(reply.json()).toMatchObject({
      num_joined: 0,
      warning: '',
      error: expect.stringContaining('failed to resolve no-such-host.invalid'),
    });
  });

  test.each([
    ['no address', 'PUT', '/v1/agent/join', 400, 'missing address to join'],
    ['invalid prune value', 'PUT', '/v1/agent/force-leave?node=x&prune=maybe', 400, 'invalid prune value'],
    ['no node', 'PUT', '/v1/agent/force-leave', 400, 'missing node to force leave'],
    ['unknown node', 'PUT', '/v1/agent/force-leave?node=foo', 200, ''],
    ['unknown node, pruned', 'POST', '/v1/agent/force-leave?node=foo&prune=1', 200, ''],
    ['method', 'GET', '/v1/agent/join', 405, 'Invalid method'],
    ['method', 'DELETE', '/v1/agent/force-leave', 405, 'Invalid method'],
  ])('%s: %s %s is %i "%s"', async (_, method, path, status, text) => {
    expect(await agent.request(path, { method })).toMatchObject({ status, text });
  });

  test('an agent refutes its own forced leave', async () => {
    const { Members } = await get<MembersWire>('/v1/agent/members');
    expect((await agent.request(`/v1/agent/force-leave?node=${Members[0]?.Name}`, { method: 'PUT' })).status).toBe(200);
    expect((await get<MembersWire>('/v1/agent/members')).Members[0]?.Status).toBe('alive');
  });
});

describe('health', () => {
  test.each([
    ['', '{"client":{"message":"ok","ok":true},"server":{"message":"ok","ok":true}}'],
    ['?stale', '{"client":{"message":"ok","ok":true},"server":{"message":"ok","ok":true}}'],
    ['?type=client', '{"client":{"message":"ok","ok":true}}'],
    ['?type=server', '{"server":{"message":"ok","ok":true}}'],
    ['?type=client&type=server', '{"client":{"message":"ok","ok":true},"server":{"message":"ok","ok":true}}'],
  ])('health%s', async (search, text) => {
    const reply = await agent.request(`/v1/agent/health${search}`);
    expect(reply).toMatchObject({ status: 200, text });
    expect(reply.headers.get('content-type')).toBe('application/json');
  });

  test('refuses an unknown role, which would always seem healthy', async () => {
    const reply = await agent.request('/v1/agent/health?type=foo');
    expect(reply).toMatchObject({ status: 400, text: 'type must be "client" or "server", got "foo"' });
  });

  test('reports that there is no server in another region', async () => {
    const reply = await agent.request('/v1/agent/health?region=elsewhere');
    expect(reply).toMatchObject({
      status: 500,
      text: '{"client":{"ok":true,"message":"ok"},"server":{"ok":false,"message":"No path to region"}}',
    });
    expect(reply.headers.get('content-type')).toBe('text/plain; charset=utf-8');
  });
});

describe('host', () => {
  interface HostWire {
    readonly Environment: Record<string, string>;
    readonly Disk: Record<string, { readonly DiskMB: number }>;
    readonly Network: readonly Record<string, string>[];
    readonly OS: string;
    readonly ResolvConf: string;
    readonly Hosts: string;
  }

  test('shows real data with secrets hidden', async () => {
    const host = await get<HostWire>('/v1/agent/host');
    for (const name of [
      'VAULT_TOKEN',
      'BOGUS_TOKEN',
      'BOGUS_SECRET',
      'ryanSECRETS',
      'CONSUL_LICENSE_PATH',
      'AWS_ACCESS_KEY_ID',
      'DB_PASSWORD',
    ]) {
      expect(host.Environment[name]).toBe('<redacted>');
    }
    expect(host.Environment).toMatchObject({ LANG: 'C', DATABASE_URL: 'postgres://<redacted>@h/d' });
    expect(host.OS).toContain('Linux');
    expect(host.Network.some(({ address }) => address === '127.0.0.1')).toBe(true);
    expect(host.ResolvConf).not.toBe('');
    expect(host.Hosts).not.toBe('');
    expect(Object.keys(host.Disk)).not.toHaveLength(0);
  });

  test('accepts the leader, a name or an id as target', async () => {
    const { Members } = await get<MembersWire>('/v1/agent/members');
    const name = Members[0]?.Name ?? '';
    for (const target of ['leader', name, Members[0]?.Tags['id']]) {
      expect(await get(`/v1/agent/host?server_id=${target}`)).toMatchObject({
        AgentID: name,
        HostData: { OS: expect.any(String) },
      });
    }
    const [node] = await get<readonly { readonly ID: string }[]>('/v1/nodes');
    for (const parameter of ['node_id', 'client_id']) {
      expect(await get(`/v1/agent/host?${parameter}=${node?.ID}`)).toMatchObject({ AgentID: node?.ID });
    }
  });

  const stranger = '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71';
  test.each([
    [`server_id=${stranger}`, 500, `unknown Nomad server ${stranger}`],
    [`node_id=${stranger}`, 404, `Unknown node "${stranger}"`],
    ['node_id=short', 404, 'Unknown node "short"'],
    [`node_id=${stranger}&server_id=leader`, 400, 'Can only forward to either client node or server'],
    ['region=bar&server_id=x', 500, 'No path to region'],
    ['stale=random', 400, 'Expect `true` or `false` for `stale` query string parameter'],
  ])('host?%s is %i', async (search, status, text) => {
    expect(await agent.request(`/v1/agent/host?${search}`)).toMatchObject({ status, text });
  });
});

describe('schedulers', () => {
  const put = (body: string, method = 'PUT') => agent.request('/v1/agent/schedulers/config', { method, body });
  interface ConfigWire {
    readonly num_schedulers: number;
    readonly enabled_schedulers: readonly string[];
    readonly server_id: string;
  }

  test('the workers follow their configuration', async () => {
    const { Members } = await get<MembersWire>('/v1/agent/members');
    expect((await put('{"num_schedulers":1,"enabled_schedulers":["_core","batch"]}')).json()).toMatchObject({
      num_schedulers: 1,
      server_id: Members[0]?.Name,
    });
    const { schedulers, server_id } = await get<{ schedulers: readonly Record<string, unknown>[]; server_id: string }>(
      '/v1/agent/schedulers',
    );
    expect(server_id).toBe(Members[0]?.Name);
    expect(schedulers).toEqual([
      {
        enabled_schedulers: ['_core', 'batch'],
        id: expect.stringMatching(/^[0-9a-f-]{36}$/),
        started: expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/),
        status: expect.any(String),
        workload_status: expect.any(String),
      },
    ]);
    expect((await put('{"num_schedulers":0,"enabled_schedulers":["_core","system"]}', 'POST')).json()).toMatchObject({
      num_schedulers: 0,
      enabled_schedulers: ['_core', 'system'],
    });
    expect(await get('/v1/agent/schedulers')).toMatchObject({ schedulers: [] });
  });

  test('accepts its own reply as a request', async () => {
    const before = await agent.request('/v1/agent/schedulers/config');
    expect((await put(before.text)).text).toBe(before.text);
  });

  test.each([
    ['negative number', '{"num_schedulers":-1,"enabled_schedulers":["_core"]}', /^num_schedulers: .* got -1/],
    ['number too large', '{"num_schedulers":9223372036854775807,"enabled_schedulers":["_core"]}', /^num_schedulers: /],
    ['no _core', '{"num_schedulers":1,"enabled_schedulers":["batch"]}', /^enabled_schedulers: .*_core/],
    ['unknown', '{"num_schedulers":1,"enabled_schedulers":["_core","cron"]}', /^enabled_schedulers: .*cron/],
    ['no schedulers', '{"num_schedulers":1}', /^enabled_schedulers: .*_core/],
    ['no text for a header', '{"num_schedulers":1,"enabled_schedulers":["_core","a草"]}', /^enabled_schedulers: .*a\?/],
  ])("%s: %s gives 400 with Nomad's text, and the cause in a header", async (_, body, cause) => {
    const reply = await put(body);
    expect(reply).toMatchObject({ status: 400, text: 'Invalid request' });
    expect(reply.headers.get('x-steppe-explanation')).toMatch(cause);
  });

  test('reports an empty body', async () => {
    expect(await put('')).toMatchObject({ status: 400, text: 'Invalid request: Request body is empty' });
  });

  test('reports invalid JSON', async () => {
    const reply = await put('{num_schedulers:-1}');
    expect(reply.status).toBe(400);
    expect(reply.text).toMatch(/^Invalid request: ./);
  });

  test('unchanged settings do not restart the workers', async () => {
    await put('{"num_schedulers":1,"enabled_schedulers":["_core","batch"]}');
    const ids = async () =>
      (await get<{ schedulers: readonly { readonly id: string }[] }>('/v1/agent/schedulers')).schedulers.map(
        ({ id }) => id,
      );
    const before = await ids();
    const { enabled_schedulers } = (
      await put('{"num_schedulers":1,"enabled_schedulers":["batch","_core"]}')
    ).json() as ConfigWire;
    expect(enabled_schedulers.toSorted()).toEqual(['_core', 'batch']);
    expect(await ids()).toEqual(before);
  });
});

describe('keyring', () => {
  test.each(['GET', 'PUT', 'DELETE'])('every operation fails without encryption (%s)', async (method) => {
    expect(await agent.request('/v1/agent/keyring/list', { method })).toMatchObject({
      status: 500,
      text: '1/1 nodes reported failure',
    });
  });

  test('rejects an unknown operation', async () => {
    expect(await agent.request('/v1/agent/keyring/shuffle', { method: 'PUT' })).toMatchObject({
      status: 404,
      text: 'resource not found',
    });
    expect(await agent.request('/v1/agent/keyring/install', { method: 'PUT' })).toMatchObject({
      status: 400,
      text: 'Request body is empty',
    });
  });
});

describe('nodes', () => {
  test('shows the local node as ready, in the list and in detail', async () => {
    const reply = await agent.request('/v1/nodes');
    const [stub] = reply.json() as readonly {
      readonly ID: string;
      readonly Status: string;
      readonly ModifyIndex: number;
    }[];
    expect(stub?.Status).toBe('ready');
    expect(reply.headers.get('x-nomad-index')).toBe(`${stub?.ModifyIndex}`);
    expect(reply.headers.get('x-nomad-knownleader')).toBe('true');
    expect(reply.headers.get('x-nomad-lastcontact')).toBe('0');
    const node = await get<Record<string, unknown>>(`/v1/node/${stub?.ID}`);
    expect(node).toMatchObject({ ID: stub?.ID, Status: 'ready', SecretID: '', SchedulingEligibility: 'eligible' });
    expect(node['Attributes']).toMatchObject({ 'kernel.name': 'linux', 'cpu.arch': expect.any(String) });
  });

  test('supports prefixes and pages, and reports unknown nodes', async () => {
    const [stub] = await get<readonly { readonly ID: string }[]>('/v1/nodes');
    expect(await get(`/v1/nodes?prefix=${stub?.ID.slice(0, 8)}`)).toHaveLength(1);
    expect(await get('/v1/nodes?prefix=zz')).toEqual([]);
    expect(await get('/v1/nodes?per_page=1&next_token=zzzz')).toEqual([]);
    expect(await agent.request('/v1/node/nope')).toMatchObject({ status: 404, text: 'node not found' });
  });

  const filtered = (filter: string) => agent.request(`/v1/nodes?filter=${encodeURIComponent(filter)}`);

  test.each([
    ['Status == "ready"', 1],
    ['Status == "down"', 0],
    ['NodeClass == ""', 1],
    ['Attributes["kernel.name"] == "linux" and "dc" in Datacenter', 1],
    ['Attributes["no.such"] == "x"', 0],
    ['SchedulingEligibility != "eligible" or Address contains "no-such"', 0],
    ['not (NodePool matches "^d")', 0],
    ['any Drivers as name, driver { name == raw_exec and driver.Healthy == true }', 1],
    ['all Attributes as name { name != "cpu.arch" }', 0],
    ['Attributes["no.such"] is nil and Drivers is not nil', 1],
  ])('filters use the field names of the API: %s', async (filter, count) => {
    const reply = await filtered(filter);
    expect(reply.status).toBe(200);
    expect(reply.json()).toHaveLength(count);
  });

  test.each([
    ['Status ==', /at 1:10: expected a field or a value$/],
    ['Statu == "ready"', /Statu is not a known field/],
    ['Status matches "("', /^invalid filter at 1:16: invalid regular expression: /],
  ])('an invalid filter gives 400 with the position: %s', async (filter, says) => {
    const { status, text } = await filtered(filter);
    expect(status).toBe(400);
    expect(text).toMatch(says);
  });

  test('a caller who leaves a blocking query is no error', async () => {
    const leave = new AbortController();
    const left = agent.request('/v1/nodes?index=98765&wait=200s', { signal: leave.signal });
    // The agent adds up to a sixteenth to the wait.
    await eventually(() => expect(clock.has(199_000, 212_500)).toBe(true));
    leave.abort();
    await expect(left).rejects.toThrow();
    await eventually(() => expect(agent.log.join('')).toMatch(/request complete: .*index=98765/));
    expect(agent.log.join('')).not.toContain('request failed: error="the caller disconnected"');
  });

  test('a blocking query returns at its timeout, or immediately after a change', async () => {
    const { headers } = await agent.request('/v1/nodes');
    const index = Number(headers.get('x-nomad-index'));
    const timedOut = await agent.request(`/v1/nodes?index=${index}&wait=20ms`);
    expect(timedOut.headers.get('x-nomad-index')).toBe(`${index}`);
    expect((await agent.request(`/v1/nodes?index=${index - 1}&wait=60s`)).status).toBe(200);
  });

  test.each([
    ['invalid stale', 'stale=random', 400],
    ['invalid wait', 'wait=60foo', 400],
    ['invalid index', 'index=foo', 400],
    ['unknown region', 'region=never', 500],
  ])('%s: nodes?%s is %i', async (_, search, status) => {
    expect((await agent.request(`/v1/nodes?${search}`)).status).toBe(status);
  });
});

/** Adds nodes to a snapshot by copying its first one. */
function withNodes(snapshot: Buffer, ids: readonly string[]): string {
  const [first = '', ...lines] = readRecords(snapshot);
  const header = JSON.parse(first) as { tables: { name: string; rows: number }[] };
  const rows = lines.map((line) => JSON.parse(line) as [table: number, key: string, number, number, value: string]);
  const table = header.tables.findIndex(({ name }) => name === 'nodes');
  const [, key, created, modified, value] = rows.find((row) => row[0] === table) ?? [0, '', 0, 0, ''];
  const name = (JSON.parse(value) as { name: string }).name;
  const made = ids.map((id) => [
    table,
    id,
    created,
    modified,
    value.replaceAll(key, id).replaceAll(name, `made-${id}`),
  ]);
  const tables = header.tables.map((each, i) => (i === table ? { ...each, rows: each.rows + ids.length } : each));
  return firstFormat([{ ...header, tables }, ...rows, ...made].map((record) => JSON.stringify(record)));
}

describe('snapshots', () => {
  const save = async () => {
    const reply = await fetch(`${agent.url}/v1/operator/snapshot`);
    return { reply, body: Buffer.from(await reply.arrayBuffer()) };
  };
  const restore = (body: string | Buffer, method = 'PUT') =>
    agent.request('/v1/operator/snapshot', { method, body: typeof body === 'string' ? body : new Uint8Array(body) });
  const readNodes = () => get<readonly { readonly ID: string }[]>('/v1/nodes');

  test('has a digest and restores the earlier state', async () => {
    const before = await readNodes();
    const { reply, body } = await save();
    expect(reply.status).toBe(200);
    expect(reply.headers.get('content-type')).toBe('application/x-gzip');
    expect(reply.headers.get('digest')).toBe(`sha-256=${createHash('sha256').update(body).digest('base64')}`);
    const index = Number(reply.headers.get('x-nomad-index'));
    for (const method of ['PUT', 'POST']) {
      const restored = await restore(body, method);
      expect(restored).toMatchObject({ status: 200, text: '' });
      expect(Number(restored.headers.get('x-nomad-index'))).toBeGreaterThan(index);
    }
    expect((await readNodes()).map(({ ID }) => ID)).toEqual(before.map(({ ID }) => ID));
  });

  test('may exceed the body limit of other routes', async () => {
    const body = Buffer.from(firstFormat(readRecords((await save()).body)));
    const reply = await restore(Buffer.concat([body, Buffer.alloc(3 * 1024 * 1024, ' '), Buffer.from('\n')]));
    expect(reply).toMatchObject({ status: 400, text: 'the snapshot cannot be used: there is data after the checksum' });
  });

  test('lists of several nodes support pages, reverse order and filters', async () => {
    const { body } = await save();
    const ids = ['a', 'b', 'c', 'd', 'e'].map((letter) => `${letter.repeat(8)}-0000-4000-8000-000000000000`);
    expect((await restore(withNodes(body, ids))).status).toBe(200);
    const pagesOf = async (search: string) => {
      const pages: string[][] = [];
      for (let token: string | null = ''; token !== null; ) {
        const reply = await agent.request(`/v1/nodes?${search}&next_token=${token}`);
        pages.push((reply.json() as { ID: string }[]).map(({ ID }) => ID));
        token = reply.headers.get('x-nomad-nexttoken');
      }
      return pages;
    };
    const [a, b, c, d, e] = ids;
    const made = `filter=${encodeURIComponent('Name matches "^made"')}`;
    expect(await pagesOf(`per_page=2&${made}`)).toEqual([[a, b], [c, d], [e]]);
    expect(await pagesOf(`per_page=3&reverse=true&${made}`)).toEqual([
      [e, d, c],
      [b, a],
    ]);
    expect(await pagesOf(`prefix=CCCCcccc&per_page=2`)).toEqual([[c]]);
    expect((await restore(body)).status).toBe(200);
    expect(await readNodes()).toHaveLength(1);
  });

  test.each<[string, (body: string) => string, string]>([
    ['nothing', () => '', 'it is truncated'],
    ['other data', () => 'hello\n', 'it is corrupt or not a Steppe snapshot'],
    [
      'a newer version',
      (body) => body.replace('"version":1', '"version":9'),
      'its version is 9, but this release supports 1',
    ],
    ['a truncated snapshot', (body) => body.slice(0, body.length / 2), 'it is truncated'],
    ['a modified snapshot', (body) => body.replace('ready', 'steady'), 'the checksum does not match'],
  ])('%s gives 400 with the reason and changes nothing', async (_, damage, reason) => {
    const text = firstFormat(readRecords((await save()).body));
    // The node can report a change at any time, whereas a restore would raise the index in every attempt.
    await eventually(async () => {
      const index = (await agent.request('/v1/nodes')).headers.get('x-nomad-index');
      expect(await restore(damage(text))).toMatchObject({
        status: 400,
        text: `the snapshot cannot be used: ${reason}`,
      });
      expect((await agent.request('/v1/nodes')).headers.get('x-nomad-index')).toBe(index);
    });
  });

  test('a rejected restore leaves the connection usable, even if most of the body is still to come', async () => {
    const pool = new ConnectionPool({ keepAlive: true, maxSockets: 1 });
    const put = (body: Buffer) =>
      new Promise<{ status: number | undefined; port: number | undefined }>((resolve, reject) => {
        const outgoing = request(`${agent.url}/v1/operator/snapshot`, { agent: pool, method: 'PUT' }, (reply) => {
          const port = reply.socket.localPort;
          reply.resume().once('end', () => resolve({ status: reply.statusCode, port }));
        });
        outgoing.once('error', reject);
        outgoing.end(body);
      });
    const first = await put(Buffer.concat([Buffer.from('hello\n'), Buffer.alloc(4 * 1024 * 1024, 'x')]));
    const second = await put(Buffer.from('hello\n'));
    pool.destroy();
    expect([first.status, second.status]).toEqual([400, 400]);
    expect(second.port).toBe(first.port);
  });

  test('lists the servers that share the state', async () => {
    const [server] = (await get<MembersWire>('/v1/agent/members')).Members;
    expect(await get('/v1/operator/raft/configuration')).toEqual({
      Index: expect.any(Number),
      Servers: [
        {
          Address: await get<string>('/v1/status/leader'),
          ID: server?.Tags['id'],
          Leader: true,
          Node: server?.Name,
          RaftProtocol: '3',
          Voter: true,
        },
      ],
    });
  });

  test('a leader that is chosen as its own successor goes on leading', async () => {
    const address = await get<string>('/v1/status/leader');
    const path = `/v1/operator/raft/transfer-leadership?address=${address}`;
    const leader = { Address: address, ID: expect.any(String) };
    const reply = await agent.request(path, { method: 'PUT' });
    expect(reply.json()).toEqual({ From: leader, To: leader, Noop: true, Err: null });
  });
});

describe('metrics', () => {
  test('are available as JSON in the format that clients decode', async () => {
    const metrics = await get<Record<string, unknown>>('/v1/metrics');
    expect(Object.keys(metrics)).toEqual(['Counters', 'Gauges', 'Points', 'PrecisionGauges', 'Samples', 'Timestamp']);
    expect(metrics['Timestamp']).toMatch(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d \+0000 UTC$/);
  });

  test('are available for Prometheus', async () => {
    const { text, headers } = await agent.request('/v1/metrics?format=prometheus');
    expect(headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
    expect(text).toMatch(
      /^# HELP nomad_runtime_sys_bytes .+\n# TYPE nomad_runtime_sys_bytes gauge\nnomad_runtime_sys_bytes\{host="[^"]+"\} \d+$/m,
    );
    await eventually(async () => {
      const { text: later } = await agent.request('/v1/metrics?format=prometheus');
      expect(later).toMatch(/^nomad_http_request_seconds_count\{host="[^"]+",route="\/v1\/metrics"\} \d+$/m);
    });
  });
});

describe('pprof', () => {
  test.each([
    ['/v1/agent/pprof/', 404, 'Invalid method'],
    ['/v1/agent/pprof/latency', 404, 'Pprof profile not found profile: latency'],
    ['/v1/agent/pprof/unknown?server_id=leader', 404, 'Pprof profile not found profile: unknown'],
    ['/v1/agent/pprof/a/b', 404, 'Pprof profile not found profile: a/b'],
    ['/v1/agent/pprof/heap?node_id=a&server_id=b', 400, 'Cannot target node and server simultaneously'],
    ['/v1/agent/pprof/cmdline?server_id=nope', 500, 'unknown Nomad server nope'],
    ['/v1/agent/pprof/cmdline?region=bar', 500, 'No path to region'],
  ])('%s is %i', async (path, status, text) => {
    expect(await agent.request(path)).toMatchObject({ status, text });
  });

  test('returns profiles of this agent for each of its names', async () => {
    const { Members } = await get<MembersWire>('/v1/agent/members');
    const [node] = await get<readonly { readonly ID: string }[]>('/v1/nodes');
    for (const target of [`server_id=${Members[0]?.Name}`, `node_id=${node?.ID}`, '']) {
      const reply = await fetch(`${agent.url}/v1/agent/pprof/goroutine?${target}`);
      expect(reply.status).toBe(200);
      expect(Object.fromEntries(reply.headers)).toMatchObject({
        'content-type': 'application/octet-stream',
        'content-disposition': 'attachment; filename="goroutine"',
        'x-content-type-options': 'nosniff',
      });
      expect([...new Uint8Array(await reply.arrayBuffer()).subarray(0, 2)]).toEqual([0x1f, 0x8b]);
      expect(await agent.request(`/v1/agent/pprof/latency?${target}`)).toMatchObject({
        status: 404,
        text: 'Pprof profile not found profile: latency',
      });
    }
  });

  test('returns the command line and the text format of a profile', async () => {
    const cmdline = await agent.request('/v1/agent/pprof/cmdline');
    expect(cmdline.text.split('\0').length).toBeGreaterThan(1);
    expect(cmdline.headers.get('content-type')).toBe('text/plain; charset=utf-8');
    expect((await agent.request('/v1/agent/pprof/goroutine?debug=1')).text).toMatch(/^goroutine profile: total \d+/);
  });

  test('allows one CPU profile at a time, and another one after its caller disconnects', async () => {
    const abort = new AbortController();
    const both = [1, 2].map(() => fetch(`${agent.url}/v1/agent/pprof/profile?seconds=60`, { signal: abort.signal }));
    // Either request may arrive first; the other is rejected while it runs.
    const rejected = await Promise.race(both);
    expect([rejected.status, await rejected.text()]).toEqual([500, 'cpu profiling already in use']);
    abort.abort();
    expect((await Promise.allSettled(both)).map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
    let third = await agent.request('/v1/agent/pprof/profile?seconds=1');
    for (let i = 0; i < 50 && third.status !== 200; i += 1)
      third = await agent.request('/v1/agent/pprof/profile?seconds=1');
    expect(third.status).toBe(200);
  });
});

describe('everything else', () => {
  test('unknown paths and the root', async () => {
    expect(await agent.request('/v1/unknown/endpoint')).toMatchObject({ status: 404, text: '' });
    const root = await agent.request('/?ott=x');
    expect([root.status, root.headers.get('location')]).toEqual([307, '/ui/?ott=x']);
    expect((await agent.request('/ui/')).text).toContain('<p>Nomad UI is disabled</p>');
  });

  test('GET is not allowed for reload', async () => {
    expect(await agent.request('/v1/agent/reload')).toMatchObject({ status: 405, text: 'Invalid method' });
    expect(await agent.request('/v1/agent/reload', { method: 'PUT' })).toMatchObject({ status: 200, text: '' });
  });

  test.each([
    ['?pretty', true],
    ['?pretty=1', true],
    ['?pretty=0', false],
    ['', false],
  ])('regions%s is indented: %p', async (search, indented) => {
    expect((await agent.request(`/v1/regions${search}`)).text).toBe(indented ? '[\n    "global"\n]\n' : '["global"]');
  });

  test('ignores parameters of other routes', async () => {
    for (const path of ['self', 'servers', 'schedulers', 'members']) {
      expect(
        (await agent.request(`/v1/agent/${path}?namespace=x&region=${path === 'self' ? 'x' : ''}&unheard=of`)).status,
      ).toBe(200);
    }
  });
});
