import { afterAll, afterEach, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { Cluster } from '../kit/cluster.js';
import { get } from '../kit/requests.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const STARTING = { status: 500, text: expect.stringContaining('the server is starting') };

const cluster = new Cluster();
afterEach(() => cluster.stop());

describeWithEtcd('a server that restarts while its etcd cannot be reached', () => {
  const etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
  afterAll(() => etcd.stop());

  test('says that it is starting, and never answers from its empty state', async () => {
    await etcd.start();
    const host = ownLoopbackHost();
    const startServer = (address: string) =>
      cluster
        .addServer({
          name: 'one',
          host,
          server: `bootstrap_expect = 1\nstate {\nengine = "etcd"\netcd { addresses = ["${address}"] }\n}`,
        })
        .start();
    const first = await startServer(etcd.addresses[0] ?? '');
    const worker = await cluster.addWorker({ name: 'worker', servers: [host] }).start();
    const nodeIsReady = (): Promise<void> =>
      eventually(async () => expect((await get(`${worker.url}/v1/nodes`)).text).toContain('"Status":"ready"'));
    await nodeIsReady();
    await first.stop('SIGTERM');

    const second = await startServer(`${host}:2379`);
    const paths = [
      '/v1/agent/health',
      '/v1/nodes?stale',
      '/v1/jobs?stale&index=1&wait=1s',
      '/v1/job/web?stale',
      '/v1/event/stream',
      '/v1/operator/snapshot?stale',
      '/.well-known/jwks.json',
    ];
    const replies = await Promise.all(paths.map((path) => get(`${second.url}${path}`)));
    expect(replies).toMatchObject(paths.map(() => STARTING));
    await eventually(async () => expect(await get(`${worker.url}/v1/nodes?stale`)).toMatchObject(STARTING));
    for (const path of ['/v1/agent/members?stale', '/v1/status/leader?stale', '/v1/metrics']) {
      expect(await get(`${second.url}${path}`)).toMatchObject({ status: 200 });
    }
    await eventually(() => expect(second.program.output).toContain('the server is starting'));
    await second.stop('SIGTERM');

    const third = await startServer(etcd.addresses[0] ?? '');
    await nodeIsReady();
    for (const { program } of [worker, second, third]) {
      expect(program.output).not.toMatch(/secret ID does not match|is not registered/);
    }
  });
});
