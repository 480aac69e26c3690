import { expect, test } from '@jest/globals';
import { SerfCluster } from '../simulation/serf-cluster.js';

const NO_PAYLOAD = new Uint8Array();
/** Enough for several push/pulls. */
const SETTLE_MS = 120_000;

const heardBy = (cluster: SerfCluster, name: string): string[] =>
  cluster.member(name).events.flatMap((event) => (event.type === 'user' ? event.name : []));

async function startPoolWithHistory(): Promise<SerfCluster> {
  const cluster = await SerfCluster.established({ size: 3, seed: 1 });
  cluster.serf('n0').userEvent('old', NO_PAYLOAD);
  await cluster.clock.advance(5_000);
  return cluster;
}

test.each([
  [{ ignoreOldEvents: false }, ['old', 'new']],
  [{}, ['new']],
])('a newcomer with the options %j hears %j', async (options, expected) => {
  const cluster = await SerfCluster.start({ size: 1, seed: 1 });
  await cluster.boot('new', '10.9.0.1', options);
  // A member that is alone keeps its events in the queue, so they also arrive as gossip.
  cluster.serf('n0').userEvent('old', NO_PAYLOAD);
  await cluster.join('new', 'n0');
  cluster.serf('n0').userEvent('new', NO_PAYLOAD);
  await cluster.clock.advance(SETTLE_MS);
  expect(heardBy(cluster, 'new')).toEqual(expected);
});

test.each(['leave', 'crash'])('after a %s, a restarted seed and its newcomer hear only later events', async (end) => {
  const cluster = await startPoolWithHistory();
  const { host } = cluster.member('n0');
  if (end === 'leave') await cluster.settled(cluster.serf('n0').leave());
  await cluster.kill('n0');
  await cluster.boot('n0', host);
  await cluster.boot('new', '10.9.0.1');
  await cluster.join('new', 'n0');
  cluster.serf('n1').userEvent('meanwhile', NO_PAYLOAD);
  await cluster.clock.advance(5_000);
  if (end === 'leave') await cluster.join('n1', 'n0');
  await cluster.clock.advance(SETTLE_MS);
  expect([heardBy(cluster, 'n0'), heardBy(cluster, 'new')]).toEqual([['meanwhile'], ['meanwhile']]);
});

test('a member that ignores old events still catches up when it joins again after a partition', async () => {
  const cluster = await startPoolWithHistory();
  const { host } = await cluster.boot('new', '10.9.0.1');
  await cluster.join('new', 'n0');
  cluster.network.partition([host]);
  cluster.serf('n0').userEvent('missed', NO_PAYLOAD);
  await cluster.clock.advance(SETTLE_MS);
  cluster.network.heal();
  await cluster.join('new', 'n0');
  expect(heardBy(cluster, 'new')).toEqual(['missed']);
});

test('a member that has reaped all others is no newcomer', async () => {
  const cluster = await SerfCluster.joined({ size: 2, seed: 1, options: { reconnectTimeoutMs: 1_000 } });
  cluster.network.partition([cluster.member('n1').host]);
  await cluster.until(() => cluster.members.every(({ serf }) => serf.members().length === 1));
  cluster.serf('n0').userEvent('missed', NO_PAYLOAD);
  await cluster.clock.advance(SETTLE_MS);
  cluster.network.heal();
  await cluster.join('n1', 'n0');
  expect(heardBy(cluster, 'n1')).toEqual(['missed']);
});

test('a new event reaches a newcomer although its Lamport time is that of an old one', async () => {
  const cluster = await startPoolWithHistory();
  await cluster.boot('new', '10.9.0.1');
  await cluster.join('new', 'n0');
  await cluster.boot('lagging', '10.9.0.2');
  await cluster.clock.advance(1_000);
  cluster.serf('lagging').userEvent('old', NO_PAYLOAD);
  await cluster.join('lagging', 'n1');
  await cluster.clock.advance(SETTLE_MS);
  expect(heardBy(cluster, 'new')).toEqual(['old']);
});

test('a join can ask for old events', async () => {
  const cluster = await startPoolWithHistory();
  await cluster.boot('new', '10.9.0.1');
  await cluster.join('new', 'n0', { ignoreOldEvents: false });
  expect(heardBy(cluster, 'new')).toEqual(['old']);
});
