import { expect, test } from '@jest/globals';
import { taskState } from '../testing/app-region.js';
import { allocOf } from '../testing/job-shapes.js';
import { ALL_PARTS, CRON, denied, Shop } from '../testing/shop.js';

async function deployed(settings: object): Promise<Shop> {
  const shop = await Shop.deployed(settings);
  shop.script['GET /v1/allocations'] = [];
  return shop;
}

const status = async (shop: Shop): Promise<string> => (await shop.succeed('app status')).out.replaceAll(/ +/g, ' ');

test.each([
  ['warns if no ingress serves its domain', { domain: 'shop.example.com' }, /^Warning: no ingress serves/],
  ['has no warning without a domain', {}, /^$/],
])('the status of an app %s', async (_, settings, warning) => {
  expect(await (await deployed(settings)).succeed('app status')).toMatchObject({
    error: expect.stringMatching(warning),
    changes: [],
  });
});

test('the status has every part, with its last run, also on servers without records', async () => {
  const shop = await deployed({ ...ALL_PARTS, count: 2, domain: 'shop.example.com' });
  const web = { JobID: 'shop', JobVersion: 0, TaskGroup: 'web', ...taskState('running') };
  shop.script['GET /v1/allocations'] = [
    allocOf({ ...web, DesiredTransition: { Migrate: true } }),
    allocOf({ ...web, DesiredStatus: 'stop' }),
    allocOf({ JobID: 'shop/release', CreateTime: 2e18, ...taskState('failed') }),
    allocOf({ JobID: 'shop/cron-sums/periodic-1', CreateIndex: 1, ...taskState('complete') }),
    allocOf({ JobID: 'shop/cron-sums/periodic-2', CreateIndex: 2, ...taskState('failed') }),
  ];
  const text = await status(shop);
  for (const line of [
    'Release = 0 serves',
    'Rollout = It is successful',
    'Addresses = https://shop.example.com, http://192.0.2.7:8080',
    'Pre-deploy Step = failed',
    'web 1 2 0\nmail 0 1 -',
    'sums @daily unknown failed',
    'steppe-shop--data /data fb2170a8 ready',
    'because of a drain',
  ])
    expect(text).toContain(line);
  expect((await shop.succeed('app status -json')).out).not.toContain('sesame');
  expect(JSON.parse((await shop.succeed('app list -json')).out)).toMatchObject([{ Name: 'shop', Serving: 0 }]);
});

test('what is missing or unknown is not shown as well', async () => {
  const shop = await deployed(ALL_PARTS);
  shop.region.volumes.clear();
  expect(await status(shop)).toMatch(/Health = unknown[^]*\/data - missing[^]*no longer exists/);
  shop.region.job().Stop = true;
  shop.script['GET /v1/volumes'] = denied;
  expect(await status(shop)).toMatch(/The app is stopped[^]*web 0 0 -[^]*\/data - unknown/);
});

test('an app with only cron tasks has no processes', async () => {
  expect(await status(await deployed({ ...CRON, web: false }))).not.toContain('Process');
});

test('a later release outdates a failed pre-deploy step', async () => {
  const shop = await deployed(ALL_PARTS);
  shop.script['GET /v1/allocations'] = [allocOf({ JobID: 'shop/release', CreateTime: 1, ...taskState('failed') })];
  expect(await status(shop)).not.toContain('failed');
});

test('an empty list names its namespace', async () => {
  expect((await (await Shop.create()).succeed('app list')).out).toContain('No apps in the namespace "default"');
});
