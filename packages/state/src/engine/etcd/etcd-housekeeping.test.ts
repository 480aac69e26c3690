import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { STATUS } from './etcd-calls.js';
import type { EtcdClient } from './etcd-client.js';
import { EtcdHousekeeping } from './etcd-housekeeping.js';
import { etcdKeys } from './etcd-keys.js';

test('the leader of an idle etcd asks only for its status, until there is a write or an alarm', async () => {
  const clock = new SimClock();
  const status = { header: { revision: 10 }, dbSize: 1, dbSizeInUse: 1, errors: [] as string[] };
  let calls: string[] = [];
  const answer = async <T>(name: string, reply: T): Promise<T> => {
    calls.push(name);
    return reply;
  };
  const client = {
    ask: ({ path }: typeof STATUS) => answer(path.split('/')[2] ?? '', path === STATUS.path ? status : { alarms: [] }),
    range: () => answer('Range', { kvs: [] }),
  } as unknown as EtcdClient;
  const deps = { client, keys: etcdKeys('/test/'), clock, logger: silentLogger, metrics: noMetrics };
  const deleteOrphans = () => answer('orphans', undefined);
  new EtcdHousekeeping({}, { ...deps, isLeader: () => true, hasLeader: () => true, deleteOrphans }).start();
  const callsIn = async (ms: number): Promise<readonly string[]> => {
    calls = [];
    await clock.advance(ms);
    return calls;
  };
  expect(await callsIn(120_000)).toContain('Compact');
  expect(await callsIn(60_000)).toEqual(Array.from({ length: 6 }, () => 'Status'));
  status.header.revision += 1;
  expect(await callsIn(10_000)).toEqual(['Status', 'orphans']);
  status.errors = ['memberID:1 alarm:NOSPACE'];
  expect(await callsIn(10_000)).toEqual(['Status', 'Alarm']);
});
