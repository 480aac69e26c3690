// @needs real-time
import { afterEach, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson } from '../kit/requests.js';

const testWithEtcd = skipUnless(test, HAS_ETCD, 'etcd is not installed');
const cluster = new Cluster();
afterEach(() => cluster.stop());

interface Gauge {
  readonly Name: string;
  readonly Value: number;
  readonly Labels: Readonly<Record<string, string>>;
}

const statusesAt = async ({ url }: BuiltAgent): Promise<readonly string[]> =>
  (await getJson<{ Status: string }[]>(`${url}/v1/nodes`)).map(({ Status }) => Status);

/** The servers of a client agent, in calling order. */
async function fetchServers({ url }: BuiltAgent): Promise<readonly string[]> {
  const { stats } = await getJson<{ stats: { client: { known_servers: string } } }>(`${url}/v1/agent/self`);
  return stats.client.known_servers.split(',');
}

async function nodesServedBy({ url }: BuiltAgent): Promise<number> {
  const { Gauges } = await getJson<{ Gauges: Gauge[] }>(`${url}/v1/metrics`);
  const isReverse = ({ Name, Labels }: Gauge) => Name.endsWith('rpc.sessions') && Labels['direction'] === 'reverse';
  return Gauges.find(isReverse)?.Value ?? 0;
}

test('a leader that was paused for longer than the TTL expires only the node that has died', async () => {
  const host = ownLoopbackHost();
  const settings = 'min_heartbeat_ttl = "1s" heartbeat_grace = "10s"';
  const server = await cluster.addServer({ name: 'paused', host, seeds: [host], server: settings }).start();
  const [, dying] = await Promise.all([
    cluster.addWorker({ name: 'alive', servers: [host] }).start(),
    cluster.addWorker({ name: 'dying', servers: [host] }).start(),
  ]);
  await eventually(async () => expect(await statusesAt(server)).toEqual(['ready', 'ready']));

  server.program.kill('SIGSTOP');
  await dying.stop('SIGKILL');
  // The length of the fault: more than the longest TTL and its grace.
  await sleep(13_000);
  server.program.kill('SIGCONT');

  await eventually(180_000, async () => expect((await statusesAt(server)).toSorted()).toEqual(['down', 'ready']));
  const nodes = await getJson<{ ID: string; Name: string }[]>(`${server.url}/v1/nodes`);
  const id = nodes.find(({ Name }) => Name === 'alive')?.ID ?? '';
  const { Events } = await getJson<{ Events: { Message: string }[] }>(`${server.url}/v1/node/${id}`);
  expect(Events.map(({ Message }) => Message)).not.toContain('Node heartbeat missed');
});

testWithEtcd('nodes learn of added servers, and each is served by the one that it prefers', async () => {
  const etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 1 });
  await etcd.start();
  try {
    const seed = ownLoopbackHost();
    const server = `min_heartbeat_ttl = "1s" heartbeat_grace = "5m"
      state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} prefix = "/test" } }`;
    const start = (name: string, host: string) => cluster.addServer({ name, host, seeds: [seed], server }).start();
    const first = await start('s0', seed);
    const workers = await Promise.all(
      ['w0', 'w1', 'w2'].map((name) => cluster.addWorker({ name, servers: [seed] }).start()),
    );
    await eventually(async () => expect(await nodesServedBy(first)).toBe(workers.length));

    const servers = [first, ...(await Promise.all(['s1', 's2'].map((name) => start(name, ownLoopbackHost()))))];
    await eventually(180_000, async () => {
      const lists = await Promise.all(workers.map(fetchServers));
      expect(lists.map(({ length }) => length)).toEqual([3, 3, 3]);
      const preferring = servers.map(({ host }) => lists.filter(([current]) => current === `${host}:4647`).length);
      expect(await Promise.all(servers.map(nodesServedBy))).toEqual(preferring);
    });
  } finally {
    await cluster.stop();
    await etcd.stop();
  }
});
