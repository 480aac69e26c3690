// @needs real-time
import { afterEach, describe, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { JobWriter } from '../chaos/job-writer.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { get, getJson } from '../kit/requests.js';
import { letAllLead, waitForHealth } from './leadership-commands.js';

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
    const a = await region.start('a', 3, host);
    await region.waitForMembers('a');
    const b = await region.start('b');
    const c = await region.start('c');
    await region.waitForMembers('a', 'b', 'c');
    await written();

    // An administrator chooses the leader, sees that a server has died, and removes it.
    const listPeers = async () => (await a.command('operator raft list-peers')).text;
    await waitForHealth(a, 0, /^Healthy: true\nFailureTolerance: 1\n/);
    await letAllLead([a, b, c]);
    const [, id = ''] = /^b\.one +(\S+)/m.exec(await listPeers()) ?? [];
    await region.end('b', 'SIGKILL');
    await waitForHealth(a, 1, /^Healthy: false\nFailureTolerance: 0\n[^]*b\.one .* true +false /);
    const removed = await a.command('operator raft remove-peer', `-peer-id=${id}`);
    expect(removed).toEqual({ code: 0, text: `Removed peer with id "${id}"\n` });
    expect(await listPeers()).not.toMatch(/^b\.one .* true /m);
    await region.start('d');
    await region.waitForMembers('a', 'c', 'd');
    await written();

    for (const [old, next, signal] of [
      ['a', 'e', 'SIGINT'],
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
