import { expect, test } from '@jest/globals';
import type { Member, NodeRegistration } from '@steppe/domain';
import { JOBS, type Commit } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { SimClock } from '@steppe/testing';
import { AddressFeed } from './address-feed.js';
import { nodeAddresses, withSeenAddress } from './machine-addresses.js';
import { RegionAddresses } from './region-addresses.js';

const { signal } = new AbortController();

const nodeAt = (addresses: string, attributes = {}): NodeRegistration =>
  ({
    attributes: { 'unique.network.addresses': addresses, ...attributes },
    httpAddress: '',
    drivers: {},
    resources: { networks: [] },
  }) as never;

const server = (address: string, status: string, tags = {}): Member =>
  ({ address, status, tags: { role: 'nomad', port: '4647', build: '2.0.0', region: 'north', ...tags } }) as never;

function createRegion(members: readonly Member[] = []) {
  const [clock, nodes, listeners] = [new SimClock(), new Map<string, object>(), new Set<(commit: Commit) => void>()];
  let ingress: object | undefined;
  const snapshot = {
    tableIndex: () => 1,
    rows: () => [...nodes.values()],
    get: (table: unknown, id: string) => (table === NODES ? nodes.get(id) : ingress),
  };
  const state = {
    snapshot: () => snapshot as never,
    onDidCommit: (listener: (commit: Commit) => void) => (listeners.add(listener), () => undefined),
    catchUp: async () => undefined,
  };
  const membership = { members: () => members, onDidChange: () => () => undefined };
  const addresses = new RegionAddresses({ region: 'north', state, membership });
  const write = (id: string, text?: string): void => {
    if (text === undefined) nodes.delete(id);
    else nodes.set(id, { ...nodeAt(text), id });
    for (const listener of listeners) listener({ index: 1, mutations: [{ op: 'delete', table: NODES.name, key: id }] });
  };
  const serve = (...namespaces: readonly string[]): void => {
    ingress = {
      namespace: '',
      id: '',
      version: 0,
      stop: false,
      meta: { steppe_ingress: JSON.stringify({ namespaces }) },
    };
    for (const listener of listeners) listener({ index: 1, mutations: [{ op: 'delete', table: JOBS.name, key: '' }] });
  };
  return { clock, addresses, write, serve, feed: new AddressFeed({ addresses, state, clock }) };
}

test('a node names only a bounded number of valid addresses', () => {
  const many = Array.from({ length: 100 }, (_, at) => `10.0.1.${at}`).join();
  const found = nodeAddresses(nodeAt(`0.0.0.0/0,a },${many}`, { 'unique.network.outer-address': '203.0.113.1' }));
  expect([found.slice(0, 2), found.length <= 32]).toEqual([['203.0.113.1', '10.0.1.0'], true]);
});

test.each([
  ['::ffff:203.0.113.1', ['203.0.113.1', '10.0.0.1']],
  ['10.0.0.200', ['10.0.0.1']],
  ['127.0.0.1', ['10.0.0.1']],
])('a node that connects from %s has the addresses %j', (from, expected) => {
  expect(nodeAddresses(withSeenAddress(nodeAt('10.0.0.1'), from))).toEqual(expected);
});

test('the servers of the region count until they have left', () => {
  const { addresses } = createRegion([
    server('10.0.0.1', 'failed', { outer_addr: '203.0.113.1' }),
    server('10.0.0.2', 'left'),
    server('10.0.0.3', 'alive', { region: 'south' }),
  ]);
  expect(addresses.list()).toEqual(['10.0.0.1', '203.0.113.1']);
});

test('a node gets the whole list once, and then the changes. A shared address stays until its last node goes', async () => {
  const { feed, write } = createRegion();
  write('a', '10.0.0.1,203.0.113.1');
  const first = await feed.read('n', 'of another server', signal);
  expect(first).toMatchObject({ isWhole: true, added: ['10.0.0.1', '203.0.113.1'] });
  write('b', '10.0.0.2,203.0.113.1');
  write('a');
  const changes = { isWhole: false, added: ['10.0.0.2'], removed: ['10.0.0.1'] };
  expect(await feed.read('n', first.version, signal)).toMatchObject(changes);
});

test.each([true, false])('a new node waits for another, but not for long (it confirms: %s)', async (confirms) => {
  const { clock, feed, write } = createRegion();
  const held = feed.read('n', (await feed.read('n', '', signal)).version, signal);
  write('new', '10.0.0.2');
  let isAdmitted = false;
  void feed.settled().then(() => (isAdmitted = true));
  await clock.advance(1_000);
  expect(isAdmitted).toBe(false);
  if (confirms) void feed.read('n', (await held).version, signal);
  await clock.advance(100);
  expect(isAdmitted).toBe(confirms);
  await clock.advance(2_000);
  expect(isAdmitted).toBe(true);
});

test('a held query ends when the ingress serves another namespace', async () => {
  const { clock, feed, serve } = createRegion();
  serve('shop');
  const first = await feed.read('n1', '', signal);
  const second = feed.read('n1', first.version, signal);
  serve('docs', 'shop');
  await clock.advance(1_000);
  expect([first.served, (await second).served]).toEqual([['shop'], ['docs', 'shop']]);
});
