// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new Cluster();
afterEach(() => cluster.stop());

/** Starts three servers of one region. @param server - content of their `server` block */
async function startThree(server: string) {
  const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()] as const;
  const servers: BuiltAgent[] = [];
  for (const [i, host] of hosts.entries()) {
    servers.push(await cluster.addServer({ name: `s${i}`, host, seeds: hosts, server }).start());
  }
  const run = (command: string, ...flags: readonly string[]) =>
    finished(steppe('operator', ...command.split(' '), `-address=http://${hosts[0]}:4646`, ...flags));
  const healthShows = (code: number, pattern: RegExp) =>
    eventually(async () => {
      const health = await run('autopilot health');
      expect([health.code, health.text]).toEqual([code, expect.stringMatching(pattern)]);
      const { status } = await fetch(`http://${hosts[0]}:4646/v1/operator/autopilot/health`);
      expect(status).toBe(code === 0 ? 200 : 429);
    });
  return { hosts, servers, run, healthShows };
}

type Region = Awaited<ReturnType<typeof startThree>>;

/** Lets each server lead, one after the other. */
async function letAllLead({ hosts, run }: Region): Promise<void> {
  for (const host of [hosts[1], hosts[2], hosts[0], hosts[2]]) {
    const { code, text } = await run('raft transfer-leadership', `-peer-address=${host}:4647`);
    expect([code, text]).toEqual([0, `Transferred leadership to peer with address "${host}:4647"\n`]);
    expect((await run('raft list-peers')).text).toMatch(new RegExp(`${host}:4647 +leader`));
  }
}

describeWithEtcd('administrators of three servers choose the leader, and see when a server has died', () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
    await etcd.start();
  });
  afterAll(() => etcd.stop());

  test('if the servers share an etcd', async () => {
    const addresses = JSON.stringify(etcd.addresses);
    const region = await startThree(`state { engine = "etcd" etcd { addresses = ${addresses} lease_ttl = "6s" } }`);
    const { hosts, servers, run, healthShows } = region;
    await healthShows(0, /^Healthy: true\nFailureTolerance: 2\n/);
    await letAllLead(region);
    await (servers[1] as BuiltAgent).stop('SIGKILL');
    expect((await run('raft transfer-leadership', `-peer-address=${hosts[1]}:4647`)).code).toBe(1);
    await healthShows(1, /^Healthy: false\nFailureTolerance: 1\n[^]*s1\.one .* false /);
  });

  test('if the servers run etcd themselves, and remove the dead one', async () => {
    const region = await startThree('bootstrap_expect = 3');
    const { servers, run, healthShows } = region;
    await healthShows(0, /^Healthy: true\nFailureTolerance: 1\n/);
    await letAllLead(region);
    const [, id = ''] = /^s1\.one +(\S+)/m.exec((await run('raft list-peers')).text) ?? [];
    await (servers[1] as BuiltAgent).stop('SIGKILL');
    await healthShows(1, /^Healthy: false\nFailureTolerance: 0\n[^]*s1\.one .* true +false /);
    const removed = await run('raft remove-peer', `-peer-id=${id}`);
    expect(removed).toEqual({ code: 0, text: `Removed peer with id "${id}"\n` });
    expect((await run('raft list-peers')).text).not.toMatch(/^s1\.one .* true /m);
  });
});
