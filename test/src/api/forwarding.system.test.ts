import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { NodeRegistration } from '@steppe/domain';
import { defineRpcMethod, Http2RpcClient, ReverseLink } from '@steppe/rpc';
import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { EngineStateStore, MemoryEngine, saveState } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { eventually, RecordingLogger } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import * as v from 'valibot';
import { madeUpNode } from '../e2e/made-up-node.js';
import { SPEC_TOKENS, startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { NORTH, rpcSecurity, startTwoRegions, type TwoRegions } from './forwarding-cluster.js';
import { openStream } from './open-stream.js';
import { readRecords } from './snapshot-text.js';

const NodeRegister = defineRpcMethod<{ readonly node: NodeRegistration; readonly secretId: string }, unknown>(
  'Node.Register',
  { callers: ['client'], schema: v.any() },
);

/** Registers a node without an agent. */
async function registerNode(
  rpcAddress: string,
  security: 'none' | 'certificates',
  id: string,
  version: string | undefined,
): Promise<void> {
  const rpc = new Http2RpcClient(
    {},
    {
      self: () => ({ role: 'client', region: NORTH, id: '' }),
      security: rpcSecurity(security),
      clock: new SystemClock(),
      random: new SystemRandom(),
      logger: new RecordingLogger(),
      metrics: noMetrics,
    },
  );
  const attributes = version === undefined ? { kernel: 'linux' } : { 'nomad.version': version };
  await rpc.call(rpcAddress, NodeRegister, { node: madeUpNode(id, { attributes }), secretId: randomUUID() });
  await rpc.stop();
}

const stranger = '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71';

/** Creates a snapshot of nodes with one mebibyte of metadata each. */
async function largeSnapshot(nodes: number): Promise<Buffer> {
  const deps = { engine: new MemoryEngine(), clock: new SystemClock(), logger: silentLogger, metrics: noMetrics };
  const state = new EngineStateStore({ tables: [NODES] }, deps);
  await state.start();
  await state.transact((tx) => {
    for (let i = 0; i < nodes; i += 1) {
      const id = `${`${i}`.padStart(8, '0')}-0000-4000-8000-000000000000`;
      const registration = madeUpNode(id, {
        name: `node ${i}`,
        meta: { much: randomBytes(768 * 1024).toString('base64') },
      });
      const standing = {
        status: 'down',
        statusDescription: '',
        statusUpdatedAt: 0,
        schedulingEligibility: 'eligible',
      } as const;
      tx.put(NODES, { ...registration, ...standing, computedClass: '', events: [] });
    }
  });
  const out = new PassThrough();
  const [snapshot] = await Promise.all([buffer(out), saveState(state, out)]);
  await state.stop();
  return snapshot;
}

/** Downloads a snapshot. */
async function download({ url }: TestAgent, path: string) {
  const reply = await fetch(url + path);
  return { status: reply.status, headers: reply.headers, body: Buffer.from(await reply.arrayBuffer()) };
}

/** Number of requests from other agents that this agent is answering. */
async function requestsServed(agent: TestAgent): Promise<number> {
  // A round trip, in which short requests can end.
  await agent.request('/v1/agent/health');
  const gauges = agent.metrics?.latest().gauges ?? [];
  return gauges.reduce((sum, { name, value }) => (name.endsWith('rpc.requests_in_flight') ? sum + value : sum), 0);
}

describe.each(['none', 'certificates'] as const)('requests that name another agent, security: %s', (security) => {
  let cluster: TwoRegions;
  beforeAll(async () => {
    cluster = await startTwoRegions({ security });
  });
  afterAll(() => cluster.stop());

  const ask = (agent: TestAgent, path: string) => agent.request(path);
  const hostOf = async (agent: TestAgent, search: string) =>
    (await ask(agent, `/v1/agent/host?${search}`)).json() as { AgentID: string; HostData: { OS: string } };

  test('reach a client node through its server, another client and another region', async () => {
    const { north, south, workers, nodeIds } = cluster;
    const [first, second] = nodeIds;
    for (const [agent, search] of [
      [north, `node_id=${first}`],
      [north, `client_id=${first}`],
      [workers[0], `node_id=${first}`],
      [workers[1], `node_id=${first}`],
      [south, `region=global&node_id=${first}`],
    ] as const) {
      expect(await hostOf(agent, search)).toMatchObject({ AgentID: first, HostData: { OS: expect.any(String) } });
    }
    expect(await hostOf(workers[0], `node_id=${second}`)).toMatchObject({ AgentID: second });
  });

  test('reach a server by leader, name and id, from a client and across regions', async () => {
    const { north, south, workers } = cluster;
    const id = (
      (await ask(north, '/v1/agent/members')).json() as { Members: { Name: string; Tags: { id: string } }[] }
    ).Members.find(({ Name }) => Name === 'alder.global')?.Tags.id;
    for (const server of ['leader', 'alder.global', id]) {
      expect(await hostOf(workers[0], `server_id=${server}`)).toMatchObject({ AgentID: 'alder.global' });
      expect(await hostOf(south, `region=global&server_id=${server}`)).toMatchObject({ AgentID: 'alder.global' });
    }
    expect(await hostOf(workers[0], 'region=elsewhere&server_id=leader')).toMatchObject({ AgentID: 'birch.elsewhere' });
    // Without a target, the receiving agent answers, and its data is not wrapped.
    expect((await ask(workers[0], '/v1/agent/host')).json()).toHaveProperty('OS');
  });

  test('the settings and workers of another agent can be read and changed', async () => {
    const { north, south, workers, nodeIds } = cluster;
    const namesOf = async (agent: TestAgent, search: string) => {
      const { member, config } = (await ask(agent, `/v1/agent/self${search}`)).json() as {
        readonly member: { readonly Name: string };
        readonly config: { readonly Client: { readonly Enabled: boolean } };
      };
      return [member.Name, config.Client.Enabled];
    };
    expect(await namesOf(north, `?node_id=${nodeIds[0]}`)).toEqual(['', true]);
    expect(await namesOf(workers[0], '?region=elsewhere&server_id=leader')).toEqual(['birch.elsewhere', false]);
    // Nomad ignores the region of this request.
    expect(await namesOf(south, '?region=global')).toEqual(['birch.elsewhere', false]);
    const path = '/v1/agent/schedulers/config?region=global&server_id=alder.global';
    const before = await ask(south, path);
    const changed = await south.request(path, {
      method: 'PUT',
      body: '{"num_schedulers":1,"enabled_schedulers":["_core"]}',
    });
    expect(changed.json()).toMatchObject({ num_schedulers: 1, server_id: 'alder.global' });
    expect((await ask(north, '/v1/agent/schedulers/config')).json()).toEqual(changed.json());
    expect((await south.request(path, { method: 'PUT', body: before.text })).text).toBe(before.text);
  });

  test('a reply without a body stays empty, however many agents forward it', async () => {
    const { north, south, workers, nodeIds } = cluster;
    for (const agent of [north, south, workers[1]]) {
      const reply = await ask(agent, `/v1/client/gc?region=global&node_id=${nodeIds[0]}`);
      expect([reply.status, reply.text]).toEqual([200, '']);
      expect(reply.headers.get('content-length')).toBe('0');
      expect(reply.headers.has('content-encoding')).toBe(false);
    }
  });

  test('clients forward requests that any server can answer, and leaders belong to the named region', async () => {
    const { north, south, workers } = cluster;
    for (const path of ['/v1/agent/members', '/v1/regions', '/v1/status/leader', '/v1/status/peers', '/v1/nodes']) {
      expect((await ask(workers[0], path)).text).toBe((await ask(north, path)).text);
    }
    const leader = (await ask(south, '/v1/status/leader')).text;
    for (const agent of [north, workers[0]]) {
      expect((await ask(agent, '/v1/status/leader?region=elsewhere')).text).toBe(leader);
    }
    const relayed = await ask(south, '/v1/nodes?region=global&pretty');
    const direct = await ask(north, '/v1/nodes?pretty');
    expect(relayed.text).toBe(direct.text);
    for (const name of ['content-type', 'x-nomad-index', 'x-nomad-knownleader', 'x-nomad-lastcontact']) {
      expect(relayed.headers.get(name)).toBe(direct.headers.get(name));
    }
  });

  test('a client has a server parse job files, up to the same size', async () => {
    const parse = (commentBytes: number) => {
      const JobHCL = `# ${'x'.repeat(commentBytes)}\njob "large" {}`;
      return cluster.workers[0].request('/v1/jobs/parse', { method: 'PUT', body: JSON.stringify({ JobHCL }) });
    };
    expect((await parse(1.5 * 1024 * 1024)).json()).toMatchObject({ ID: 'large' });
    expect(await parse(2 * 1024 * 1024)).toMatchObject({ status: 413, text: expect.stringContaining('2 MiB') });
  });

  test('snapshots are taken from and restored to the named region', async () => {
    const { south, workers } = cluster;
    const path = '/v1/operator/snapshot?region=elsewhere';
    const direct = await download(south, path);
    const relayed = await download(workers[0], path);
    // The snapshots were taken at different times.
    const timeless = (body: Buffer) => readRecords(body).map((record) => record.replace(/"createdMs":\d+/, ''));
    expect([relayed.status, timeless(relayed.body)]).toEqual([200, timeless(direct.body)]);
    const digest = createHash('sha256').update(relayed.body).digest('base64');
    expect(relayed.headers.get('digest')).toBe(`sha-256=${digest}`);
    expect(await workers[0].request(path, { method: 'PUT', body: new Uint8Array(direct.body) })).toMatchObject({
      status: 200,
      text: '',
    });
  });

  test('a snapshot of more than 8 MiB is restored completely or not at all, through a client and two regions', async () => {
    const { south, workers } = cluster;
    const path = '/v1/operator/snapshot?region=elsewhere';
    const before = await download(south, path);
    const large = await largeSnapshot(12);
    expect(large.length).toBeGreaterThan(8 * 1024 * 1024);
    const corrupted = Buffer.from(large);
    corrupted[Math.floor(large.length / 2)] = 0;
    for (const body of [corrupted, large.subarray(0, large.length - 1_000)]) {
      const refused = await workers[0].request(path, { method: 'PUT', body });
      expect(refused).toMatchObject({ status: 400, text: expect.stringMatching(/^the snapshot cannot be used: /) });
    }
    const rowsOf = (body: Buffer) => readRecords(body).slice(1);
    expect(rowsOf((await download(south, path)).body)).toEqual(rowsOf(before.body));
    expect(await workers[0].request(path, { method: 'PUT', body: large })).toMatchObject({ status: 200, text: '' });
    const nodes = (await ask(workers[1], '/v1/nodes?region=elsewhere&prefix=00000001')).json() as { Name: string }[];
    expect(nodes.map(({ Name }) => Name)).toEqual(['node 1']);
    // Restores the original state for the other tests.
    expect((await workers[1].request(path, { method: 'PUT', body: new Uint8Array(before.body) })).status).toBe(200);
  });

  test('an invalid body is rejected before its end, even if it never ends', async () => {
    const { workers } = cluster;
    const leave = new AbortController();
    let sent = 0;
    const endless = new ReadableStream({
      pull: (controller) => {
        controller.enqueue(sent === 0 ? Buffer.from('{}\n') : new Uint8Array(64 * 1024));
        sent += 1;
      },
    });
    const reply = await fetch(`${workers[0].url}/v1/operator/snapshot?region=elsewhere`, {
      method: 'PUT',
      body: endless,
      duplex: 'half',
      signal: leave.signal,
    });
    expect([reply.status, await reply.text()]).toEqual([
      400,
      'the snapshot cannot be used: it is not a Steppe snapshot',
    ]);
    leave.abort();
  });

  test.each([
    ['unknown server', 'host?server_id=nope', 500, 'unknown Nomad server nope'],
    ['unknown node', `host?node_id=${stranger}`, 404, `Unknown node "${stranger}"`],
    ['unknown node name', 'host?node_id=short', 404, 'Unknown node "short"'],
    [
      'unknown server in another region',
      'pprof/cmdline?region=elsewhere&server_id=alder.global',
      500,
      'unknown Nomad server alder.global',
    ],
    ['unknown region', 'monitor?region=bar&server_id=x', 400, 'No path to region'],
    ['monitor', 'monitor?server_id=nope', 400, 'unknown Nomad server nope'],
    ['monitor', `monitor?node_id=${stranger}`, 404, `Unknown node "${stranger}"`],
    ['region', 'pprof/heap?region=bar', 500, 'No path to region'],
    ['two targets', 'host?server_id=x&node_id=y', 400, 'Can only forward to either client node or server'],
    ['two targets', 'monitor?server_id=x&node_id=y', 400, 'Cannot target node and server simultaneously'],
  ])('%s: %s is %i', async (_, path, status, text) => {
    const direct = await ask(cluster.north, `/v1/agent/${path}`);
    expect(direct).toMatchObject({ status, text });
    // Clients mark errors that come from their server.
    const viaClient = await ask(cluster.workers[1], `/v1/agent/${path}`);
    expect(viaClient).toMatchObject({ status, text: status === 500 ? `rpc error: ${text}` : text });
  });

  test('a client answers for its own node id and for that of a server', async () => {
    const { workers, nodeIds } = cluster;
    expect(await hostOf(workers[0], `server_id=${nodeIds[0]}`)).toMatchObject({ AgentID: nodeIds[0] });
    expect(await ask(workers[1], `/v1/agent/host?server_id=${nodeIds[0]}`)).toMatchObject({ status: 500 });
  });

  test.each([
    [undefined, 400, 'Unable to determine Nomad version'],
    ['unreleased', 400, 'Unable to determine Nomad version'],
    ['0.7.1', 400, 'Node does not support RPC; requires 0.8 or later'],
    ['0.8.0', 404, 'No path to node'],
    ['2.0.6', 404, 'No path to node'],
  ])('a node of version %s without a connection gives %i %s', async (version, status, text) => {
    const { north, south, workers, rpcAddress } = cluster;
    const id = randomUUID();
    await registerNode(rpcAddress, security, id, version);
    expect(await ask(north, `/v1/agent/host?node_id=${id}`)).toMatchObject({ status, text });
    expect(await ask(workers[0], `/v1/agent/pprof/heap?node_id=${id}`)).toMatchObject({ status, text });
    expect(await ask(south, `/v1/agent/monitor?region=global&node_id=${id}`)).toMatchObject({ status, text });
  });

  test('an agent that claims the id of another node does not receive its requests', async () => {
    const { north, workers, nodeIds, rpcAddress } = cluster;
    const logger = new RecordingLogger();
    const link = new ReverseLink(
      {},
      {
        self: () => ({
          identity: { role: 'client', region: NORTH, id: nodeIds[0] },
          secret: new Secret(randomUUID()),
        }),
        servers: () => [rpcAddress],
        endpoints: [],
        security: rpcSecurity(security),
        clock: new SystemClock(),
        random: new SystemRandom(),
        metrics: noMetrics,
        logger,
      },
    );
    await link.start();
    await eventually(() =>
      expect(logger.messages('warn')[0]).toContain(`it does not prove that it is node "${nodeIds[0]}"`),
    );
    await link.stop();
    expect(north.log.join('')).toContain(`refused: it does not prove that it is node "${nodeIds[0]}"`);
    for (const agent of [north, workers[1]]) {
      expect(await hostOf(agent, `node_id=${nodeIds[0]}`)).toMatchObject({ AgentID: nodeIds[0] });
    }
  });

  test('logs are streamed live from any agent, and the stream ends there when the reader disconnects', async () => {
    const { north, south, workers, nodeIds } = cluster;
    for (const [asked, search, from] of [
      [north, `node_id=${nodeIds[0]}`, workers[0]],
      [workers[1], `node_id=${nodeIds[0]}`, workers[0]],
      [workers[1], 'server_id=leader', north],
      [south, 'region=global&server_id=alder.global', north],
      [south, `region=global&node_id=${nodeIds[1]}`, workers[1]],
      [workers[0], 'region=elsewhere&server_id=birch.elsewhere', south],
    ] as const) {
      const served = (): Promise<number> => requestsServed(from);
      // Client nodes always have a request for their allocations open at a server, and occasionally a second one.
      const before = Math.min(await served(), await served(), await served());
      const stream = await openStream(asked, `/v1/agent/monitor?log_level=warn&plain=true&${search}`);
      expect([stream.response.status, stream.response.headers.get('content-type')]).toEqual([200, 'text/plain']);
      const line = `for ${search}`;
      // The headers mean that the other agent has started its stream, so it includes everything logged from now on.
      from.logger.named('test').warn(line);
      expect(await stream.readUntil(line)).toMatch(/\[WARN\] {2}test: for /);
      expect(await served()).toBeGreaterThan(before);
      stream.leave();
      await eventually(async () => expect(await served()).toBeLessThanOrEqual(before));
    }
  });

  test('past logs of another agent come from its log file', async () => {
    const { north, south, workers } = cluster;
    const reply = await ask(south, '/v1/agent/monitor/export?on_disk=true&region=global&server_id=alder.global');
    expect(reply).toMatchObject({ status: 400, text: 'No nomad log file defined' });
    expect(await ask(workers[0], '/v1/agent/monitor/export?on_disk=true&server_id=leader')).toMatchObject({
      status: reply.status,
      text: reply.text,
    });
    expect(await ask(north, '/v1/agent/monitor/export?on_disk=true')).toMatchObject({ text: reply.text });
  });

  test('profiles of any agent are forwarded unchanged, with their headers', async () => {
    const { north, workers, nodeIds } = cluster;
    for (const [asked, search] of [
      [north, `node_id=${nodeIds[0]}`],
      [workers[1], `node_id=${nodeIds[0]}`],
      [workers[1], 'server_id=alder.global'],
    ] as const) {
      const reply = await fetch(`${asked.url}/v1/agent/pprof/heap?${search}`);
      expect(Object.fromEntries(reply.headers)).toMatchObject({
        'content-disposition': 'attachment; filename="heap"',
        'content-type': 'application/octet-stream',
        'x-content-type-options': 'nosniff',
      });
      expect([...new Uint8Array(await reply.arrayBuffer()).subarray(0, 2)]).toEqual([0x1f, 0x8b]);
    }
  });

  test('a node reports as unreachable as soon as its worker has stopped', async () => {
    const { north, workers, nodeIds } = cluster;
    await workers[1].stop();
    await eventually(async () => {
      expect(await ask(north, `/v1/agent/host?node_id=${nodeIds[1]}`)).toMatchObject({
        status: 404,
        text: 'No path to node',
      });
    });
    expect(await ask(workers[0], `/v1/agent/monitor?node_id=${nodeIds[1]}`)).toMatchObject({
      status: 404,
      text: 'No path to node',
    });
  });
});

describe('a region without a leader', () => {
  test('is distinguished from one with a leader elsewhere, and still allows stale reads', async () => {
    // This region has its own state and expects two more servers, so it never gets a leader.
    const lonely = await startServerAgent({
      settings: { enableDebug: true, server: { gossipProfile: 'local', enabled: true, bootstrapExpect: 3 } },
    });
    const ask = async (path: string) => lonely.request(path);
    expect(await ask('/v1/agent/host?server_id=leader')).toMatchObject({ status: 500, text: 'No cluster leader' });
    expect(await ask('/v1/agent/monitor?server_id=leader')).toMatchObject({ status: 400, text: 'No cluster leader' });
    // Requests that need a leader wait for one until the limit for held requests.
    const begun = performance.now();
    const held = await Promise.all([
      ask('/v1/nodes'),
      ask(`/v1/node/${stranger}`),
      ask('/v1/status/leader'),
      ask('/v1/status/peers'),
      ask('/v1/operator/raft/configuration'),
      lonely.request('/v1/operator/snapshot', { method: 'PUT', body: 'x' }),
    ]);
    const tookMs = performance.now() - begun;
    for (const reply of held) expect(reply).toMatchObject({ status: 500, text: 'No cluster leader' });
    expect(tookMs).toBeGreaterThan(4_900);
    expect(tookMs).toBeLessThan(120_000);
    const stale = await ask('/v1/nodes?stale');
    expect([stale.status, stale.headers.get('x-nomad-knownleader'), stale.text]).toEqual([200, 'false', '[]']);
    await lonely.stop();
  });
});

describe('settings of the answering agent', () => {
  test('its enable_debug applies, not that of the agent that received the request', async () => {
    const cluster = await startTwoRegions({ southSettings: { enableDebug: false } });
    for (const agent of [cluster.north, cluster.workers[0]]) {
      expect(await agent.request('/v1/agent/host?region=elsewhere&server_id=leader')).toMatchObject({
        status: 403,
        text: 'Permission denied',
      });
      expect((await agent.request('/v1/agent/host?region=global&server_id=leader')).status).toBe(200);
    }
    await cluster.stop();
  });
});

describe.each(['none', 'certificates'] as const)(
  'the answering agent checks permissions again, security: %s',
  (security) => {
    let cluster: TwoRegions;
    beforeAll(async () => {
      cluster = await startTwoRegions({ tokens: SPEC_TOKENS, security });
    });
    afterAll(() => cluster.stop());

    test.each([
      ['', 403],
      ['unrelated', 403],
      ['node-read', 403],
      ['agent-read', 200],
      ['root', 200],
    ])('host as "%s" is %i from every agent', async (token, status) => {
      const { north, south, workers, nodeIds } = cluster;
      for (const [agent, search] of [
        [north, `node_id=${nodeIds[0]}`],
        [workers[1], `node_id=${nodeIds[0]}`],
        [workers[1], 'server_id=leader'],
        [south, 'region=global&server_id=leader'],
      ] as const) {
        const reply = await agent.request(`/v1/agent/host?${search}`, token === '' ? {} : { token });
        expect(reply.status).toBe(status);
        if (status === 403) expect(reply.text).toBe('Permission denied');
      }
    });
  },
);
