// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { RPC_HOLD_MS } from '@steppe/region';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished } from '../kit/programs.js';
import { get, getJson } from '../kit/requests.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const LEASE_SECONDS = 4;
const cluster = new Cluster();

const server = (name: string, host: string, seed: string, region: string, state: string): Promise<BuiltAgent> =>
  cluster.addServer({ name, host, seeds: [seed], region, server: state }).start();

afterEach(() => cluster.stop());

/** @returns the status of a write with a definite result; repeats a write that was in progress when the leader died */
async function writeOnce({ url }: BuiltAgent): Promise<number> {
  for (;;) {
    const begunMs = performance.now();
    const reply = await fetch(`${url}/v1/namespace/written`, { method: 'PUT', body: '{"Name":"written"}' });
    const text = await reply.text();
    // An election on a busy machine can outlast the time for which a write is held.
    if (reply.status === 500 && performance.now() - begunMs >= RPC_HOLD_MS) continue;
    if (!/^rpc: the connection to \S+ closed during/.test(text)) return reply.status;
  }
}

describeWithEtcd('three servers that share their state through etcd, another region, three workers', () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    // Uses addresses outside the agents' own network.
    etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 3 });
    await etcd.start();
  });
  afterAll(() => etcd.stop());

  test('forward requests to each other, and survive the death of a leader and the pause of the next one', async () => {
    const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
    const [seed = ''] = hosts;
    const addresses = JSON.stringify(etcd.addresses);
    const state = `state { engine = "etcd" etcd { addresses = ${addresses} prefix = "/test" lease_ttl = "${LEASE_SECONDS}s" } }`;
    const servers: BuiltAgent[] = [];
    for (const [i, host] of hosts.entries()) servers.push(await server(`s${i}`, host, seed, 'one', state));
    const other = await server('far', ownLoopbackHost(), seed, 'two', 'bootstrap_expect = 1');
    const workers = await Promise.all(
      [0, 1, 2].map((i) => cluster.addWorker({ name: `w${i}`, servers: hosts }).start()),
    );

    // All servers report the same leader, including those of the other region.
    const leaderOf = async (agent: BuiltAgent) => getJson<string>(`${agent.url}/v1/status/leader?region=one`);
    const agreed = async (those: readonly BuiltAgent[]): Promise<string> => {
      const leaders = await Promise.all(those.map(leaderOf));
      expect(new Set(leaders).size).toBe(1);
      return leaders[0] ?? '';
    };
    let leader = await eventually(() => agreed([...servers, other]));
    for (const each of servers) {
      const peers = await getJson<string[]>(`${each.url}/v1/status/peers`);
      expect(peers.toSorted()).toEqual(hosts.map((host) => `${host}:4647`).toSorted());
      expect((await get(`${each.url}/v1/agent/health`)).status).toBe(200);
    }

    // Every server lists the same nodes, and forwards requests to each of them.
    const nodesAt = async (agent: BuiltAgent, query = '') =>
      getJson<{ ID: string; Name: string; Status: string }[]>(`${agent.url}/v1/nodes${query}`);
    await eventually(async () => {
      for (const each of [...servers, ...workers]) {
        const nodes = await nodesAt(each);
        expect(nodes.map(({ Name }) => Name).toSorted()).toEqual(['w0', 'w1', 'w2']);
      }
      expect(await nodesAt(other, '?region=one')).toHaveLength(3);
    });
    const nodes = await nodesAt(servers[0] as BuiltAgent);
    const everywhere = [...servers, other, ...workers];
    const reachAll = async (those: readonly BuiltAgent[]): Promise<void> => {
      for (const agent of those) {
        for (const { ID } of nodes) {
          const { AgentID } = await getJson<{ AgentID: string }>(`${agent.url}/v1/agent/host?region=one&node_id=${ID}`);
          expect(AgentID).toBe(ID);
        }
      }
    };
    await eventually(() => reachAll(everywhere));

    // Three of four workers on the leader are paused to make room for its other work; the other servers keep all of theirs.
    const byAddress = (address: string): BuiltAgent =>
      servers.find(({ host }) => address === `${host}:4647`) ?? (servers[0] as BuiltAgent);
    const expectPaused = async (those: readonly BuiltAgent[]): Promise<void> => {
      for (const agent of those) {
        const { schedulers } = await getJson<{ schedulers: { status: string }[] }>(`${agent.url}/v1/agent/schedulers`);
        const { length } = schedulers;
        const paused = agent === byAddress(leader) && length > 1 ? Math.floor((3 * length) / 4) : 0;
        const expected = schedulers.map((_, i) => (i < paused ? 'Paused' : 'Started'));
        expect(schedulers.map(({ status }) => status)).toEqual(expected);
      }
    };
    await eventually(() => expectPaused(servers));
    for (const agent of everywhere) {
      const { AgentID } = await getJson<{ AgentID: string }>(`${agent.url}/v1/agent/host?region=one&server_id=leader`);
      expect(AgentID).toMatch(/^s\d\.one$/);
    }

    // After the leader is killed, another server takes over after the lease expires, without data loss.
    for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
      const lost = byAddress(leader);
      const rest = servers.filter((each) => each !== lost && each.isStarted);
      lost.program.kill(signal);
      if (signal === 'SIGKILL') {
        await lost.stop(signal);
        // A write that does not reach the dead leader waits for the next one, whichever server receives it.
        expect(await Promise.all(rest.map(writeOnce))).toEqual([200, 200]);
      }
      const next = await eventually(async () => {
        const now = await agreed(rest);
        expect(now).not.toBe(leader);
        return now;
      });
      expect(rest.map(({ host }) => `${host}:4647`)).toContain(next);
      await eventually(async () => {
        for (const agent of rest) {
          expect((await nodesAt(agent)).map(({ Name }) => Name).toSorted()).toEqual(['w0', 'w1', 'w2']);
        }
        await reachAll(rest);
      });
      leader = next;
      await eventually(() => expectPaused(rest));
      // Two of three servers still form a pool; the paused one returns as a follower.
      if (signal === 'SIGSTOP') {
        lost.program.kill('SIGCONT');
        await eventually(async () => expect(await leaderOf(lost)).toBe(leader));
        await eventually(() => expectPaused([lost]));
      } else {
        servers.splice(servers.indexOf(lost), 1, await server(lost.name, lost.host, rest[0]?.host ?? '', 'one', state));
      }
    }

    // Every server reports a node without a connection as unreachable.
    const [gone, ...stay] = workers as [BuiltAgent, ...BuiltAgent[]];
    const { ID } = nodes.find(({ Name }) => Name === gone.name) as { ID: string };
    await gone.stop('SIGKILL');
    await eventually(async () => {
      for (const agent of [...servers, ...stay]) {
        expect(await get(`${agent.url}/v1/agent/host?node_id=${ID}`)).toMatchObject({
          status: 404,
          text: 'No path to node',
        });
      }
    });
  });
});

describe('state on a single server', () => {
  test('a second server of the region is rejected with an error that explains the fix', async () => {
    const [first, second] = [ownLoopbackHost(), ownLoopbackHost()];
    await server('first', first, first, 'one', 'bootstrap_expect = 1');
    const agent = cluster.addServer({ name: 'second', host: second, seeds: [first], joinFirst: true });
    const { code, text } = await finished(agent.spawn());
    expect(code).toBe(1);
    expect(text).toMatch(/member 'first\.one' is a second server of region 'one'.*set server\.bootstrap_expect/);
  });

  test('survives a kill: the registered node is still there after a restart', async () => {
    const host = ownLoopbackHost();
    const first = await server('keep', host, host, 'one', 'bootstrap_expect = 1');
    const client = await cluster.addWorker({ name: 'kept', servers: [host] }).start();
    const names = async () =>
      (await getJson<{ Name: string; Status: string }[]>(`http://${host}:4646/v1/nodes`)).map(
        ({ Name, Status }) => `${Name} ${Status}`,
      );
    await eventually(async () => expect(await names()).toEqual(['kept ready']));
    await client.stop('SIGKILL');
    await first.stop('SIGKILL');
    await server('keep', host, host, 'one', 'bootstrap_expect = 1');
    expect(await names()).toEqual(['kept ready']);
  });
});
