import { expect, jest, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { SeededRandom } from '@steppe/testing';
import { LAN_TIMING } from '../memberlist/options.js';
import { SerfCluster } from '../simulation/serf-cluster.js';
import { SeedKeeper } from './seed-keeper.js';

/** A pool whose members know `n0` by a host name, and forget absent members after 100 s. */
async function startPool(size = 3) {
  const options = { tombstoneTimeoutMs: 100_000, reconnectTimeoutMs: 100_000 };
  const cluster = await SerfCluster.established({ size, seed: 1, options, handOver: true });
  const dns = { host: cluster.member('n0').host };
  const random = new SeededRandom(1);
  const joins = cluster.members.map(({ serf, clock }) => {
    const resolver = async () => ['fd00::1', dns.host];
    new SeedKeeper(serf, LAN_TIMING, { clock, random, logger: silentLogger, resolver }).add(['seed.test']);
    return jest.spyOn(serf, 'join');
  });
  await cluster.clock.advance(10_000);
  return { cluster, dns, attempts: () => joins.flatMap(({ mock }) => mock.calls).length };
}

test.each([
  { end: 'leave', name: 'n0', awayMs: 0, moves: false },
  { end: 'leave', name: 'other', awayMs: 0, moves: false },
  { end: 'leave', name: 'n0', awayMs: 0, moves: true },
  { end: 'crash', name: 'n0', awayMs: 0, moves: true },
  { end: 'crash', name: 'other', awayMs: 150_000, moves: false },
])('the pool finds its restarted seed, and the newcomer there: %j', async ({ end, name, awayMs, moves }) => {
  const { cluster, dns } = await startPool();
  if (end === 'leave') await cluster.settled(cluster.serf('n0').leave());
  await cluster.kill('n0');
  await cluster.clock.advance(awayMs);
  if (moves) dns.host = '10.9.0.1';
  await cluster.boot(name, dns.host);
  await cluster.boot('new', '10.9.0.2');
  await cluster.join('new', name);
  const isWhole = () =>
    cluster.members.every((a) => cluster.members.every((b) => cluster.status(a.name, b.name) === 'alive'));
  await cluster.until(isWhole, 90_000, 1_000);
  await cluster.clock.advance(20_000);
  expect(isWhole()).toBe(true);
});

test('a seed that has left and still runs stays out, also once it is forgotten', async () => {
  const { cluster } = await startPool();
  await cluster.settled(cluster.serf('n0').leave());
  await cluster.clock.advance(180_000);
  expect(cluster.member('n1').events.map(({ type }) => type)).toEqual(['member-leave', 'member-reap']);
});

test('a whole pool dials nobody, and only a few members look for an absent seed', async () => {
  const { cluster, attempts } = await startPool(20);
  expect(attempts()).toBe(0);
  await cluster.settled(cluster.serf('n0').leave());
  await cluster.kill('n0');
  await cluster.clock.advance(30_000);
  expect(attempts()).toBeGreaterThan(0);
  expect(attempts()).toBeLessThan(40);
});
