// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import {
  eventually,
  ownLoopbackHost,
  ownLoopbackNetwork,
  skipUnless,
  TcpProxy,
  type NetworkFault,
} from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished } from '../kit/programs.js';
import { get, getJson, type PlainReply } from '../kit/requests.js';
import { NodeWriter, type Attempt } from './node-writer.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const LEASE_SECONDS = 6;
/** Responses to a failed write that say whether anything was written. */
const DEFINITE =
  /^(?:No cluster leader(?: is available here.*)?|etcd did not respond: the write may or may not have been committed|etcd at .* is not responding: .*|failed to reset heartbeat since server is not leader|.*does not lead.*|rpc: .*|dial tcp .*)$/;

const cluster = new Cluster();
afterEach(() => cluster.stop());

describeWithEtcd('three servers whose way to etcd breaks', () => {
  const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
  /** Indexed by server, then by etcd member. */
  const proxies: TcpProxy[][] = [];
  const stateOf: string[] = [];
  let etcd: EtcdCluster;
  let writer: NodeWriter;

  beforeAll(async () => {
    etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 3 });
    for (const _ of hosts) {
      const own = etcd.addresses.map((address) => new TcpProxy({ host: address.split(':')[0] ?? '', port: 2379 }));
      const bound = await Promise.all(own.map((proxy) => proxy.start({ host: '127.0.0.1', port: 0 })));
      const addresses = JSON.stringify(bound.map(({ host, port }) => `${host}:${port}`));
      proxies.push(own);
      stateOf.push(
        `state { engine = "etcd" etcd { addresses = ${addresses} prefix = "/test" lease_ttl = "${LEASE_SECONDS}s" } }`,
      );
    }
    writer = new NodeWriter();
  });
  afterAll(async () => {
    await writer.stop();
    await Promise.all(proxies.flat().map((proxy) => proxy.stop()));
    await etcd.stop();
  });

  const rpcOf = ({ host }: BuiltAgent): string => `${host}:4647`;
  const leaderOf = (agent: BuiltAgent) => getJson<string>(`${agent.url}/v1/status/leader?stale`);
  const agreed = async (those: readonly BuiltAgent[]): Promise<BuiltAgent> => {
    const [first, ...others] = await Promise.all(those.map(leaderOf));
    const leader = those.find((agent) => rpcOf(agent) === first);
    if (leader === undefined || others.some((other) => other !== first)) throw new Error('they do not agree');
    return leader;
  };
  const idsAt = async (agent: BuiltAgent): Promise<ReadonlySet<string>> =>
    new Set((await getJson<{ ID: string }[]>(`${agent.url}/v1/nodes`)).map(({ ID }) => ID));
  const lost = async (agent: BuiltAgent): Promise<readonly string[]> => {
    // The read must include everything acknowledged before it started.
    const { acknowledged } = writer;
    const ids = await idsAt(agent);
    return acknowledged.filter((id) => !ids.has(id));
  };
  const lastContact = ({ headers }: PlainReply): number => {
    const text = headers.get('x-nomad-lastcontact') ?? '';
    expect(text).toMatch(/^\d+$/);
    return Number(text);
  };
  const expectDefinite = (attempts: readonly Attempt[]): void => {
    for (const { failure } of attempts) {
      if (failure !== undefined) expect(failure.message).toMatch(DEFINITE);
    }
  };

  test('servers start without etcd, elect a leader, survive being cut off, and lose no acknowledged write', async () => {
    // Nothing listens at the etcd addresses yet.
    const servers = await Promise.all(
      hosts.map((host, i) =>
        cluster.addServer({ name: `s${i}`, host, seeds: hosts, server: stateOf[i] ?? '' }).start(),
      ),
    );
    const [first] = servers as [BuiltAgent];
    const health = await get(`${first.url}/v1/agent/health`);
    expect([health.status, health.text]).toEqual([500, expect.stringContaining('the server is starting')]);
    expect((await get(`${first.url}/v1/agent/self`)).status).toBe(200);
    await first.program.waitFor('failed to read state from etcd, retrying');

    await etcd.start();
    let leader = await eventually(() => agreed(servers));
    await eventually(async () => expect((await get(`${first.url}/v1/agent/health`)).status).toBe(200));
    writer.run(hosts);
    await eventually(() => expect(writer.acknowledged.length).toBeGreaterThan(10));

    for (const fault of ['held', 'closed'] as const satisfies readonly NetworkFault[]) {
      const deposed = leader;
      const rest = servers.filter((server) => server !== deposed);
      const way = proxies[servers.indexOf(deposed)] ?? [];
      for (const proxy of way) proxy.setFault(fault);
      leader = await eventually(async () => {
        const next = await agreed(rest);
        if (next === deposed) throw new Error('still the one that was cut off');
        return next;
      });

      // The isolated server still responds, and does not claim to be the leader.
      const ask = (path: string): Promise<PlainReply> => get(`${deposed.url}${path}`);
      await eventually(async () => expect(await leaderOf(deposed)).toBe(''));
      const [write, read, stale, health_] = await Promise.all([
        writer.write(deposed.host),
        ask('/v1/nodes'),
        ask('/v1/nodes?stale'),
        ask('/v1/agent/health'),
      ]);
      expect(write.failure?.message).toBe('No cluster leader');
      expect([read.status, read.text]).toEqual([500, 'No cluster leader']);
      expect([stale.status, stale.headers.get('x-nomad-knownleader')]).toEqual([200, 'false']);
      // The contact is older than the new leader.
      expect(lastContact(stale)).toBeGreaterThan(1_000);
      expect(lastContact(await ask('/v1/nodes?stale'))).toBeGreaterThan(lastContact(stale));
      expect(lastContact(await get(`${leader.url}/v1/nodes?stale`))).toBe(0);
      expect(health_.status).toBe(500);
      const before = writer.acknowledged.length;
      await eventually(() => expect(writer.acknowledged.length).toBeGreaterThan(before + 5));

      for (const proxy of way) proxy.setFault('none');
      await eventually(async () => expect(await agreed(servers)).toBe(leader));
      await eventually(async () => expect(await lost(deposed)).toEqual([]));
      await eventually(async () => expect(lastContact(await ask('/v1/nodes?stale'))).toBeLessThan(1_500));
    }

    // A paused server does not notice the pause, and must not continue as the leader.
    const paused = leader;
    const rest = servers.filter((server) => server !== paused);
    paused.program.kill('SIGSTOP');
    leader = await eventually(async () => {
      const next = await agreed(rest);
      if (next === paused) throw new Error('still the one that is paused');
      return next;
    });
    const written = writer.history.counts.known;
    await eventually(() => expect(writer.history.counts.known).toBeGreaterThan(written + 10));
    paused.program.kill('SIGCONT');
    await eventually(async () => expect(await agreed(servers)).toBe(leader));

    // Stops each etcd member once, then all of them.
    for (const member of [0, 1, 2]) {
      await etcd.restartMember(member);
      const before = writer.acknowledged.length;
      await eventually(() => expect(writer.acknowledged.length).toBeGreaterThan(before + 10));
    }
    await Promise.all([0, 1, 2].map((member) => etcd.restartMember(member)));
    const before = writer.acknowledged.length;
    await eventually(() => expect(writer.acknowledged.length).toBeGreaterThan(before + 10));
    await eventually(() => expect(writer.history.counts.known).toBeGreaterThan(300));
    await writer.stop();
    await eventually(async () => {
      await agreed(servers);
      for (const server of servers) expect(await lost(server)).toEqual([]);
    });
    expectDefinite(writer.attempts);
    const violations = writer.history.violations();
    expect(violations.map(({ key, operations }) => `${key}: ${JSON.stringify(operations)}`)).toEqual([]);
  });

  test('an invalid address stops the start with an error that names it', async () => {
    const server = 'state { engine = "etcd" etcd { addresses = ["http://127.0.0.1:2379"] } }';
    const agent = cluster.addServer({ name: 'bad', server });
    const { code, text } = await finished(agent.spawn());
    expect(code).toBe(1);
    expect(text).toContain(
      'server.state.etcd.addresses: must be host:port, IPv6 in brackets, without a scheme; got "http://127.0.0.1:2379"',
    );
  });
});
