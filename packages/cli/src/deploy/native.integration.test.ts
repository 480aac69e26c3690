import { afterEach, expect, jest, test } from '@jest/globals';
import { createTempDirectory, writeFiles, writeNodeMirror } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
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
    expect(JSON.stringify(shop.job(id).Constraints)).toMatch(/arm64.*glibc/);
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

test('an app with an empty -node keeps the Node.js of the nodes', async () => {
  const shop = await create();
  await shop.succeed('deploy -node=');
  const result = await shop.configure({}, NEEDS_24).succeed('deploy');
  expect([result.error, versionOf(shop)]).toEqual([expect.stringContaining('>=24, but nodes run 20.20.2'), undefined]);
});

test.each<[string, (shop: Shop) => unknown]>([
  ['glibc 2.28', (shop) => shop.node.register({ 'driver.node.libc': 'glibc 2.27' })],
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

test('an archive without bin/node is refused', async () => {
  const shop = await create();
  const files = { 'bin/node/a': '' };
  shop.environment['STEPPE_NODE_MIRROR'] = writeNodeMirror([{ version: '24.2.0', platforms, files }]);
  expect(await shop.run('deploy -node=24')).toMatchObject(refusal('has no bin/node'));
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

afterEach(() => void jest.restoreAllMocks());

/** The compiler of the node answers with an addon of this name. */
async function createCompiling(name = 'a.node'): Promise<Shop> {
  const shop = (await create({}, { dependencies: { a: '1' } })).write(ADDON);
  const base64 = Buffer.from(`7f454c460201${'00'.repeat(12)}b700`, 'hex').toString('base64');
  shop.node.logs.stdout = gzipSync(JSON.stringify([{ name, isExecutable: true, base64 }])).toString('base64');
  // Packing the node-gyp of this machine would take longer than all the rest.
  const npm = writeFiles(createTempDirectory(), { 'node_modules/npm/node_modules/node-gyp/package.json': '{}' });
  jest.replaceProperty(process, 'execPath', `${npm}/node`);
  return shop;
}

test.each(['../b/a.node', 'package.json'])(
  'a compiler cannot write %s, and the app runs without its result',
  async (name) => {
    const shop = await createCompiling(name);
    expect((await shop.succeed('deploy')).error.match(/has built nothing that the nodes can load/g)).toHaveLength(2);
    expect([shop.jobIds(), JSON.stringify(shop.task()).includes('compiled-')]).toEqual([['shop'], false]);
  },
);

test('a compiler asks for less and less memory, and is not started without room', async () => {
  const shop = await createCompiling();
  const isPlan = ({ path }: { readonly path: string }): boolean => /compiled-.*\/plan$/.test(path);
  shop.intercept['*'] = (request) => (isPlan(request) ? { body: { FailedTGAllocs: { command: {} } } } : undefined);
  const { error, requests } = await shop.succeed('deploy');
  expect(error).toContain('no node has room for the compiler');
  expect(JSON.stringify(requests.filter(isPlan)).match(/(?<="MemoryMB":)\d+/g)).toEqual(['2112', '1088', '704', '320']);
});

test('a compiler gets no password, and neither an outage nor a failure takes its result from an app', async () => {
  const shop = await createCompiling();
  const settings = { npm_config_disturl: 'https://a.test', npm_config_a_binary_host: 'https://me:sesame@a.test' };
  Object.assign(shop.environment, settings, { npm_config__auth: 'sesame' });
  shop.intercept['*'] = ({ path }) => (path.startsWith('/v1/client/fs/logs/') ? broken() : undefined);
  expect(await shop.run('deploy')).toMatchObject(refusal('broken', [`register ${shop.jobIds()[0]}`]));
  expect(JSON.stringify(shop.job(shop.jobIds()[0])).match(/https:[^"]*a\.test|sesame/g)).toEqual(['https://a.test']);
  delete shop.intercept['*'];
  expect((await shop.succeed('deploy')).changes).toEqual(['release shop']);
  await shop.purge(shop.jobIds()[1] ?? '');
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  shop.write({ 'node_modules/a/binding.gyp': '{}' }).node.batch = 'unstarted';
  expect((await shop.run('deploy')).error).toMatch(/Nothing was deployed, because a .* could not start/);
});

test('an outage of the registry is a warning, unless the app would lose a package that it has', async () => {
  const manifest = (os: string): string => JSON.stringify({ name: `a-${os}-arm64`, version: '1.0.0', os: [os] });
  const optionalDependencies = { 'a-darwin-arm64': '1.0.0', 'a-linux-arm64': '1.0.0' };
  const shop = (await create({}, { dependencies: { a: '1' } })).write({
    'node_modules/a/package.json': JSON.stringify({ name: 'a', optionalDependencies }),
    'node_modules/a-darwin-arm64/package.json': manifest('darwin'),
  });
  const tools = writeFiles(createTempDirectory(), { 'package/package.json': manifest('linux') });
  writeFileSync(`${tools}/npm`, `#!/bin/sh\n[ -z "$DOWN" ] && tar czf a.tgz -C ${tools} package\n`, { mode: 0o755 });
  const deploy = (DOWN: string) => {
    Object.assign(shop.environment, { PATH: `${tools}:/usr/bin:/bin`, HOME: createTempDirectory(), DOWN });
    return shop.run('deploy');
  };
  expect(await deploy('1')).toMatchObject({ code: 0, error: expect.stringContaining('a lacks its package') });
  expect(await deploy('')).toMatchObject({ code: 0, changes: ['release shop'] });
  expect(await deploy('1')).toMatchObject(refusal('Nothing was deployed, because a lacks its package'));
});
