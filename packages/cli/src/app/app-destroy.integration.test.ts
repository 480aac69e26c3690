import { beforeAll, expect, test } from '@jest/globals';
import { ALL_PARTS, broken, CRON, denied, refusal, Shop, skipPauses, VALUES } from '../testing/shop.js';

const DATA = 'steppe-shop--data';
const WITH_VOLUME = { volumes: { data: '/data' } };
beforeAll(skipPauses);

test('the parts go first and the service last, and the volumes stay', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  shop.region.variables.set('nomad/jobs/shop/run', { Items: {}, ModifyIndex: 1 });
  const { changes, out } = await shop.succeed('app destroy -yes');
  expect(changes).toEqual([
    'purge shop/release',
    'purge shop/cron-sums',
    ...['web/app', 'mail/app', 'release', 'cron-sums', 'run'].map((path) => `delete nomad/jobs/shop/${path}`),
    'purge shop',
  ]);
  expect(out).toBe(`Destroyed the app shop.\nIts data stays in ${DATA}. To delete it, run this again with -volumes.\n`);
  expect(await shop.run('app destroy -yes')).toMatchObject(refusal('The namespace "default" has no app "shop"'));

  shop.region.variables.set(VALUES, { Items: {}, ModifyIndex: 1 });
  expect(await shop.succeed('app destroy -yes -volumes')).toMatchObject({
    changes: [`delete ${DATA}`],
    out: `Deleted the volume ${DATA}.\n`,
  });
});

test('jobs, variables and volumes with similar names stay', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  const { region } = shop;
  for (const [ID, app] of Object.entries({ 'shop/own': '', 'shop/run': 'blog', 'shop-staging/run': 'shop' }))
    region.store({ ...region.job(), ID, Meta: { steppe_deploy_app: app } });
  for (const path of [
    '',
    '/own',
    '/web',
    '/web/app/x',
    '/x/web/app',
    '/runs',
    '/prerelease',
    '-staging/web/app',
    's/app',
  ])
    region.variables.set(`nomad/jobs/shop${path}`, { Items: {}, ModifyIndex: 1 });
  for (const name of ['steppe-shop-staging--data', 'steppe-shop--b--data', 'steppe-shop---b', `old-${DATA}`])
    region.addVolume(name);
  expect((await shop.succeed('app destroy -yes -volumes')).changes).toEqual([
    `delete ${VALUES}`,
    'purge shop',
    `delete ${DATA}`,
  ]);
});

test('only a yes destroys, and the question names the data', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  for (const answer of ['', '\n', 'n\n', 'yesterday\n'])
    expect(await shop.run('app destroy -volumes', answer)).toMatchObject({
      code: 1,
      changes: [],
      out: expect.stringContaining(`, and the data of ${DATA}?`),
    });
  expect(await shop.run('app destroy -yes=false')).toMatchObject({ code: 1, changes: [] });
  expect(await shop.succeed('app destroy -volumes=false', 'y\n')).toMatchObject({
    out: expect.stringContaining('"shop" with all its versions and stored values?'),
    changes: [`delete ${VALUES}`, 'purge shop'],
  });
});

test('a launch that starts meanwhile is purged, and a part that vanishes is no failure', async () => {
  const shop = await Shop.deployed(CRON);
  const cron = shop.region.job('shop/cron-sums');
  shop.before(`DELETE /v1/job/${cron.ID}`, () => {
    shop.region.store({ ...cron, ID: `${cron.ID}/periodic-1`, ParentID: cron.ID });
    shop.region.jobs.delete(cron.ID);
  });
  await shop.succeed('app destroy -yes');
  expect(shop.region.jobs.size).toBe(0);
});

test('the parts and values of an app whose service is gone are destroyed', async () => {
  const shop = await Shop.deployed(CRON);
  shop.region.jobs.delete('shop');
  expect((await shop.succeed('app destroy -yes')).out).toBe('Destroyed the app shop.\n');
  expect(shop.region.jobs.size + shop.region.variables.size).toBe(0);
});

test.each(['Running', 'Pending'])('a launch that is %s needs a token that can find it', async (state) => {
  const shop = await Shop.deployed(CRON);
  shop.script['GET /v1/job/shop/cron-sums/summary'] = { Children: { [state]: 1 } };
  shop.script['GET /v1/jobs'] = denied;
  expect(await shop.run('app destroy -yes')).toMatchObject(refusal('"list-jobs"'));
  delete shop.script['GET /v1/jobs'];
  await shop.succeed('app destroy -yes');
});

test('a token that may list nothing purges the jobs of all versions, but cannot ask for volumes', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  await shop.run('app run ls');
  await shop.configure({}).succeed('deploy');
  for (const list of ['jobs', 'vars', 'volumes']) shop.script[`GET /v1/${list}`] = denied;
  expect(await shop.run('app destroy -yes -volumes')).toMatchObject(refusal('Error listing the volumes'));
  expect((await shop.succeed('app destroy -yes')).changes).toEqual(
    ['/release', '/run', '/cron-sums', ''].map((part) => `purge shop${part}`),
  );
});

test('a forbidden variable is named, and any other failure leaves the service for a repetition', async () => {
  const shop = await Shop.deployed();
  shop.script[`DELETE /v1/var/${VALUES}`] = broken;
  expect(await shop.run('app destroy -yes')).toMatchObject(refusal('broken'));
  shop.script[`DELETE /v1/var/${VALUES}`] = denied;
  expect(await shop.succeed('app destroy -yes')).toMatchObject({
    error: expect.stringContaining(`${VALUES} stays`),
    changes: ['purge shop'],
  });
});

test.each([
  ['in use', [{}], 60],
  ['unused', [], 1],
])('the deletion of a volume that is %s is never forced', async (_, Allocations, attempts) => {
  const shop = await Shop.deployed(WITH_VOLUME);
  shop.region.addVolume(DATA, { Allocations });
  shop.script[`DELETE /v1/volume/host/${DATA}`] = broken;
  const { code, error, out, requests } = await shop.run('app destroy -yes -volumes');
  expect([code, out, error]).toEqual([
    1,
    'Destroyed the app shop.\n',
    expect.stringContaining(`Error deleting the volume ${DATA}`),
  ]);
  expect(
    requests.filter(({ method, path }) => method === 'DELETE' && path.endsWith(DATA)).map(({ query }) => query),
  ).toEqual(Array.from({ length: attempts }, () => ({})));
});

test.each(['DELETE /v1/job/shop/cron-sums', 'GET /v1/jobs', 'GET /v1/vars', 'GET /v1/volumes'])(
  'nothing is deleted after %s has failed',
  async (route) => {
    const shop = await Shop.deployed(CRON);
    shop.script[route] = broken;
    expect(await shop.run('app destroy -yes')).toMatchObject(refusal('broken'));
  },
);

test('a token that may not delete the volumes destroys nothing', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  shop.script['GET /v1/acl/token/self'] = { AccessorID: 'ci' };
  shop.script['PUT /v1/acl/explain'] = { Allowed: false };
  expect(await shop.run('app destroy -yes -volumes')).toMatchObject(refusal('"host-volume-delete"'));
  shop.script['PUT /v1/acl/explain'] = { Allowed: true };
  await shop.succeed('app destroy -yes -volumes');
});
