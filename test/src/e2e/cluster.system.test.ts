// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { RPC_HOLD_MS } from '@steppe/region/internal';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, jobSpec, skipUnless } from '@steppe/testing';
import { failDeployment } from '../extensions/failed-deployment.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import type { PlainReply } from '../kit/requests.js';
import { createReader, statusesFor, type Token } from './acl-tokens.js';
import { countServedNodes, FailoverRegion, rpcAddress } from './failover-region.js';
import { letAllLead, transferLeadership, waitForHealth } from './leadership-commands.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const region = new FailoverRegion();
const { servers, workers, far, webhook } = region;

interface Variable {
  readonly ModifyIndex: number;
  readonly Items: Readonly<Record<string, string>>;
  readonly Lock?: { readonly ID: string };
}

/** Leaves its token where the test can read it. */
const SHOP = jobSpec('shop', {
  group: { Name: 'g', EphemeralDisk: { SizeMB: 101 } },
  task: {
    Config: {
      command: '/bin/sh',
      args: ['-c', 'cat "$NOMAD_SECRETS_DIR/nomad_token" > "$NOMAD_ALLOC_DIR/data/token"; exec sleep 600'],
    },
    Resources: { CPU: 1, MemoryMB: 10 },
    Identity: { File: true },
  },
});

const listNodes = (agent: BuiltAgent) => agent.json<{ ID: string; Name: string }[]>('/v1/nodes?region=one');

/** Waits until each of the agents lists all nodes, and forwards requests to each of them. */
async function reachAllNodes(agents: readonly BuiltAgent[]): Promise<void> {
  for (const agent of agents) {
    await eventually(async () => {
      const nodes = await listNodes(agent);
      expect(nodes.map(({ Name }) => Name).toSorted()).toEqual(['w0', 'w1', 'w2']);
      for (const { ID } of nodes) {
        expect(await agent.json(`/v1/agent/host?region=one&node_id=${ID}`)).toMatchObject({ AgentID: ID });
      }
    });
  }
}

/** Three of four scheduler workers on the leader pause to make room for its other work; the other servers keep all of theirs. */
const waitForSchedulers = (among: readonly BuiltAgent[]): Promise<void> =>
  eventually(async () => {
    const { leader } = await region.waitForLeader(among);
    for (const server of among) {
      const { schedulers } = await server.json<{ schedulers: { status: string }[] }>('/v1/agent/schedulers');
      const paused = server === leader ? Math.floor((3 * schedulers.length) / 4) : 0;
      const expected = schedulers.map((_, i) => (i < paused ? 'Paused' : 'Started'));
      expect(schedulers.map(({ status }) => status)).toEqual(expected);
    }
  });

/** @returns the status of a write with a definite result; repeats a write that was in progress when the leader died */
async function writeOnce(server: BuiltAgent): Promise<number> {
  for (;;) {
    const begunMs = performance.now();
    const { status, text } = await server.request('/v1/namespace/written', {
      method: 'PUT',
      body: { Name: 'written' },
    });
    // An election on a busy machine can outlast the time for which a write is held.
    if (status === 500 && performance.now() - begunMs >= RPC_HOLD_MS) continue;
    if (!/^rpc: the connection to \S+ closed during/.test(text)) return status;
  }
}

describeWithEtcd('three servers that share their state through etcd, another region, three workers', () => {
  beforeAll(() => region.start());
  afterAll(() => region.stop());

  test('all servers report the same leader, including those of the other region', async () => {
    await eventually(async () => {
      const { leader } = await region.waitForLeader();
      expect(await far.json('/v1/status/leader?region=one')).toBe(rpcAddress(leader));
      for (const server of servers) {
        const peers = await server.json<string[]>('/v1/status/peers');
        expect(peers.toSorted()).toEqual(servers.map(rpcAddress).toSorted());
        expect((await server.request('/v1/agent/health')).status).toBe(200);
      }
    });
    await waitForSchedulers(servers);
  });

  test('nodes learn of added servers, and each is served by the one that it prefers', () =>
    eventually(async () => {
      const selves = await Promise.all(
        workers.map((worker) => worker.json<{ stats: { client: { known_servers: string } } }>('/v1/agent/self')),
      );
      const lists = selves.map(({ stats }) => stats.client.known_servers.split(','));
      expect(lists.map(({ length }) => length)).toEqual([3, 3, 3]);
      const preferring = servers.map((server) => lists.filter(([current]) => current === rpcAddress(server)).length);
      expect(await Promise.all(servers.map(countServedNodes))).toEqual(preferring);
    }));

  test('every agent forwards requests to each node and to the leader', async () => {
    const everywhere = [...servers, far, ...workers];
    await reachAllNodes(everywhere);
    for (const agent of everywhere) {
      const host = await eventually(() => agent.json('/v1/agent/host?region=one&server_id=leader'));
      expect(host).toMatchObject({ AgentID: expect.stringMatching(/^s\d\.one$/) });
    }
  });

  test('a token from a follower works on all servers at once, and on no agent after it has expired', async () => {
    const everywhere = [...servers, ...workers];
    const [follower] = (await region.waitForLeader()).followers;
    const reader = await createReader(follower);
    expect(await statusesFor(reader, servers)).toEqual([200, 200, 200]);
    await eventually(async () => expect(await statusesFor(reader, workers, '/v1/nodes')).toEqual([200, 200, 200]));
    const denied = everywhere.map(() => 403);
    expect(await statusesFor({ SecretID: '' }, everywhere, '/v1/nodes')).toEqual(denied);
    expect(await statusesFor(reader, everywhere, '/v1/acl/tokens')).toEqual(denied);

    // The lifetime doubles until the machine is fast enough to use the token within it.
    let seconds = 1;
    const brief = await eventually(async () => {
      seconds *= 2;
      const token = await createReader(follower, `${seconds}s`);
      expect(await statusesFor(token, servers)).toEqual([200, 200, 200]);
      return token;
    });
    await eventually(async () => expect(await statusesFor(brief, everywhere)).toEqual(denied));
  });

  test('tasks read the variables of their job through any agent', async () => {
    const [follower, other] = (await region.waitForLeader()).followers;
    for (const path of ['shop', 'shop2'])
      await follower.put(`/v1/var/nomad/jobs/${path}`, { Items: { password: path } });
    await follower.put('/v1/jobs', { Job: SHOP });
    const token = await eventually(async () => {
      const [allocation] = await other.json<readonly { ID: string }[]>('/v1/job/shop/allocations');
      const { status, text } = await other.request(`/v1/client/fs/cat/${allocation?.ID}?path=alloc/data/token`);
      expect([status, text]).toEqual([200, expect.stringContaining('.')]);
      return text;
    });
    for (const agent of [...workers, ...servers]) {
      expect((await agent.json<Variable>('/v1/var/nomad/jobs/shop', { token })).Items).toEqual({ password: 'shop' });
      expect((await agent.request('/v1/var/nomad/jobs/shop2', { token })).status).toBe(403);
    }
  });

  test('administrators choose the leader', async () => {
    await waitForHealth(servers[0] as BuiltAgent, 0, /^Healthy: true\nFailureTolerance: 2\n/);
    await letAllLead(servers);
  });

  describe('after the leader is killed', () => {
    let lost: BuiltAgent;
    let rest: readonly [BuiltAgent, BuiltAgent];
    let reader: Token;
    let locked: Variable;
    let changeOfLock: Promise<PlainReply>;
    let writes: readonly number[];

    beforeAll(async () => {
      ({ leader: lost, followers: rest } = await region.waitForLeader());
      const [one, two] = rest;
      reader = await createReader(one);
      webhook.isDown = true;
      await failDeployment(one, 'web');
      await webhook.waitFor('refused', 'web');
      locked = await two.put('/v1/var/lock?lock-acquire', { Items: { k: '1' }, Lock: { TTL: '10m' } });
      // Waits at a server that stays, whose own copy of the state has the change as soon as the new leader makes it.
      changeOfLock = two.request(`/v1/var/lock?stale&index=${locked.ModifyIndex}`, { withinMs: 600_000 });
      changeOfLock.catch(() => undefined);

      await lost.stop('SIGKILL');
      webhook.isDown = false;
      writes = await Promise.all(rest.map(writeOnce));
      await region.waitForLeader(rest);
    });

    test('a write waits for the next leader, whichever server receives it', () => {
      expect(writes).toEqual([200, 200]);
    });

    test('administrators see that it has died, and cannot choose it', async () => {
      await waitForHealth(
        rest[0],
        1,
        new RegExp(`^Healthy: false\nFailureTolerance: 1\n[^]*${lost.name}\\.one .* false `),
      );
      expect((await transferLeadership(rest[0], lost)).code).toBe(1);
    });

    test('locks are still held, and blocking queries go on', async () => {
      const [one, two] = rest;
      const { Lock } = locked;
      const acquire = (server: BuiltAgent) =>
        server.request('/v1/var/lock?lock-acquire', { method: 'PUT', body: { Items: { k: '2' } } });
      expect((await acquire(one)).status).toBe(409);
      await one.put('/v1/var/lock?lock-renew', { Lock });
      await one.put('/v1/var/lock', { Items: { k: '2' }, Lock });
      expect(JSON.parse((await changeOfLock).text)).toMatchObject({ Items: { k: '2' } });
      await one.put('/v1/var/lock?lock-release', { Lock });
      expect((await acquire(two)).status).toBe(200);
    });

    test('tokens still work, and the next leader deletes them', async () => {
      const [one, two] = rest;
      expect(await statusesFor(reader, rest)).toEqual([200, 200]);
      await two.json(`/v1/acl/token/${reader.AccessorID}`, { method: 'DELETE' });
      // Client agents cache answers for a second.
      const everywhere = [...rest, ...workers];
      await eventually(async () => expect(await statusesFor(reader, everywhere)).toEqual(everywhere.map(() => 403)));
      const again = await one.request('/v1/acl/bootstrap', { method: 'PUT', token: '' });
      expect(again.text).toMatch(/^ACL bootstrap already done/);
    });

    test('the next leader delivers the events that it has left', async () => {
      await webhook.waitFor('accepted', 'web');
      for (const { program } of rest) expect(program.output).not.toContain('missed events');
    });

    test('the other servers reach all nodes, and it returns', async () => {
      await reachAllNodes(rest);
      await waitForSchedulers(rest);
      await lost.start();
      await region.waitForLeader();
    });
  });

  test('a paused leader is replaced, and returns as a follower', async () => {
    const { leader: paused, followers } = await region.waitForLeader();
    paused.program.kill('SIGSTOP');
    const { leader } = await region.waitForLeader(followers);
    await reachAllNodes(followers);
    await waitForSchedulers(followers);
    paused.program.kill('SIGCONT');
    await eventually(async () => expect(await paused.json('/v1/status/leader')).toBe(rpcAddress(leader)));
    await waitForSchedulers(servers);
  });

  test('every agent reports a node without a connection as unreachable', async () => {
    const [gone, ...stay] = workers as [BuiltAgent, ...BuiltAgent[]];
    const node = (await eventually(() => listNodes(gone))).find(({ Name }) => Name === gone.name);
    await gone.stop('SIGKILL');
    await eventually(async () => {
      for (const agent of [...servers, ...stay]) {
        const reply = await agent.request(`/v1/agent/host?node_id=${node?.ID}`);
        expect(reply).toMatchObject({ status: 404, text: 'No path to node' });
      }
    });
  });
});
