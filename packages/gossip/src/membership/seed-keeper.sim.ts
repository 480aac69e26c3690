import { expect, jest, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SeededRandom } from '@steppe/testing';
import { createNodeLister } from '../memberlist/node-lister.js';
import { LAN_TIMING, wireOptions } from '../memberlist/options.js';
import { StreamPort } from '../memberlist/stream-port.js';
import { SerfCluster } from '../simulation/serf-cluster.js';
import { StreamCodec } from '../wire/stream-codec.js';
import { SeedKeeper } from './seed-keeper.js';

/** A pool whose members know `n0` by a host name, and forget absent members after 100 s. */
async function startPool({ size = 3, acceptsAny = false } = {}) {
  const options = { tombstoneTimeoutMs: 100_000, reconnectTimeoutMs: 100_000 };
  const cluster = await SerfCluster.established({ size, seed: 1, options, handOver: true });
  const dns = { host: cluster.member('n0').host };
  const random = new SeededRandom(1);
  const joins = cluster.members.map(({ serf, clock, host }) => {
    const resolver = async () => ['fd00::1', dns.host];
    const deps = { clock, random, logger: silentLogger, metrics: noMetrics, resolver };
    const transport = cluster.network.transport({ host, port: 0 }, clock);
    const streams = new StreamPort(LAN_TIMING, { ...deps, transport, codec: new StreamCodec(wireOptions({})) });
    const listNodes = acceptsAny ? undefined : createNodeLister(streams);
    new SeedKeeper(serf, LAN_TIMING, { ...deps, listNodes }).add(['seed.test']);
    return [jest.spyOn(serf, 'join'), jest.spyOn(streams, 'request')];
  });
  await cluster.clock.advance(10_000);
  return { cluster, dns, attempts: () => joins.flat().reduce((sum, { mock }) => sum + mock.calls.length, 0) };
}

test.each([
  { end: 'leave', name: 'n0', awayMs: 0, moves: false },
  { end: 'leave', name: 'n0', awayMs: 150_000, moves: false },
  { end: 'leave', name: 'other', awayMs: 0, moves: false },
  { end: 'leave', name: 'n0', awayMs: 0, moves: true },
  { end: 'crash', name: 'n0', awayMs: 0, moves: true },
  { end: 'crash', name: 'other', awayMs: 150_000, moves: false },
])('the pool finds its restarted seed, and the newcomer there: %j', async ({ end, name, awayMs, moves }) => {
  const { cluster, dns } = await startPool({ acceptsAny: name === 'other' });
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

test('another pool at the address of a seed is asked, and neither pool gets anything of the other', async () => {
  const { cluster, dns, attempts } = await startPool();
  await cluster.settled(cluster.serf('n0').leave());
  await cluster.kill('n0');
  const other = await cluster.boot('other', dns.host);
  other.serf.userEvent('theirs', new Uint8Array());
  cluster.serf('n1').userEvent('ours', new Uint8Array());
  const before = attempts();
  await cluster.clock.advance(60_000);
  expect(attempts()).toBeGreaterThan(before);
  expect(other.events).toMatchObject([{ type: 'member-join', members: [{ name: 'other' }] }, { name: 'theirs' }]);
  expect(cluster.member('n1').events).toMatchObject([{ type: 'member-leave' }, { name: 'ours' }]);
});

test('a seed that has left and still runs stays out, also once it is forgotten', async () => {
  const { cluster } = await startPool();
  await cluster.settled(cluster.serf('n0').leave());
  await cluster.clock.advance(180_000);
  expect(cluster.member('n1').events.map(({ type }) => type)).toEqual(['member-leave', 'member-reap']);
});

test('a whole pool dials nobody, and only a few members look for an absent seed', async () => {
  const { cluster, attempts } = await startPool({ size: 20 });
  expect(attempts()).toBe(0);
  await cluster.settled(cluster.serf('n0').leave());
  await cluster.kill('n0');
  await cluster.clock.advance(30_000);
  expect(attempts()).toBeGreaterThan(0);
  // Each check tries both addresses of the host.
  expect(attempts()).toBeLessThan(2 * 40);
});
