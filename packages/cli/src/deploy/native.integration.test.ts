import { expect, test } from '@jest/globals';
import { createTempDirectory, writeNodeMirror } from '@steppe/testing';
import { ALL_PARTS, broken, refusal, Shop } from '../testing/shop.js';

const platforms = ['linux-arm64'];
const mirror = writeNodeMirror([
  { version: '24.2.0', platforms },
  { version: '24.1.0', platforms },
  { version: '22.3.0', lts: 'Jod', platforms },
]);
const NEEDS_24 = { engines: { node: '>=24' } };
const ADDON = {
  'node_modules/a/package.json': '{ "name": "a" }',
  'node_modules/a/binding.gyp': '',
  'node_modules/a/a.node': 'MZ',
};

async function create(settings: object = {}, manifest: object = {}): Promise<Shop> {
  const shop = await Shop.create(settings, manifest);
  Object.assign(shop.environment, { STEPPE_NODE_MIRROR: mirror, HOME: createTempDirectory() });
  return shop;
}

const versionOf = (shop: Shop, id?: string): unknown => shop.task(id).Config?.['executable_version'];

test('all jobs of an app have its Node.js, and avoid nodes that cannot run it', async () => {
  const shop = await create({ ...ALL_PARTS, node: '24' });
  await shop.succeed('deploy');
  for (const id of ['shop', 'shop/release', 'shop/cron-sums']) {
    expect(versionOf(shop, id)).toBe('24.2.0');
    expect(JSON.stringify(shop.task(id).Artifacts)).toContain('node-v24.2.0-linux-arm64');
    expect(JSON.stringify(shop.job(id).Constraints)).toMatch(/arm64.*glibc.*driver\.node\.executable/);
  }
});

test('a version stays while it fits, and needs the mirror again only if the region has lost it', async () => {
  const shop = await create();
  await shop.succeed('deploy -node=24.1');
  shop.environment['STEPPE_NODE_MIRROR'] = createTempDirectory();
  const { changes, requests } = await shop.succeed('deploy -node=24');
  expect(changes).toEqual([]);
  shop.intercept[`GET ${requests.find(({ path }) => path.startsWith('/v1/upload/'))?.path}`] = broken;
  expect(await shop.run('deploy')).toMatchObject(refusal('STEPPE_NODE_MIRROR'));
  expect((await shop.succeed('deploy -node=')).out).toContain('changes from 24.1.0 to that of the nodes');
});

test.each([
  ['>=24', '', '24.2.0'],
  ['>=18', '', undefined],
  ['>=18', '# ours\r\nv24.1.0\r\n', '24.1.0'],
  ['>=22 <24.2', '24', '24.1.0'],
  ['', 'lts/jod', '22.3.0'],
  ['', 'lts/*', undefined],
])('a new app with the engine %j and the .nvmrc %j gets %s', async (node, nvmrc, version) => {
  const shop = (await create({}, { engines: { node } })).write({ '.nvmrc': nvmrc });
  expect((await shop.succeed('deploy')).error).not.toContain('Warning');
  expect(versionOf(shop)).toBe(version);
});

test('an app ignores nonsense in .nvmrc, and follows a later version', async () => {
  const shop = (await create()).write({ '.nvmrc': 'banana' });
  expect((await shop.succeed('deploy')).error).toContain('.nvmrc is ignored');
  await shop.write({ '.nvmrc': '24' }).succeed('deploy');
  expect(versionOf(shop)).toBe('24.2.0');
});

test.each(['-node=', '-legacy'])('an app with %s keeps the Node.js of the nodes', async (flag) => {
  const shop = await create();
  await shop.succeed(`deploy ${flag}`);
  const result = await shop.configure({}, NEEDS_24).succeed('deploy');
  expect([result.error, versionOf(shop)]).toEqual([expect.stringContaining('>=24, but nodes run 20.20.2'), undefined]);
});

test.each<[string, (shop: Shop) => unknown]>([
  ['Steppe 0.5.0', (shop) => shop.node.register({ 'driver.node.executable': undefined })],
  ['STEPPE_NODE_MIRROR', (shop) => (shop.environment['STEPPE_NODE_MIRROR'] = createTempDirectory())],
  ['the sandbox', (shop) => shop.configure({ isolation: 'process' }, NEEDS_24)],
])('without %s, the setting is refused, and engines gets a repeated warning', async (cause, prepare) => {
  const shop = await create({}, NEEDS_24);
  await prepare(shop);
  expect(await shop.run('deploy -node=24')).toMatchObject(refusal(cause));
  expect((await shop.succeed('deploy')).error.match(/asks for Node\.js >=24/g)).toHaveLength(2);
});

test.each([
  ['banana', 'not a version'],
  ['18', 'needs Node.js ^20.12'],
  ['24.99.0', 'may not have'],
  ['18.20.0', 'needs Node.js ^20.12'],
])('-node=%s is refused', async (version, text) => {
  expect(await (await create()).run(`deploy -node=${version}`)).toMatchObject(refusal(text));
});

test('a job file has the Node.js that was asked for, and no progress', async () => {
  expect((await (await create()).succeed('deploy -output -node=24')).out).toMatch(/^job[^]*\.steppe-release\/node/);
});

test('a dry run compiles nothing, and nothing is compiled outside of the sandbox', async () => {
  const shop = (await create({}, { dependencies: { a: '1' } })).write(ADDON);
  expect(await shop.succeed('deploy -dry-run')).toMatchObject({
    out: expect.stringContaining('A node compiles a'),
    changes: [],
  });
  expect(await shop.succeed('deploy -isolation=process')).toMatchObject({
    error: expect.stringContaining('a is built for windows'),
    changes: ['release shop'],
  });
});

test('the addon of the project is compiled although this machine has not built it', async () => {
  const shop = (await create()).write({ 'binding.gyp': '' });
  expect((await shop.succeed('deploy -dry-run')).out).toContain('A node compiles');
});
