import { expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { CRON, refusal, Shop } from '../testing/shop.js';

const SECOND = 1e9;
const restarts = (shop: Shop): boolean => shop.group().Meta?.['steppe_restart_unhealthy'] === 'true';

test('a new app restarts unhealthy instances, and the choice lasts', async () => {
  const shop = await Shop.deployed();
  expect(restarts(shop)).toBe(true);
  expect((await shop.succeed('deploy -restart-unhealthy=false')).out).toContain(
    'restartUnhealthy changes from true to false',
  );
  await shop.write({ 'server.js': '// 2' }).succeed('deploy');
  expect(restarts(shop)).toBe(false);
  await shop.configure({ restartUnhealthy: true }).succeed('deploy');
  expect(restarts(shop)).toBe(true);
});

test('a job file of the user gets those restarts only on request', async () => {
  const shop = await Shop.create();
  expect((await shop.succeed('deploy -output')).out).not.toContain('steppe_restart_unhealthy');
  expect((await shop.succeed('deploy -output -restart-unhealthy')).out).toContain('steppe_restart_unhealthy');
});

test('the time limits reach their jobs, and outlast a change by an earlier command line', async () => {
  const cron = { sums: { ...CRON.cron.sums, timeout: '10m' } };
  const shop = await Shop.deployed({ cron, release: 'migrate', releaseTimeout: '90s', checkTimeout: '5s' });
  const limits = () => ['cron-sums', 'release'].map((part) => shop.group(`shop/${part}`).MaxRunDuration);
  expect(limits()).toEqual([600 * SECOND, 90 * SECOND]);
  // Earlier command lines accept no further key in these.
  expect((await shop.record()).Releases[0]?.Spec).toHaveProperty('cron', CRON.cron);
  expect(shop.job().Meta?.['steppe_deploy_cron']).toBe(JSON.stringify(CRON.cron));
  await shop.succeed('app env set A=1');
  const { settings, ...spec } = (await shop.record()).Releases[0]!.Spec!;
  await shop.forge({
    ...spec,
    settings: { ...(settings as object), checkTimeoutMs: undefined, restartUnhealthy: undefined },
  });
  await shop.succeed('app env set A=2');
  expect(limits()[0]).toBe(600 * SECOND);
  await shop.configure({ ...CRON, release: 'migrate' }).succeed('deploy');
  expect([...limits(), restarts(shop)]).toEqual([null, null, true]);
  expect(shop.group().Services?.[0]?.Checks?.[0]?.Timeout).toBe(5 * SECOND);
});

test.each([
  [{ checkTimeout: '500ms' }, 'must be at least 1s'],
  [{ releaseTimeout: '0s' }, 'steppe.releaseTimeout must be a duration of at least 1s'],
  [{ cron: { a: { ...CRON.cron.sums, timeout: 60 } } }, 'steppe.cron.a.timeout must be a duration'],
])('%j is refused', async (settings, text) => {
  expect(await (await Shop.create(settings)).run('deploy')).toMatchObject(refusal(text));
});

test('a time limit without a pre-deploy step gets a warning', async () => {
  expect((await (await Shop.create({ releaseTimeout: '1m' })).succeed('deploy -dry-run')).error).toContain(
    'has no effect',
  );
});

test('a run that makes its task skip others degrades the app until it ends', async () => {
  const shop = await Shop.create({ cron: { sums: { ...CRON.cron.sums, at: '* * * * * * *' } } });
  shop.node.batch = 'running';
  await shop.succeed('deploy');
  const status = async (): Promise<string> => (await shop.succeed('app status')).out;
  await eventually(async () => expect(await status()).toMatch(/= degraded[^]*sums is degraded: Its runs are skipped/));
  shop.node.batch = 'complete';
  await eventually(async () => expect(await status()).toContain('= healthy'));
});

test('an app whose domain no ingress serves is not healthy', async () => {
  const shop = await Shop.deployed({ domain: 'shop.example.com' });
  expect((await shop.succeed('app list')).out).toMatch(/shop +default +degraded/);
  expect((await shop.succeed('app status')).out).toMatch(/= degraded[^]*No ingress serves/);
});

test('the command that the status names ends the run that hangs, also outside of the default namespace', async () => {
  const shop = await Shop.create({ namespace: 'team', cron: { sums: { ...CRON.cron.sums, at: '* * * * * * *' } } });
  shop.node.batch = 'running';
  await shop.succeed('deploy');
  const line = await eventually(
    async () => /"(job stop [^"]+)" ends it/.exec((await shop.succeed('app status')).out)![1]!,
  );
  await shop.succeed(line.replace('stop', 'stop -detach'));
  expect(shop.job(line.split(' ').at(-1), 'team').Stop).toBe(true);
});
