import { expect, test } from '@jest/globals';
import { ALL_PARTS, CRON, refusal, Shop } from '../testing/shop.js';

/** Deploys a release for each outcome, after the first one. */
async function withHistory(settings: object, ...rollouts: readonly string[]): Promise<Shop> {
  const shop = await Shop.deployed(settings);
  for (const [at, rollout] of rollouts.entries()) {
    shop.region.rollout = rollout;
    await shop.write({ 'server.js': `// ${at}` }).run('deploy -env-file=-', `KEY=${at}`);
  }
  shop.region.rollout = 'successful';
  return shop;
}

test('the cron tasks return with the service, and no pre-deploy step runs', async () => {
  const shop = await withHistory(ALL_PARTS, 'successful');
  const { changes, requests } = await shop.succeed('app revert');
  expect(changes).toEqual(['revert shop to 0', 'register shop/cron-sums']);
  expect(requests.find(({ path }) => path.endsWith('/revert'))?.body).toMatchObject({ EnforcePriorVersion: 1 });
  expect(shop.values('shop/cron-sums')).toEqual({ KEY: 'sesame' });
  expect(shop.task('shop/cron-sums').Artifacts?.[0]).toEqual(shop.task().Artifacts?.[0]);
});

test.each([false, true])(
  'a repetition only finishes the revert, and a named version goes further (collected: %s)',
  async (isCollected) => {
    const shop = await withHistory(CRON, 'successful');
    await shop.succeed('app revert');
    shop.region.jobs.delete('shop/cron-sums');
    if (isCollected) shop.region.deployments.length = 0;
    expect(await shop.succeed('app revert')).toMatchObject({
      out: expect.stringContaining('already been reverted from version 1 to version 0'),
      changes: ['register shop/cron-sums'],
    });
    expect((await shop.succeed('app revert 1')).changes).toContain('revert shop to 1');
  },
);

test.each([false, true])(
  'an automatic revert does not count as that of the user (collected: %s)',
  async (isCollected) => {
    const shop = await withHistory({}, 'successful', 'failed');
    if (isCollected) shop.region.deployments.length = 0;
    expect((await shop.succeed('app revert')).changes).toEqual(['revert shop to 0']);
  },
);

test('versions that never became stable, or differ only in their counts, are skipped', async () => {
  const shop = await withHistory({}, 'cancelled', 'successful');
  await shop.succeed('deploy -count=2');
  expect((await shop.succeed('app revert')).changes).toEqual(['revert shop to 0']);
});

test('an app with only cron tasks goes back, although no version is stable', async () => {
  const shop = await withHistory({ ...CRON, web: false }, 'successful', 'successful');
  expect((await shop.succeed('app revert')).changes).toEqual(['revert shop to 1', 'register shop/cron-sums']);
  expect((await shop.succeed('app revert')).changes).toEqual([]);
});

test('a missing version and a failed rollout are failures', async () => {
  const shop = await Shop.deployed();
  expect(await shop.run('app revert')).toMatchObject(refusal('no earlier stable version'));
  expect(await shop.run('app revert gold')).toMatchObject(refusal('no version with the tag "gold"'));
  await shop.succeed('app env unset KEY');
  shop.region.rollout = 'failed';
  expect(await shop.run('app revert')).toMatchObject(refusal('version 2 failed', ['revert shop to 0']));
});

test('a revert that has cancelled a rollout does not go further when it is repeated', async () => {
  const shop = await withHistory({}, 'successful', 'cancelled');
  expect((await shop.succeed('app revert')).changes).toEqual(['revert shop to 1']);
  expect((await shop.succeed('app revert')).changes).toEqual([]);
});
