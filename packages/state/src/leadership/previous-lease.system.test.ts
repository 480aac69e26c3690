// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { EtcdCluster, HAS_ETCD } from '../testing/etcd-cluster.js';
import { EtcdEngines, runtime } from '../testing/etcd-engines.js';
import { ServerLease } from './server-lease.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.13' });
const engines = new EtcdEngines(cluster);
beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(() => engines.stop());

suite('the lease of a server', () => {
  test('takes everything with it before the next one begins, although etcd would keep it for an hour', async () => {
    const client = engines.newClient();
    const lease = new ServerLease(3_600, { ...runtime, client, onEnd: () => undefined, onRenewed: () => undefined });
    await lease.obtain();
    const { id = 0n } = lease.current ?? {};
    await client.txn({ compare: [], success: [{ put: { key: 'leader', value: 'x', lease: id } }], failure: [] });
    lease.end();
    expect((await client.range({ key: 'leader' })).kvs).toHaveLength(1);
    await lease.obtain();
    expect((await client.range({ key: 'leader' })).kvs).toEqual([]);
    // The end of a lease that etcd no longer has changes nothing.
    await client.revokeLease(lease.current?.id ?? 0n);
    await lease.obtain();
    expect(lease.isValid).toBe(true);
    await lease.giveUp();
  });
});
