import { expect, test } from '@jest/globals';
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
  await shop.launch();
  shop.node.batch = 'failed';
  await shop.edit((job) => Object.assign(job, { ID: `${job.ID}/periodic-1`, Periodic: null }), 'shop/cron-sums');
  await shop.write({ 'server.js': '// 2' }).run('deploy');
  // Its replacement stays pending, and the instance that leaves does not count.
  shop.node.lingers = true;
  const id = (await shop.api.get('/v1/job/{id}/allocations', { id: 'shop' })).find(
    (each) => each.TaskGroup === 'mail',
  )?.ID;
  await shop.api.put('/v1/node/{id}/eligibility', { id: shop.node.id }, { Eligibility: 'ineligible' });
  await shop.api.put('/v1/allocation/{id}/stop', { id: id ?? '' });
  await shop.server.settle();
  const text = await status(shop);
  for (const line of [
    'Release = 0 serves',
    'Addresses = https://shop.example.com\nInstances = http://192.0.2.7:8080',
    'Pre-deploy Step = failed',
    'web 2 2 0\nmail 0 1 -',
    'sums @daily 0 failed',
    `steppe-shop--data /data ${shop.node.id.slice(0, 8)} ready`,
    'because of a drain',
  ])
    expect(text).toContain(line);
  expect((await shop.succeed('app status -json')).out).not.toContain('sesame');
  expect(JSON.parse((await shop.succeed('app list -json')).out)).toMatchObject([{ Name: 'shop', Serving: 0 }]);
});

test('what is missing or unknown is not shown as well', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  await shop.succeed('app stop');
  await shop.loseVolume();
  expect(await status(shop)).toMatch(/\/data - missing[^]*no longer exists/);
  shop.intercept['GET /v1/volumes'] = denied;
  expect(await status(shop)).toMatch(/The app is stopped[^]*web 0 0 -[^]*\/data - unknown/);
});

test('an app with only cron tasks is healthy, and has no processes', async () => {
  const text = await status(await Shop.deployed({ ...CRON, web: false }));
  expect([text.includes('Health = healthy'), text.includes('Process')]).toEqual([true, false]);
});

test('a later release outdates a failed pre-deploy step', async () => {
  const shop = await Shop.deployed({ release: 'migrate' });
  shop.node.batch = 'failed';
  await shop.write({ 'server.js': '// 2' }).run('deploy');
  expect(await status(shop)).toContain('Health = degraded');
  await shop.succeed('app env set A=1');
  expect(await status(shop)).not.toMatch(/failed|degraded/);
});

test('a list has the apps of its namespace, and an empty one names that', async () => {
  const shop = await Shop.create();
  await shop.succeed('deploy -namespace=team');
  expect((await shop.succeed('app list')).out).toContain('No apps in the namespace "default"');
  expect((await shop.succeed('app list -namespace=*')).out).toMatch(/shop +team +healthy +0/);
});
