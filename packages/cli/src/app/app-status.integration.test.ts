import { expect, test } from '@jest/globals';
import { taskState } from '../testing/app-region.js';
import { allocOf } from '../testing/job-shapes.js';
import { ALL_PARTS, CRON, denied, Shop } from '../testing/shop.js';

const status = async (shop: Shop): Promise<string> => (await shop.succeed('app status')).out.replaceAll(/ +/g, ' ');

test.each([
  ['warns if no ingress serves its domain', { domain: 'shop.example.com' }, /^Warning: no ingress serves/],
  ['has no warning without a domain', {}, /^$/],
])('the status of an app %s', async (_, settings, warning) => {
  expect(await (await Shop.deployed(settings)).succeed('app status')).toMatchObject({
    error: expect.stringMatching(warning),
    changes: [],
  });
});

test('the status has every part, with its last run', async () => {
  const shop = await Shop.deployed({ ...ALL_PARTS, count: 2, domain: 'shop.example.com' });
  for (const state of ['complete', 'failed']) {
    shop.region.batch = taskState(state);
    shop.region.store({
      ...shop.region.job('shop/cron-sums'),
      ID: `shop/cron-sums/${state}`,
      ParentID: 'shop/cron-sums',
    });
    shop.region.store(shop.region.job('shop/release'));
  }
  const text = await status(shop);
  for (const line of [
    'Rollout = It is successful',
    'Addresses = https://shop.example.com, http://192.0.2.7:8080',
    'Release Step = failed',
    'web 1 2 0\nmail 1 1 0',
    'sums @daily current failed',
    'steppe-shop--data /data fb2170a8 ready',
  ])
    expect(text).toContain(line);
  expect(text).not.toMatch(/sesame|sums\//);
});

test('what is missing, outdated or unknown is not shown as well', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  shop.region.rollout = 'running';
  await shop.run('app env set KEY=new');
  shop.region.deployments.pop();
  shop.region.volumes.clear();
  shop.script['GET /v1/job/shop/allocations'] = [
    allocOf({ ID: 'shop.web', TaskGroup: 'web', DesiredStatus: 'stop', ...taskState('running') }),
    allocOf({ TaskGroup: 'web', ...taskState('failed') }),
  ];
  expect(await status(shop)).toMatch(
    /submitted .*\nRelease Step[^]*web 0 1 -[^]*another; deploy again -[^]*\/data - missing/,
  );
  shop.region.job().Stop = true;
  shop.region.job('shop/cron-sums').Stop = true;
  shop.script['GET /v1/volumes'] = denied;
  expect(await status(shop)).toMatch(/The app is stopped[^]*web 0 0 -[^]*not registered[^]*\/data - unknown/);
});

test('an app with only cron tasks has no processes', async () => {
  expect(await status(await Shop.deployed({ ...CRON, web: false }))).not.toContain('Process');
});
