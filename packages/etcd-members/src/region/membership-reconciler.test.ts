import { afterEach, expect, jest, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { EtcdMembership, type EtcdMember } from '@steppe/state/internal';
import { SimClock } from '@steppe/testing';
import { peerUrl } from '../member/etcd-arguments.js';
import type { KnownServer } from '../member/known-server.js';
import type { LocalMember } from '../member/local-member.js';
import { MembershipReconciler } from './membership-reconciler.js';

afterEach(() => void jest.restoreAllMocks());

/** Server `a` leads the region, and the member of `b` leads etcd. */
async function lead(statusOfThird: KnownServer['status'] = 'alive') {
  const clock = new SimClock();
  const ids = ['a', 'b', 'c'];
  const members = ids.map((name, i) => ({ id: BigInt(i + 1), name, peerUrls: [peerUrl(name)], isLearner: false }));
  const status = { leader: 2n, raftIndex: 1, dbSize: 1, dbSizeInUse: 1 };
  const list = jest.spyOn(EtcdMembership.prototype, 'list').mockResolvedValue(members satisfies EtcdMember[]);
  const moveLeader = jest.spyOn(EtcdMembership.prototype, 'moveLeader').mockResolvedValue();
  jest.spyOn(EtcdMembership.prototype, 'status').mockResolvedValue(status);
  jest.spyOn(EtcdMembership.prototype, 'isInQuorum').mockResolvedValue(true);
  const report = async () => ({ cluster: {} });
  const member = { serverId: 'a', seenServers: [], addressOf: String, isForeign: () => false, report };
  const reconciler = new MembershipReconciler({
    clock,
    logger: silentLogger,
    metrics: noMetrics,
    member: member as unknown as LocalMember,
    servers: () =>
      ids.map((id) => ({ id, name: id, status: id === 'c' ? statusOfThird : 'alive', supervisorAddress: '' })),
    rules: () => ({ cleanupDeadServers: true, minQuorum: 0, stabilizationMs: 0 }),
  });
  reconciler.lead(true);
  await clock.advance(1);
  list.mockClear();
  return { clock, reconciler, status, list, moveLeader };
}

test.each([
  ['alive', 2],
  ['failed', 31],
] as const)('while a server is %s, a minute and a listing ask %i times for the members', async (status, calls) => {
  const { clock, reconciler, list } = await lead(status);
  await clock.advance(60_000);
  expect(await reconciler.list()).toHaveLength(3);
  expect(list).toHaveBeenCalledTimes(calls);
});

test('an election in etcd is acted on at once', async () => {
  const { clock, reconciler, status, moveLeader } = await lead();
  status.leader = 1n;
  reconciler.endRest();
  await clock.advance(1);
  expect(moveLeader).toHaveBeenCalledTimes(1);
});

test('a server that no longer leads does not list the members that it remembers', async () => {
  const { reconciler, list } = await lead();
  reconciler.lead(false);
  list.mockResolvedValue([]);
  expect(await reconciler.list()).toEqual([]);
});
