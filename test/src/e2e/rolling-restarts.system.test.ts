// @needs real-time
import { afterEach, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, ServiceLoad, skipUnless } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { SecretService } from './secret-service.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const ACL = 'acl { enabled = true }';
const cluster = new Cluster();
afterEach(() => cluster.stop());

const startServer = (name: string): Promise<BuiltAgent> => cluster.addServer({ name, config: ACL }).start();

const startWorker = (name: string, servers: readonly BuiltAgent[], client = '', host = ownLoopbackHost()) =>
  cluster
    .addWorker({
      name,
      host,
      servers: servers.map((server) => server.host),
      config: `${ACL}
     client { network_interface = "lo" options { "driver.allowlist" = "raw_exec" } ${client} }
     plugin "raw_exec" { config { enabled = true } }`,
    })
    .start();

/** Runs the service on two client agents. */
async function startService(name: string, servers: readonly BuiltAgent[], client = '') {
  const workers = await Promise.all(['a', 'b'].map((each) => startWorker(`${name}-${each}`, servers, client)));
  const service = await SecretService.start(servers[0] as BuiltAgent, { directory: cluster.directory, name, nodes: 2 });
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
  await server.stop('SIGKILL');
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
          cluster.addServer({ name: `s${i}`, host, seeds: hosts.slice(0, 1), server, config: ACL }).start(),
        ),
      );
      const { service, workers } = await startService('faults', servers);
      await service.setSecret('slow');
      await service.waiting(2);
      await service.served(['first', 'first', 'slow']);

      const leader = await eventually(() => service.api.json<string>('/v1/status/leader'));
      const left = servers.filter(({ host }) => leader !== `${host}:4647`);
      await (servers.find((each) => !left.includes(each)) as BuiltAgent).stop('SIGKILL');
      await Promise.all(workers.map((worker) => worker.stop('SIGKILL')));
      service.api = left[0] as BuiltAgent;
      await Promise.all(workers.map(({ name, host }) => startWorker(name, left, '', host)));
      // The restarted agents have asked the new leader, which knows the holder.
      await service.waiting(2, { times: 2 });
      expect(service.changes()).toEqual(['down', 'up']);

      service.accept('slow');
      await service.served(['slow', 'slow', 'slow']);
      expect(service.changes()).toEqual(ONE_BY_ONE);
    } finally {
      await cluster.stop();
      await etcd.stop();
    }
  });
});
