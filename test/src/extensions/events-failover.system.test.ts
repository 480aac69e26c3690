// @needs real-time
import { afterAll, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson } from '../kit/requests.js';
import { root } from '../workspace/workspace-dirs.js';
import { failDeployment } from './failed-deployment.js';
import { MockWebhook } from './mock-webhook.js';

const testWithEtcd = skipUnless(test, HAS_ETCD, 'etcd is not installed');
const cluster = new Cluster();
const webhook = new MockWebhook();
let etcd: EtcdCluster | undefined;
afterAll(async () => {
  await cluster.stop();
  await etcd?.stop();
});

async function startServers(): Promise<readonly [BuiltAgent, ...BuiltAgent[]]> {
  etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
  await etcd.start();
  const server = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} lease_ttl = "5s" } }`;
  const config = `extension "webhook" {
    module = "${join(root, 'docs/extending/dist/deployment-webhook.js')}"
    config { url = "${await webhook.start()}" }
  }`;
  const seeds = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()] as const;
  const start = (at: 0 | 1 | 2) =>
    cluster.addServer({ name: `s${at}`, host: seeds[at], seeds, server, config }).start();
  return [await start(0), await start(1), await start(2)];
}

testWithEtcd('the next leader delivers what a killed leader has left', async () => {
  const servers = await startServers();
  const [{ url }] = servers;
  // A server's history begins when it has loaded the state.
  for (const { program } of servers) await program.waitFor('state opened');
  webhook.isDown = true;
  await failDeployment(url, 'web');
  await webhook.waitFor('refused', 'web');
  await eventually(async () => {
    const address = await getJson<string>(`${url}/v1/status/leader`);
    const leader = servers.find(({ host }) => address === `${host}:4647`);
    if (leader === undefined) throw new Error('no leader');
    await leader.stop('SIGKILL');
  });
  webhook.isDown = false;
  await webhook.waitFor('accepted', 'web');
  for (const { program } of cluster.running) expect(program.output).not.toContain('missed events');
});
