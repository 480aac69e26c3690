import { afterEach, expect, jest, test } from '@jest/globals';
import { writeFiles } from '@steppe/testing';
import { readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { broken, denied, refusal, Shop, skipPauses } from '../testing/shop.js';

const DATA = 'steppe-shop--data';
const WITH_VOLUME = { volumes: { data: '/data' } };
const STARTING = ['deploy', 'app start', 'app env set A=1', 'app run ls'];

async function expectAllRefuse(shop: Shop, text: string, lines = STARTING): Promise<void> {
  for (const line of lines) expect({ line, ...(await shop.run(line)) }).toMatchObject({ line, ...refusal(text) });
}

const filesOf = (shop: Shop): readonly string[] => readdirSync(shop.disks.pathsOf(DATA).at(-1) ?? '');

/** An app whose volume has the file `old`, with an archive `data.tar.gz` that has the file `saved`. */
async function withArchive(): Promise<Shop> {
  skipPauses();
  const shop = await Shop.deployed(WITH_VOLUME);
  const [path = ''] = shop.disks.pathsOf(DATA);
  writeFiles(path, { saved: 'saved' });
  await shop.succeed('app volume save data data.tar.gz');
  renameSync(join(path, 'saved'), join(path, 'old'));
  return shop;
}

afterEach(() => void jest.restoreAllMocks());

test('a new volume is private and joins the others, and a removed one keeps its data', async () => {
  const shop = await Shop.create({ volumes: { data: '/data', home: '~', files: './files/' } });
  const other = await shop.server.addNode();
  const [first, last] = shop.node.id < other.id ? [shop.node, other] : [other, shop.node];
  await shop.addVolume('steppe-shop--unused', first);
  await shop.addVolume(DATA, last);
  expect((await shop.succeed('deploy')).changes).toEqual([
    'create steppe-shop--home',
    'create steppe-shop--files',
    'release shop',
  ]);
  const id = (await shop.record()).Volumes.find(({ Name }) => Name === 'files')?.ID ?? '';
  expect(await shop.api.get('/v1/volume/host/{id}', { id })).toMatchObject({
    NodeID: last.id,
    Parameters: { mode: '0700', uid: '65534', gid: '65534' },
    Constraints: [{ RTarget: 'sandbox' }],
  });
  expect(shop.task().Env).toMatchObject({
    HOME: '/volumes/home',
    STEPPE_APP_LINKS: '{"app/files":"/volumes/files"}',
    NODE_OPTIONS: expect.stringContaining('/helper/'),
  });
  expect(shop.task().Artifacts?.at(-1)?.RelativeDest).toContain('local/helper');
  expect((await shop.write({ 'files/mine': '' }).succeed('deploy')).changes).toEqual([]);
  const { changes, error } = await shop.configure({ volumes: { data: '/data', home: '/database' } }).succeed('deploy');
  expect([changes, error.match(/no longer mounts the volume [\w-]+/g)]).toEqual([
    ['release shop'],
    ['no longer mounts the volume steppe-shop--files'],
  ]);
  expect((await shop.record()).Volumes.map(({ Name }) => Name)).toEqual(['data', 'home', 'files']);
});

test('new volumes share a node, and one that exists twice stops the deployment', async () => {
  const shop = await Shop.create({ volumes: { a: '/a', b: '/b' } });
  const { requests } = await shop.succeed('deploy');
  expect(requests.findLast(({ path }) => path.endsWith('/create'))?.body).toMatchObject({
    Volume: { NodeID: shop.node.id },
  });
  const other = await shop.server.addNode();
  await expect(shop.addVolume('steppe-shop--a', other)).rejects.toThrow('already has a volume');
  for (const node of [shop.node, other]) await shop.addVolume('steppe-blog--a', node);
  await expectAllRefuse(shop, 'Several nodes have a volume steppe-blog--a', [
    'deploy -name=blog',
    'deploy -name=blog -new-volumes',
  ]);
  shop.intercept['GET /v1/volumes'] = denied;
  expect(await shop.run('deploy')).toMatchObject(refusal('Error listing the volumes'));
  await shop.configure({}).succeed('deploy');
});

test('nothing starts without a volume that is gone, and only -new-volumes gives an empty one', async () => {
  const shop = await Shop.deployed({ ...WITH_VOLUME, release: 'migrate' });
  await shop.succeed('app stop');
  await shop.loseVolume();
  await expectAllRefuse(shop, `The volume ${DATA} no longer exists`, [...STARTING, 'deploy -force', 'app revert 0']);
  await expect(shop.addVolume(DATA)).rejects.toThrow('has lost its volume');
  expect(await shop.succeed('deploy -new-volumes')).toMatchObject({
    error: expect.stringContaining('gets an empty one'),
    changes: [`create ${DATA}`, 'register shop/release'],
  });
  await shop.succeed('app start');
});

test('a volume that vanishes during the build is not replaced', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  await shop.succeed('app stop');
  shop.before('GET /v1/nodes', () => shop.loseVolume());
  expect(await shop.run('deploy')).toMatchObject(refusal('no longer exists'));
});

test('the volume of a node that is down is given up only with -new-volumes, and the right to delete it', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  await shop.server.addNode();
  await shop.node.setStatus('down');
  await shop.server.settle();
  await expectAllRefuse(shop, 'which is down or has been removed', [...STARTING, 'app restart']);
  shop.intercept['*'] = ({ method }) => (method === 'DELETE' ? denied() : undefined);
  expect(await shop.run('deploy -new-volumes')).toMatchObject(refusal('may not give up the volume'));
  delete shop.intercept['*'];
  expect((await shop.succeed('deploy -new-volumes -detach')).changes).toEqual([`give up ${DATA}`, `create ${DATA}`]);
});

test('a restore replaces only the volume of a removed node, and the app then starts on its successor', async () => {
  const shop = await withArchive();
  const restore = 'app volume restore -new-volumes data data.tar.gz';
  const heir = await shop.server.addNode();
  await shop.node.setStatus('down');
  await shop.succeed('app stop');
  await expectAllRefuse(shop, 'may return with newer data', [restore]);
  await shop.api.put('/v1/node/{id}/evict', { id: shop.node.id });
  await expectAllRefuse(shop, 'restore -new-volumes data', ['app volume restore data data.tar.gz']);
  shop.intercept['PUT /v1/volume/host/create'] = broken;
  expect(await shop.run(restore)).toMatchObject(refusal('Error creating the volume'));
  delete shop.intercept['PUT /v1/volume/host/create'];
  expect((await shop.succeed(restore)).changes).toEqual(expect.arrayContaining([`create ${DATA}`, `give up ${DATA}`]));
  expect([filesOf(shop), (await shop.record()).Volumes]).toMatchObject([['saved'], [{ NodeID: heir.id }]]);
  await shop.succeed('app start');
  expect((await shop.succeed('app status')).out).toMatch(/Last Restore += .*data\.tar\.gz/);
});

test('an archive that is cut off changes nothing, and the app can start again', async () => {
  const shop = await withArchive();
  writeFiles(shop.directory, { 'cut.tar.gz': readFileSync(join(shop.directory, 'data.tar.gz')).subarray(0, -9) });
  await shop.succeed('app stop');
  expect(await shop.run('app volume restore -replace data cut.tar.gz')).toMatchObject(refusal('data is unchanged'));
  expect(filesOf(shop)).toEqual(['old']);
  await shop.succeed('app start');
});

test.each([0, 1, 2, 3])('a power cut at rename %i leaves a whole volume, which nothing uses or saves', async (at) => {
  const shop = await withArchive();
  const restore = 'app volume restore -replace data data.tar.gz';
  await shop.succeed('app stop');
  expect(await shop.disks.cutPower(at, () => shop.run(restore))).toMatchObject(refusal('repeat this command'));
  expect(filesOf(shop)).toEqual(['.steppe-restore', at < 2 ? 'old' : 'saved']);
  expect(await shop.run('app volume save data new.tar.gz')).toMatchObject(refusal('is unfinished'));
  await shop.succeed('job start -detach shop');
  const allocations = await shop.api.get('/v1/job/{id}/allocations', { id: 'shop' });
  expect(allocations?.filter(({ DesiredStatus }) => DesiredStatus === 'run')).toEqual([]);
  await shop.succeed('app stop');
  await shop.succeed(restore);
  expect(filesOf(shop)).toEqual(['saved']);
});

test('another volume of the same name is not taken for the recorded one', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  const Volumes = (await shop.record()).Volumes.map((volume) => ({ ...volume, ID: crypto.randomUUID() }));
  await shop.api.put('/v1/steppe/app/{name}', { name: 'shop' }, { Volumes });
  await expectAllRefuse(shop, 'has been replaced by another');
  expect((await shop.succeed('deploy -new-volumes')).changes).toEqual([]);
  await shop.succeed('deploy');
});

test('a renamed volume does not silently become an empty one', async () => {
  const shop = (await Shop.deployed(WITH_VOLUME)).configure({ volumes: { store: '/data' } });
  expect(await shop.run('deploy')).toMatchObject(refusal('the empty volume "store" in place of "data"'));
  expect((await shop.succeed('deploy -new-volumes')).changes).toEqual(['create steppe-shop--store', 'release shop']);
});

test('a volume whose name another namespace has taken gets another, and keeps it', async () => {
  const shop = await Shop.create({ volumes: { data: '/data', more: '/more' }, release: 'migrate' });
  await shop.node.register({ 'plugins.host_volume.mkdir.version': undefined });
  expect(await shop.run('deploy')).toMatchObject(refusal(`volume ${DATA}: `));
  await shop.node.register({ 'plugins.host_volume.mkdir.version': '1' });
  await shop.addVolume('steppe-shop--more', shop.node, 'team');
  await shop.succeed('deploy');
  const names = (await shop.record()).Volumes.map(({ Source }) => Source);
  expect(names).toEqual([DATA, expect.stringMatching(/^steppe-shop--more\.[\da-f]{8}$/)]);
  for (const id of ['shop', 'shop/release']) expect(Object.keys(shop.group(id).Volumes ?? {})).toEqual(names);
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  expect((await shop.configure(WITH_VOLUME).succeed('deploy -namespace=test')).changes[0]).toBe(
    `create ${DATA}.9f86d081`,
  );
});

test('an archive replaces no file, and no volume that is in use or that it was not saved from', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  for (const [line, text] of Object.entries({
    'save data server.js': 'exists already',
    'save data missing/data.tar.gz': 'missing is not a directory',
    'save other a.tar.gz': 'has no volume "other"; it has data',
    'restore data server.js': 'under a running app',
  }))
    await expectAllRefuse(shop, text, [`app volume ${line}`]);
  await shop.succeed('app stop');
  await expectAllRefuse(shop, 'is not a gzipped tar file', ['app volume restore -replace data server.js']);
  writeFiles(shop.disks.pathsOf(DATA)[0] ?? '', { old: '' });
  writeFiles(shop.directory, { 'other.tar.gz': gzipSync(Buffer.alloc(1_024)) });
  await expectAllRefuse(shop, 'add -foreign', ['app volume restore -replace data other.tar.gz']);
});
