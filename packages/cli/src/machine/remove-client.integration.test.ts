import { beforeEach, expect, test } from '@jest/globals';
import { ApiClient } from '@steppe/api';
import { writeFiles } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { broken, refusal, replying, Shop, skipPauses } from '../testing/shop.js';
import { unreachableSsh } from '../testing/unreachable-ssh.js';

const RECORD = { Name: 'birch', Destination: 'web', Login: 'root@192.0.2.7:22' };

beforeEach(skipPauses);

async function withRecord(shop: Shop): Promise<{ readonly shop: Shop; readonly logins: () => readonly string[] }> {
  const { PATH, logins } = unreachableSsh();
  shop.environment['PATH'] = PATH;
  // A simulated node has no connection.
  shop.intercept[`GET /v1/join/status/${shop.node.id}`] = replying({ Problem: '' });
  await shop.api.put('/v1/steppe/machines', {}, { ...RECORD, NodeID: shop.node.id });
  return { shop, logins };
}

const writes = ({ requests }: Awaited<ReturnType<Shop['run']>>): readonly string[] =>
  requests
    .filter(({ method, path }) => method !== 'GET' && !path.endsWith('/plan'))
    .map(({ method, path }) => `${method} ${path.replace(/[\da-f-]{36}/, 'ID')}`);

test('only a management token stores a destination, and only one that ssh cannot take for more', async () => {
  const { shop } = await withRecord(await Shop.create());
  const NodeID = shop.node.id;
  for (const text of ['-oProxyCommand=id', 'root@-oProxyCommand', 'a b', 'host;id', '$(id)', 'host\n']) {
    for (const field of ['Destination', 'Login'])
      await expect(shop.api.put('/v1/steppe/machines', {}, { NodeID, [field]: text })).rejects.toThrow('must be like');
  }
  await shop.useToken('node { policy = "write" }\noperator { policy = "write" }\nagent { policy = "write" }');
  await expect(shop.client().put('/v1/steppe/machines', {}, { NodeID })).rejects.toThrow('Permission denied');
  await expect(shop.client().delete('/v1/steppe/machine/{id}', { id: NodeID })).rejects.toThrow('Permission denied');
  await expect(new ApiClient({ address: shop.address }).get('/v1/steppe/machines')).rejects.toThrow(
    'Permission denied',
  );
  expect((await shop.run('machine list')).out).toMatch(/ client +ready .* 192\.0\.2\.7 +<none> +web\n/);
  expect(await shop.run('machine remove web')).toMatchObject(refusal('needs a management token'));
});

test('a working client is drained before it is evicted', async () => {
  const { shop, logins } = await withRecord(await Shop.create());
  const other = await shop.server.addNode();
  expect(writes(await shop.succeed('machine remove -dry-run web'))).toEqual([]);
  const result = await shop.succeed('machine remove web');
  expect(writes(result)).toEqual(['PUT /v1/node/ID/drain', 'PUT /v1/node/ID/evict', 'DELETE /v1/steppe/machine/ID']);
  expect(result.out).toContain('`steppe leave -force -delete-data` there stops that');
  // This workstation lacks the alias.
  expect(new Set(logins())).toEqual(new Set(['ssh://root@192.0.2.7:22']));
  expect(await shop.api.get('/v1/nodes')).toMatchObject([{ ID: other.id }]);
});

test('a ready node that is connected to no server, as after a restore, is evicted without a drain', async () => {
  const shop = await Shop.deployed();
  shop.environment['PATH'] = unreachableSsh().PATH;
  expect(writes(await shop.succeed(`machine remove ${shop.node.id}`))).toEqual(['PUT /v1/node/ID/evict']);
});

test('a canceled drain evicts nothing', async () => {
  const { shop } = await withRecord(await Shop.deployed());
  const { id } = shop.node;
  await shop.server.addNode();
  shop.node.lingers = true;
  shop.before(`PUT /v1/node/${id}/drain`, () =>
    shop.before(`GET /v1/node/${id}`, () =>
      shop.api.put('/v1/node/{id}/drain', { id }, { NodeID: id, DrainSpec: null }),
    ),
  );
  const result = await shop.run('machine remove web');
  expect(result).toMatchObject({ code: 1, error: expect.stringContaining('canceled the drain') });
  expect(writes(result)).toEqual(['PUT /v1/node/ID/drain']);
});

test('volumes and the ingress are named, and are not lost without consent', async () => {
  const { shop } = await withRecord(await Shop.deployed({ volumes: { data: '/data' } }));
  await shop.node.setStatus('down');
  shop.intercept[`GET /v1/job/${INGRESS_JOB.id}`] = replying({ Stop: false, Constraints: [{ RTarget: shop.node.id }] });
  const refused = await shop.run('machine remove 192.0.2.7');
  expect(refused).toMatchObject(refusal('pass -yes'));
  expect(refused.out).toMatch(
    /loses:\n {2}- the volume steppe-shop--data in default, which is not restored\n {2}- the ingress/,
  );
  expect(writes(await shop.succeed('machine remove -yes 192.0.2.7'))).toEqual([
    'PUT /v1/node/ID/evict',
    'DELETE /v1/steppe/machine/ID',
  ]);
});

test('a machine whose work has no other place is refused, and nothing is stopped', async () => {
  const { shop } = await withRecord(await Shop.deployed({ volumes: { data: '/data' } }));
  const result = await shop.run('machine remove -yes web');
  expect(result).toMatchObject(refusal('its work cannot move'));
  expect(writes(result)).toEqual([]);
});

test('a volume that only an old allocation names is neither moved nor lost', async () => {
  const { shop } = await withRecord(await Shop.create());
  const id = await shop.addVolume('old');
  const old = {
    Type: 'host',
    Source: 'old',
    AccessMode: 'single-node-multi-writer',
    AttachmentMode: 'file-system',
  } as const;
  const Tasks = [{ Name: 'app', Driver: 'node', Config: { module: 'local/job.js' } }];
  await shop.api.put(
    '/v1/jobs',
    {},
    { Job: { ID: 'once', Type: 'batch', TaskGroups: [{ Name: 'once', Volumes: { old }, Tasks }] } },
  );
  await shop.server.settle();
  await shop.api.delete('/v1/volume/host/{id}', { id });
  expect((await shop.succeed('machine remove -dry-run web')).out).not.toContain('volume');
});

test('volumes move with what was written during the first copy, also after an interruption', async () => {
  const { shop } = await withRecord(await Shop.deployed({ volumes: { data: '/data' } }));
  const heir = await shop.server.addNode();
  const [old = ''] = shop.disks.pathsOf('steppe-shop--data');
  writeFiles(old, { early: '' });
  let uploads = 0;
  shop.disks.filter = async function* (chunks, { isUpload }) {
    uploads += Number(isUpload);
    if (isUpload && uploads <= 3 && uploads > 1) throw new Error('no space left on device');
    yield* chunks;
    if (!isUpload && !shop.disks.isHeld(old)) writeFiles(old, { [`late${uploads > 1 ? 2 : 1}`]: '' });
  };
  expect((await shop.run('machine remove -yes web')).error).toContain('no space left');
  expect([shop.disks.isHeld(old), (await shop.record()).Volumes]).toMatchObject([false, [{ NodeID: shop.node.id }]]);

  await shop.succeed('machine remove -yes web');
  expect((await shop.record()).Volumes).toMatchObject([{ NodeID: heir.id }]);
  expect(shop.disks.pathsOf('steppe-shop--data').map((path) => readdirSync(path))).toEqual([
    ['early', 'late1', 'late2'],
  ]);
  expect((await shop.succeed('app status')).out).toMatch(/Health += healthy/);
});

test('a repeated removal finishes an interrupted one, and an upgrade skips the evicted machine meanwhile', async () => {
  const { shop, logins } = await withRecord(await Shop.create());
  await shop.node.setStatus('down');
  shop.intercept[`PUT /v1/node/${shop.node.id}/evict`] = broken;
  expect(await shop.run('machine remove web')).toMatchObject(refusal('To go on, run'));
  await shop.api.put('/v1/node/{id}/evict', { id: shop.node.id });
  const before = logins();
  expect((await shop.run('machine upgrade')).out).toContain('Skipping birch: it was evicted');
  expect(logins()).toEqual(before);
  expect(writes(await shop.succeed('machine remove birch'))).toEqual(['DELETE /v1/steppe/machine/ID']);
  expect(await shop.run('machine remove birch')).toMatchObject(refusal('has no machine "birch"'));
});

test('an address of two machines removes neither, and an alias is used only where it leads to the machine', async () => {
  const { shop, logins } = await withRecord(await Shop.create());
  await shop.server.addNode();
  expect(await shop.run('machine remove 192.0.2.7')).toMatchObject(refusal('matches several machines'));
  for (const host of ['192.0.2.7', '192.0.2.99']) {
    shop.environment['ALIAS'] = `web=${host}`;
    await shop.succeed(`machine remove -dry-run ${shop.node.id.slice(0, 8)}`);
  }
  expect(logins()).toEqual(['web', 'ssh://root@192.0.2.7:22']);
});
