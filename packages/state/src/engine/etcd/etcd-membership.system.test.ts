import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { runtime } from '../../testing/etcd-engines.js';
import { EtcdMembership } from './etcd-membership.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.14', size: 3 });
const membership = new EtcdMembership({ addresses: () => cluster.addresses }, runtime);
beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(async () => {
  membership.close();
  await cluster.stop();
});

suite('the members of an etcd cluster', () => {
  test('can be listed, led by another one, added, promoted and removed', async () => {
    const names = async () => (await membership.list()).map(({ name }) => name).toSorted();
    await eventually(async () => expect(await names()).toEqual(['m0', 'm1', 'm2']));
    const statuses = () => Promise.all(cluster.addresses.slice(0, 3).map((address) => membership.status(address)));
    const members = await membership.list();
    const { leader } = (await statuses())[0] ?? { leader: 0n };
    const leading = members.find(({ id }) => id === leader);
    const next = members.find(({ id }) => id !== leader);
    await membership.moveLeader(cluster.addresses[Number(leading?.name.slice(1))] ?? '', next?.id ?? 0n);
    await eventually(async () => {
      for (const status of await statuses()) expect(status.leader).toBe(next?.id);
    });

    // etcd requires that all members have been connected for five seconds.
    await eventually(() => membership.addLearner('http://127.91.14.4:2380'));
    const learner = (await membership.list()).find(({ isLearner }) => isLearner);
    expect(learner).toMatchObject({ name: '', peerUrls: ['http://127.91.14.4:2380'] });
    expect(await membership.promote(learner?.id ?? 0n)).toBe(false);
    await membership.remove(learner?.id ?? 0n);
    expect(await names()).toEqual(['m0', 'm1', 'm2']);
  });

  test('rewrite their files without the unused parts', async () => {
    const [address = ''] = cluster.addresses;
    await membership.defragment(address);
    const { dbSize, dbSizeInUse } = await membership.status(address);
    expect(dbSizeInUse).toBeLessThanOrEqual(dbSize);
    expect(dbSizeInUse).toBeGreaterThan(0);
  });
});
