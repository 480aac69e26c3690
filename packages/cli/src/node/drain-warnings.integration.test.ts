import { expect, test } from '@jest/globals';
import { broken, Shop } from '../testing/shop.js';

/** The warnings of a drain of the app's node. */
async function warningsOf(shop: Shop, flags = ''): Promise<readonly string[]> {
  // The drain itself would go on after the test.
  shop.intercept[`PUT /v1/node/${shop.node.id}/drain`] = () => ({ body: {} });
  const { error } = await shop.succeed(`node drain -enable -detach ${flags} ${shop.node.id}`);
  return error.split('\n').filter(Boolean);
}

const saying = (...texts: readonly string[]): unknown[] => texts.map((text) => expect.stringContaining(text));

test('a drain names an app that has no other node to go to, or that it forces', async () => {
  const shop = await Shop.deployed();
  expect(await warningsOf(shop)).toEqual(saying('the app "shop" in the namespace "default". No other node has room'));
  const other = await shop.server.addNode();
  expect(await warningsOf(shop)).toEqual([]);
  expect(await warningsOf(shop, '-force')).toEqual(saying('A forced drain does not wait'));
  await shop.edit((job) => (job.Constraints = [{ LTarget: '${attr.cpu.arch}', Operand: '=', RTarget: 'arm64' }]));
  await other.register({ 'cpu.arch': 'amd64' });
  expect(await warningsOf(shop)).toEqual(saying('No other node has room'));
});

test('a drain counts the memory that other nodes have left', async () => {
  const shop = await Shop.deployed();
  const other = await shop.server.addNode();
  const { NodeResources } = await shop.api.get('/v1/node/{id}', { id: other.id });
  const Resources = { CPU: 100, MemoryMB: NodeResources.Memory.MemoryMB - 100 };
  const Tasks = [{ Name: 'main', Driver: 'node', Config: { module: 'a.js' }, Resources }];
  await shop.api.put('/v1/jobs', {}, { Job: { ID: 'large', TaskGroups: [{ Name: 'all', Tasks }] } });
  await shop.server.settle();
  expect(await warningsOf(shop)).toEqual(saying('No other node has room'));
});

test('a drain names the only instance of a process without a canary', async () => {
  const shop = await Shop.deployed({ count: 2, canary: false, processes: { mail: 'node server.js' } });
  await shop.server.addNode();
  expect(await warningsOf(shop)).toEqual(saying('the process "mail" of the app "shop"'));
  shop.intercept['GET /v1/job/shop/allocations'] = broken;
  expect(await warningsOf(shop)).toEqual([]);
});

test('a drain names an app and a plain job whose volumes cannot follow them', async () => {
  const shop = await Shop.deployed({ volumes: { data: '/data' } });
  await shop.addVolume('pg');
  await shop.server.settle();
  const Volumes = { pg: { Type: 'host', Source: 'pg', AccessMode: 'single-node-multi-writer' } } as const;
  const Tasks = [{ Name: 'main', Driver: 'node', Config: { module: 'a.js' } }];
  await shop.api.put('/v1/jobs', {}, { Job: { ID: 'postgres', TaskGroups: [{ Name: 'db', Volumes, Tasks }] } });
  await shop.server.settle();
  const other = await shop.server.addNode();
  expect((await warningsOf(shop)).toSorted()).toEqual(saying('the app "shop"', 'the group "db" of the job "postgres"'));
  await shop.addVolume('pg', other);
  await shop.server.settle();
  expect(await warningsOf(shop)).toEqual(saying('Its volume is on this node'));
});
