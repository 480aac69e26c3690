import { afterAll, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { join } from 'node:path';
import type { RunningAgent } from '../e2e/cluster-agents.js';
import { ClusterAgents, getJson } from '../e2e/cluster-agents.js';
import { root } from '../workspace/workspace-dirs.js';
import { failDeployment } from './failed-deployment.js';
import { MockWebhook } from './mock-webhook.js';

const testWithEtcd = skipUnless(test, HAS_ETCD, 'etcd is not installed');
const agents = new ClusterAgents();
const webhook = new MockWebhook();
let etcd: EtcdCluster | undefined;
afterAll(async () => {
  await agents.killAll();
  await etcd?.stop();
  webhook.stop();
  agents.removeFiles();
});

async function startServers(): Promise<readonly [RunningAgent, ...RunningAgent[]]> {
  etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
  await etcd.start();
  const server = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} lease_ttl = "5s" } }`;
  const rest = `extension "webhook" {
    module = "${join(root, 'docs/extending/dist/deployment-webhook.js')}"
    config { url = "${await webhook.start()}" }
  }`;
  const seeds = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()] as const;
  const start = (at: 0 | 1 | 2) =>
    agents.server({ name: `s${at}`, host: seeds[at], seeds, region: 'one', server, rest });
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
    await agents.end(leader, 'SIGKILL');
  });
  webhook.isDown = false;
  await webhook.waitFor('accepted', 'web');
  for (const { program } of agents.running) expect(program.output).not.toContain('missed events');
});
