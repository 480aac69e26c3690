import { expect, test } from '@jest/globals';
import { writeFiles } from '@steppe/testing';
import { gzipSync } from 'node:zlib';
import { describeRecovery } from '../machine/recovery-commands.js';
import { broken, denied, refusal, Shop } from '../testing/shop.js';

const DATA = 'steppe-shop--data';
const WITH_VOLUME = { volumes: { data: '/data' } };
const STARTING = ['deploy', 'app start', 'app env set A=1', 'app run ls'];

async function expectAllRefuse(shop: Shop, text: string, lines = STARTING): Promise<void> {
  for (const line of lines) expect({ line, ...(await shop.run(line)) }).toMatchObject({ line, ...refusal(text) });
}

async function expectServersRefuse(shop: Shop): Promise<void> {
  const [id, text] = ['shop', `the restore of the volume ${DATA} is unfinished`];
  for (const line of ['job start -detach shop', 'job revert -detach shop 0'])
    expect(await shop.run(line)).toMatchObject(refusal(text));
  for (const request of [
    () => shop.api.put('/v1/steppe/app/{name}/start', { name: id }),
    () => shop.api.put('/v1/job/{id}/scale', { id }, { Target: { Group: 'web' }, Count: 2 }),
    () => shop.edit((job) => Object.assign(job, { ID: 'other', Meta: null, Stop: false })),
  ])
    await expect(request()).rejects.toThrow(text);
}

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

test('a restore replaces only the volume of a removed node, and nothing starts before it has filled that', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  writeFiles(shop.directory, { 'data.tar.gz': gzipSync(Buffer.alloc(1_024)) });
  const restore = 'app volume restore -new-volumes data data.tar.gz';
  const heir = await shop.server.addNode();
  heir.batch = 'running';
  await shop.node.setStatus('down');
  expect((await describeRecovery(shop.api, [shop.node.id])).match(/steppe .*/g)).toEqual([
    'steppe app stop -namespace=default -name=shop',
    'steppe app volume restore -namespace=default -name=shop -new-volumes data FILE',
    'steppe app start -namespace=default -name=shop',
  ]);
  await shop.succeed('app stop');
  await expectAllRefuse(shop, 'may return with newer data', [restore]);
  await shop.api.put('/v1/node/{id}/evict', { id: shop.node.id });
  await expectAllRefuse(shop, 'restore -new-volumes data', ['app volume restore data data.tar.gz']);
  shop.intercept['PUT /v1/volume/host/create'] = broken;
  expect((await shop.run(restore)).changes).toContain(`give up ${DATA}`);
  delete shop.intercept['PUT /v1/volume/host/create'];
  await expectAllRefuse(shop, 'no longer exists');
  // Every command in a task of this fixture fails.
  expect(await shop.run(restore)).toMatchObject({ code: 1, changes: expect.arrayContaining([`create ${DATA}`]) });
  await expectAllRefuse(shop, 'is unfinished', [...STARTING, 'app volume save data new.tar.gz']);
  await expectServersRefuse(shop);
  expect((await shop.run(restore)).error).toContain('has ended with the code 3');
});

test('a restore that is cut off after its last byte keeps the app from starting, until somebody accepts the files', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  writeFiles(shop.directory, { 'data.tar.gz': gzipSync(Buffer.alloc(1_024)) });
  const restore = 'app volume restore -replace -foreign data data.tar.gz';
  await shop.succeed('app stop');
  shop.node.batch = 'running';
  shop.outputAfterInput = 'steppe-volume-unchanged';
  expect((await shop.run(restore)).code).toBe(1);
  expect((await shop.record()).Volumes).toHaveLength(1);
  shop.outputAfterInput = '';
  expect((await shop.run(restore)).code).toBe(1);
  await expectAllRefuse(shop, 'is unfinished');
  await expectServersRefuse(shop);
  await shop.api.put('/v1/job/{id}/scale', { id: 'shop' }, { Target: { Group: 'web' }, Count: 0 });
  await shop.succeed('deploy -new-volumes');
  await shop.succeed('app start');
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
  shop.node.lingers = true;
  await shop.succeed('app stop -detach');
  await expectAllRefuse(shop, 'still uses the volume', ['app volume restore data server.js']);
  shop.node.lingers = false;
  await shop.server.settle();
  writeFiles(shop.directory, { 'other.tar.gz': gzipSync(Buffer.alloc(1_024)) });
  await expectAllRefuse(shop, 'add -foreign', ['app volume restore -replace data other.tar.gz']);
});

test('saving looks up no program in the PATH of the app', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  shop.node.batch = 'running';
  await shop.run('app volume save data new.tar.gz');
  expect(shop.lastCommand).toContain('save');
  expect(shop.lastCommand[0]).toBe('/bin/sh');
});
