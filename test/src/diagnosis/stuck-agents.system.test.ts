// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { tlsFixture } from '../kit/agent-config.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

/** SIGWINCH blocks the agent until the test creates a file beside its data directory. */
const EXTENSION = `import { ContainerModule } from '@steppe/extension';
import { existsSync, rmSync } from 'node:fs';
const file = process.argv.at(-1).replace(/^-config=(.*)hcl$/, '$1free');
process.on('SIGWINCH', function awaitFile() {
  for (const cell = new Int32Array(new SharedArrayBuffer(4)); !existsSync(file); ) Atomics.wait(cell, 0, 0, 200);
  rmSync(file);
});
export default () => new ContainerModule(() => {});`;
const GUILTY = /awaitFile\S*\s\S*stuck\.mjs:5\b/;
const STALLED = { status: 503, text: expect.stringContaining('Agent is stalled') };
const GLOBAL = 'region = "global" enable_debug = false';

const block = ({ program }: BuiltAgent): void => program.kill('SIGWINCH');
const free = ({ dataDir }: BuiltAgent): void => writeFileSync(`${dataDir}.free`, '');
const warnings = async (agent: BuiltAgent): Promise<string> =>
  (await agent.request('/v1/agent/monitor?log_level=warn&since=1h&follow=false&plain=true')).text;

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');

suite('a region with three servers, TLS and ACLs', () => {
  const cluster = new Cluster({ hasAcl: true });
  const servers: BuiltAgent[] = [];
  let worker: BuiltAgent;
  let reader: string;

  beforeAll(async () => {
    const etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
    cluster.onStop(() => etcd.stop());
    await etcd.start();
    const configOf = (certificate: string): string => `${GLOBAL}
      extension "stuck" { module = "${cluster.write('stuck.mjs', EXTENSION)}" }
      tls {
        rpc = true
        verify_server_hostname = true
        ca_file = "${tlsFixture('ca')}"
        cert_file = "${tlsFixture(certificate)}"
        key_file = "${tlsFixture(`${certificate}-key`)}"
      }`;
    const seeds = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
    const server = `min_heartbeat_ttl = "2s" heartbeat_grace = "5s"
      state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} prefix = "/test" lease_ttl = "4s" } }`;
    for (const [i, host] of seeds.entries())
      servers.push(cluster.addServer({ name: `s${i}`, host, seeds, server, config: configOf('server-global') }));
    const client = `client { servers = ${JSON.stringify(seeds)} }`;
    worker = cluster.add({ name: 'worker', app: 'worker', config: `${configOf('client')} ${client}` });
    await cluster.start();
    await worker.put('/v1/acl/policy/reader', { Name: 'reader', Rules: 'agent { policy = "read" }' });
    reader = (await worker.put<{ SecretID: string }>('/v1/acl/token', { Type: 'client', Policies: ['reader'] }))
      .SecretID;
  });
  afterAll(() => cluster.stop());

  async function expectStuck(via: BuiltAgent, target: string): Promise<void> {
    const path = `/v1/agent/pprof/goroutine?debug=1&${target}`;
    await eventually(async () => expect((await via.request(path)).text).toMatch(GUILTY));
    for (const token of ['', reader]) expect(await via.request(path, { token })).toMatchObject({ status: 403 });
    expect(await via.request(`/v1/metrics?${target}`)).toMatchObject(STALLED);
  }

  test('each server answers for a stuck worker, and both sides name the stall as the cause of missed heartbeats', async () => {
    const [{ ID }] = await worker.json<[{ ID: string }]>('/v1/nodes');
    block(worker);
    await Promise.all(servers.map((via) => expectStuck(via, `node_id=${ID}`)));
    await eventually(async () => {
      expect((await Promise.all(servers.map(warnings))).join()).toMatch(/node TTL expired.*has been stalled/);
    });
    free(worker);
    await eventually(async () => expect(await warnings(worker)).toMatch(/heartbeat.*this agent was stalled/));
    expect(await warnings(worker)).toMatch(GUILTY);
    for (const via of servers) await eventually(() => via.json(`/v1/metrics?node_id=${ID}`));
  });

  test('the others answer for a stuck leader, also once it has lost its place', async () => {
    const leader = await worker.json<string>('/v1/status/leader');
    const stuck = servers.find(({ host }) => leader === `${host}:4647`) as BuiltAgent;
    const via = servers.find((server) => server !== stuck) as BuiltAgent;
    block(stuck);
    await expectStuck(via, `server_id=${stuck.name}`);
    await eventually(async () => expect((await via.request('/v1/agent/members')).text).toContain('"failed"'));
    await expectStuck(via, `server_id=${stuck.name}`);
    await eventually(() => via.put('/v1/namespace/later', { Name: 'later' }));
    free(stuck);
    await eventually(async () => expect(await warnings(stuck)).toMatch(/leadership lost.*this agent was stalled/));
    await eventually(() => via.json(`/v1/metrics?server_id=${stuck.name}`));
  });
});
