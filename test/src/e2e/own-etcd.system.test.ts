// @needs real-time
import { afterEach, describe, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { JobWriter } from '../chaos/job-writer.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { get, getJson } from '../kit/requests.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new Cluster();
const LEAVING = 'leave_on_interrupt = true autopilot { server_stabilization_time = "1s" }';

afterEach(() => cluster.stop());

interface Peer {
  readonly ID: string;
  readonly Node: string;
  readonly Voter: boolean;
  readonly Leader: boolean;
}

/** Servers of one region that run their own etcd members. */
class Region {
  readonly seeds: string[] = [];
  readonly servers = new Map<string, BuiltAgent>();

  get urls(): readonly string[] {
    return [...this.servers.values()].map(({ url }) => url);
  }

  async start(name: string, expectServers = 3, host = ownLoopbackHost()): Promise<BuiltAgent> {
    this.seeds.push(host);
    // Other suites keep the machine busy.
    const server = `bootstrap_expect = ${expectServers} raft_multiplier = 2`;
    const agent = await cluster.addServer({ name, host, seeds: this.seeds, server, config: LEAVING }).start();
    this.servers.set(name, agent);
    return agent;
  }

  async end(name: string, signal: NodeJS.Signals): Promise<string> {
    const agent = this.servers.get(name) as BuiltAgent;
    this.servers.delete(name);
    await agent.stop(signal);
    return agent.host;
  }

  /** Resolves when exactly these servers store the state, and each of them knows that. */
  async waitForMembers(...names: readonly string[]): Promise<void> {
    await eventually(async () => {
      for (const url of this.urls) {
        const { Servers } = await getJson<{ Servers: Peer[] }>(`${url}/v1/operator/raft/configuration`);
        const voters = Servers.filter(({ Voter }) => Voter).map(({ Node }) => Node);
        expect(voters.toSorted()).toEqual(names.map((name) => `${name}.one`).toSorted());
        expect(Servers.filter(({ Leader }) => Leader)).toHaveLength(1);
      }
    });
  }
}

describeWithEtcd('servers that run their own etcd members', () => {
  test('grow from one to three, are replaced one by one, and shrink to one again, without losing a write', async () => {
    const region = new Region();
    await region.start('a', 1);
    const writer = new JobWriter(() => region.urls, { pauseMs: 1_000 });
    await eventually(() => expect(writer.acknowledged).toBeGreaterThan(20));
    const written = async (): Promise<void> => {
      const before = writer.acknowledged;
      // Long enough for a machine that does much else.
      await eventually(() => expect(writer.acknowledged).toBeGreaterThan(before + 20));
    };

    const host = await region.end('a', 'SIGINT');
    await region.start('a', 3, host);
    await region.waitForMembers('a');
    await region.start('b');
    await region.start('c');
    await region.waitForMembers('a', 'b', 'c');
    await written();

    for (const [old, next, signal] of [
      ['a', 'd', 'SIGINT'],
      ['b', 'e', 'SIGINT'],
      // It fails, and the new server takes its place.
      ['c', 'f', 'SIGKILL'],
    ] as const) {
      await region.end(old, signal);
      await region.start(next);
      await region.waitForMembers(...region.servers.keys());
      await written();
    }

    await region.end('d', 'SIGINT');
    await region.waitForMembers('e', 'f');
    await region.end('e', 'SIGINT');
    await region.waitForMembers('f');
    await region.start('f', 1, await region.end('f', 'SIGINT'));
    await region.waitForMembers('f');
    await written();
    await writer.stop();
    expect(await writer.lost(region.urls[0] ?? '')).toEqual([]);
    const { stats } = await getJson<{ stats: { nomad: Record<string, string> } }>(`${region.urls[0]}/v1/agent/self`);
    expect(stats.nomad['leader']).toBe('true');
    expect((await get(`${region.urls[0]}/v1/agent/health`)).status).toBe(200);
  });
});
