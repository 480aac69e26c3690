import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { EtcdEngines } from '../../testing/etcd-engines.js';
import { COMPACT } from './etcd-calls.js';
import type { EtcdClient } from './etcd-client.js';
import type { WatchResponse } from './wire/etcd-messages.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.21' });
const engines = new EtcdEngines(cluster);
beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(() => engines.stop());

async function change(client: EtcdClient, operation: object): Promise<number> {
  const { header } = await client.txn({ compare: [], success: [operation], failure: [] });
  return header?.revision ?? 0;
}

/** Resolves with the first response after the creation of the watch for which `isWanted` holds. */
function watched(
  client: EtcdClient,
  startRevision: number,
  isWanted: (response: WatchResponse) => boolean,
): Promise<WatchResponse> {
  return new Promise((resolve, reject) => {
    const onResponse = (response: WatchResponse): void => {
      if (!response.created && isWanted(response)) resolve(response);
    };
    client.watch({ key: 'k', startRevision }, { onResponse, onEnd: reject });
  });
}

suite('a watch', () => {
  test('on an idle etcd gets signs of life, and no earlier events', async () => {
    const client = engines.newClient();
    const revision = await change(client, { put: { key: 'k', value: '1' } });
    const events: unknown[] = [];
    let responses = 0;
    await watched(client, revision + 1, (response) => {
      events.push(...response.events);
      responses += 1;
      return responses === 2;
    });
    expect(events).toEqual([]);
  });

  test.each([
    ['gets a deletion that follows the compacted revision', 1, { events: [expect.anything()] }],
    ['is told about a compaction that may have dropped its first deletion', 0, { events: [], canceled: true }],
  ])('%s', async (_, distance, expected) => {
    const client = engines.newClient();
    await change(client, { put: { key: 'k', value: '1' } });
    const deleted = await change(client, { deleteRange: { key: 'k' } });
    await client.ask(COMPACT, { revision: deleted - distance, physical: true });
    const response = watched(client, deleted, ({ events, canceled }) => events.length > 0 || canceled);
    expect(await response).toMatchObject(expected);
  });
});
