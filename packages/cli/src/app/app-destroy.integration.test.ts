import { beforeAll, expect, test } from '@jest/globals';
import { ALL_PARTS, broken, CRON, denied, refusal, replying, Shop, skipPauses, VALUES } from '../testing/shop.js';

const DATA = 'steppe-shop--data';
const WITH_VOLUME = { volumes: { data: '/data' } };
beforeAll(skipPauses);

test('the parts go first and the service last, and the volumes stay', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  await shop.putVariable('nomad/jobs/shop/run');
  const { changes, out } = await shop.succeed('app destroy -yes');
  expect(changes).toEqual([
    'purge shop/cron-sums',
    'purge shop/release',
    ...['cron-sums', 'mail/app', 'release', 'run', 'web/app'].map((path) => `delete nomad/jobs/shop/${path}`),
    'purge shop',
  ]);
  expect(out).toBe(`Destroyed the app shop.\nIts data stays in ${DATA}. To delete it, run this again with -volumes.\n`);
  expect(await shop.run('app destroy -yes')).toMatchObject(refusal('The namespace "default" has no app "shop"'));

  await shop.putVariable(VALUES);
  expect(await shop.succeed('app destroy -yes -volumes')).toMatchObject({
    changes: [`delete ${DATA}`],
    out: `Deleted the volume ${DATA}.\n`,
  });
});

test('jobs, variables and volumes with similar names stay', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  for (const [ID, app] of Object.entries({ 'shop/own': '', 'shop/run': 'blog', 'shop-staging/run': 'shop' }))
    await shop.edit((job) => Object.assign(job, { ID, Stop: true, Meta: { steppe_deploy_app: app } }));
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
    await shop.putVariable(`nomad/jobs/shop${path}`);
  for (const name of ['steppe-shop-staging--data', 'steppe-shop--b--data', 'steppe-shop---b', `old-${DATA}`])
    await shop.addVolume(name);
  await shop.addVolume(DATA, await shop.server.addNode(), 'team');
  expect((await shop.succeed('app destroy -yes -volumes')).changes).toEqual([
    'stop shop',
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
  shop.before('DELETE /v1/job/shop/cron-sums', () => shop.launch().then(() => shop.purge('shop/cron-sums')));
  await shop.succeed('app destroy -yes');
  expect(shop.jobIds()).toEqual([]);
});

test('the parts and values of an app whose service is gone are destroyed', async () => {
  const shop = await Shop.deployed(CRON);
  await shop.purge('shop');
  expect((await shop.succeed('app destroy -yes')).out).toBe('Destroyed the app shop.\n');
  expect([shop.jobIds(), await shop.api.get('/v1/vars', {})]).toEqual([[], []]);
});

test('an app that has only values, or only a first step that failed, is destroyed with its record', async () => {
  const shop = await Shop.create({ release: 'migrate' });
  await shop.succeed('app env set A=1');
  expect((await shop.succeed('app destroy -yes')).changes).toEqual([`delete ${VALUES}`, 'forget shop']);
  shop.node.batch = 'failed';
  await shop.run('deploy');
  expect((await shop.succeed('app destroy -yes')).changes).toContain('purge shop/release');
  await expect(shop.record()).rejects.toMatchObject({ status: 404 });
});

test.each(['Running', 'Pending'])('a launch that is %s needs a token that can find it', async (state) => {
  const shop = await Shop.deployed(CRON);
  shop.intercept['GET /v1/job/shop/cron-sums/summary'] = replying({ Children: { [state]: 1 } });
  shop.intercept['GET /v1/jobs'] = denied;
  expect(await shop.run('app destroy -yes')).toMatchObject(refusal('"list-jobs"'));
  delete shop.intercept['GET /v1/jobs'];
  await shop.succeed('app destroy -yes');
});

test('a token that may list nothing purges the jobs of all versions, but cannot ask for volumes', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  await shop.run('app run ls');
  await shop.configure({}).succeed('deploy');
  await shop.useToken('namespace "default" { capabilities = ["read-job", "submit-job"] }');
  expect(await shop.run('app destroy -yes -volumes')).toMatchObject(refusal('Error listing the volumes'));
  expect((await shop.succeed('app destroy -yes')).changes).toEqual(
    ['/release', '/run', '/cron-sums', ''].map((part) => `purge shop${part}`),
  );
});

test('a forbidden variable is named, and any other failure leaves the service for a repetition', async () => {
  const shop = await Shop.deployed();
  shop.intercept[`DELETE /v1/var/${VALUES}`] = broken;
  expect(await shop.run('app destroy -yes')).toMatchObject(refusal('broken'));
  shop.intercept[`DELETE /v1/var/${VALUES}`] = denied;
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
  const path = `/v1/volume/host/${(await shop.record()).Volumes[0]?.ID}`;
  shop.intercept[`GET ${path}`] = replying({ Allocations });
  shop.intercept[`DELETE ${path}`] = broken;
  const { requests, ...result } = await shop.run('app destroy -yes -volumes');
  expect(result).toMatchObject({
    ...refusal(`Error deleting the volume ${DATA}`, ['stop shop', `delete ${VALUES}`, 'purge shop']),
    out: 'Destroyed the app shop.\n',
  });
  expect(requests.filter((each) => each.method === 'DELETE' && each.path === path).map(({ query }) => query)).toEqual(
    Array.from({ length: attempts }, () => ({})),
  );
});

test('a volume is deleted only after the instances have ended', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  shop.node.lingers = true;
  let whileRunning: readonly string[] = [];
  shop.intercept['GET /v1/job/shop/allocations'] = async ({ query }) => {
    if (!shop.node.lingers || query['index'] === undefined || Number(query['index']) === 0) return undefined;
    whileRunning = [...shop.changes];
    shop.node.lingers = false;
    await shop.server.settle();
    return undefined;
  };
  expect((await shop.succeed('app destroy -yes -volumes')).changes.at(-1)).toBe(`delete ${DATA}`);
  expect(whileRunning).toEqual(['stop shop']);
});

test('nothing is deleted after a request has failed', async () => {
  const shop = await Shop.deployed(CRON);
  for (const route of ['DELETE /v1/job/shop/cron-sums', 'GET /v1/jobs', 'GET /v1/vars', 'GET /v1/volumes']) {
    shop.intercept[route] = broken;
    expect({ route, ...(await shop.run('app destroy -yes')) }).toMatchObject({ route, ...refusal('broken') });
    Reflect.deleteProperty(shop.intercept, route);
  }
});

test('a token that may not delete the volumes destroys nothing', async () => {
  const shop = await Shop.deployed(WITH_VOLUME);
  const allow = (right: string): Promise<void> =>
    shop.useToken(`namespace "default" { capabilities = ["list-jobs", "read-job", "submit-job", "${right}"] }`);
  await allow('host-volume-create');
  expect(await shop.run('app destroy -yes -volumes')).toMatchObject(refusal('"host-volume-delete"'));
  await allow('host-volume-write');
  expect((await shop.succeed('app destroy -yes -volumes')).changes).toContain(`delete ${DATA}`);
});
