import { afterAll, afterEach, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, ServiceLoad, skipUnless } from '@steppe/testing';
import type { RunningAgent } from './cluster-agents.js';
import { ClusterAgents } from './cluster-agents.js';
import { SecretService } from './secret-service.js';
import { must } from './token-requests.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const ACL = 'acl { enabled = true }';
const agents = new ClusterAgents();
afterEach(() => agents.killAll());
afterAll(() => agents.removeFiles());

const startServer = (name: string): Promise<RunningAgent> =>
  agents.server({ name, host: ownLoopbackHost(), seeds: [], region: 'one', server: 'bootstrap_expect = 1', rest: ACL });

const startWorker = (name: string, servers: readonly RunningAgent[], client = '', host = ownLoopbackHost()) =>
  agents.worker(
    name,
    host,
    servers.map((server) => server.host),
    `${ACL}
     client { network_interface = "lo" options { "driver.allowlist" = "raw_exec" } ${client} }
     plugin "raw_exec" { config { enabled = true } }`,
  );

/** Runs the service on two client agents. */
async function startService(name: string, servers: readonly RunningAgent[], client = '') {
  const workers = await Promise.all(['a', 'b'].map((each) => startWorker(`${name}-${each}`, servers, client)));
  const service = await SecretService.start(servers[0] as RunningAgent, { folder: agents.folder, name, nodes: 2 });
  return { service, workers };
}

/** Each instance is up again before the next one goes down. */
const ONE_BY_ONE = ['down', 'up', 'down', 'up', 'down', 'up'];

test('a service with three instances loses no request while its secret changes', async () => {
  const server = await startServer('load');
  const { service } = await startService('load', [server]);
  const load = new ServiceLoad({ api: server.url, token: service.token, service: 'web' });
  try {
    await eventually(() => expect(load.answers.get('first')).toBeGreaterThan(0));
    service.accept('second');
    await service.setSecret('second');
    await service.served(['second', 'second', 'second']);
    await eventually(() => expect(load.answers.get('second')).toBeGreaterThan(0));
  } finally {
    await load.stop();
  }
  expect(load.losses).toEqual([]);
  expect(service.changes()).toEqual(ONE_BY_ONE);
});

test('enabled = false restarts all instances without waiting for their health', async () => {
  const { service } = await startService('off', [await startServer('off')], 'rolling_restart { enabled = false }');
  await service.setSecret('bad');
  await service.served(['bad', 'bad', 'bad']);
  expect((await service.events()).join()).not.toContain('Waiting to restart');
});

test('without servers, waiting instances restart after unreachable_timeout', async () => {
  const server = await startServer('lost');
  const { service, workers } = await startService('lost', [server], 'rolling_restart { unreachable_timeout = "8s" }');
  await service.setSecret('bad');
  await service.waiting(2);
  await agents.end(server, 'SIGKILL');
  await service.served(['bad', 'bad', 'bad']);
  await eventually(() => {
    const logs = workers.map(({ program }) => program.output).join();
    expect(logs).toContain('Restarting out of turn: the servers do not answer');
    expect(logs).toContain('Restarting within 8s');
  });
});

describeWithEtcd('with three servers', () => {
  test('a bad secret stops at one instance, through a change of leader and restarts of the client agents', async () => {
    const etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
    await etcd.start();
    try {
      const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
      const server = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} lease_ttl = "6s" } }`;
      const servers = await Promise.all(
        hosts.map((host, i) =>
          agents.server({ name: `s${i}`, host, seeds: hosts.slice(0, 1), region: 'one', server, rest: ACL }),
        ),
      );
      const { service, workers } = await startService('faults', servers);
      await service.setSecret('slow');
      await service.waiting(2);
      await service.served(['first', 'first', 'slow']);

      const leader = await eventually(() => must<string>(service.api, '/v1/status/leader', {}));
      const left = servers.filter(({ host }) => leader !== `${host}:4647`);
      await agents.end(servers.find((each) => !left.includes(each)) as RunningAgent, 'SIGKILL');
      await Promise.all(workers.map((worker) => agents.end(worker, 'SIGKILL')));
      service.api = left[0] as RunningAgent;
      await Promise.all(workers.map(({ name, host }) => startWorker(name, left, '', host)));
      // The restarted agents have asked the new leader, which knows the holder.
      await service.waiting(2, { times: 2 });
      expect(service.changes()).toEqual(['down', 'up']);

      service.accept('slow');
      await service.served(['slow', 'slow', 'slow']);
      expect(service.changes()).toEqual(ONE_BY_ONE);
    } finally {
      await agents.killAll();
      await etcd.stop();
    }
  });
});
