import { expect, test } from '@jest/globals';
import { ALL_PARTS, CRON, refusal, Shop, VALUES } from '../testing/shop.js';

/** Deploys a release with `KEY=1`, `KEY=2` and so on for each course, after the first one. */
async function withHistory(settings: object, ...courses: readonly Shop['node']['rollout'][]): Promise<Shop> {
  const shop = await Shop.deployed(settings);
  for (const [at, course] of courses.entries()) {
    shop.node.rollout = course;
    const line = `deploy -env-file=- -detach=${course === 'starting'}`;
    await shop.write({ 'server.js': `// ${at}` }).run(line, `KEY=${at + 1}`);
  }
  shop.node.rollout = 'healthy';
  return shop;
}

/** Reverts. @returns the value that the app has then */
async function revert(shop: Shop, to = ''): Promise<string | undefined> {
  expect((await shop.succeed(`app revert -yes ${to}`)).changes).toEqual(['release shop']);
  return (await shop.values())['KEY'];
}

test('the cron tasks return with the service, and no pre-deploy step runs', async () => {
  const shop = await withHistory(ALL_PARTS, 'healthy');
  expect(await revert(shop)).toBe('sesame');
  expect(await shop.values('shop/cron-sums')).toEqual({ KEY: 'sesame' });
  expect(shop.task('shop/cron-sums').Artifacts?.[0]).toEqual(shop.task().Artifacts?.[0]);
});

test('a repetition only finishes the revert, a named version goes further, and a release that was taken back is skipped', async () => {
  const shop = await withHistory({}, 'healthy', 'healthy');
  expect(await revert(shop)).toBe('1');
  expect(await shop.succeed('app revert')).toMatchObject({
    out: expect.stringContaining('already been reverted from version 2 to version 1'),
    changes: [],
  });
  shop.node.rollout = 'failing';
  await shop.run('app env set KEY=3');
  shop.node.rollout = 'healthy';
  expect(await revert(shop)).toBe('sesame');
  expect(await revert(shop, '2')).toBe('2');
});

test('an automatic revert does not count as that of the user, and the releases tell them apart', async () => {
  const shop = await withHistory({}, 'healthy', 'failing');
  expect((await shop.succeed('app status')).out).toMatch(/degraded/);
  shop.environment['USER'] = 'ada';
  expect(await revert(shop)).toBe('sesame');
  const { out } = await shop.succeed('app releases');
  expect(
    out
      .trim()
      .split('\n')
      .slice(1)
      .map((row) => row.split(/ {2,}/).toSpliced(1, 1).slice(0, 3).join('|')),
  ).toEqual([
    '4|revert to 0|deployed, serving',
    '3|automatic revert to 1|deployed',
    '2|code and values|failed',
    '1|code and values|deployed',
    '0|code|deployed',
  ]);
  expect(out.split('\n')[1]).toContain('ada');
  expect((await shop.succeed('app releases -json')).out).not.toMatch(/sesame|"Spec"|"Builder"/);
});

test('releases that never served are skipped, and only a named version brings its counts', async () => {
  const shop = await withHistory({}, 'starting', 'healthy');
  await shop.succeed('app scale 2');
  expect([await revert(shop), shop.group().Count]).toEqual(['sesame', 2]);
  expect([await revert(shop, '2'), shop.group().Count]).toEqual(['2', 1]);
});

test('an app with only cron tasks goes back, although no version is stable', async () => {
  const shop = await withHistory({ ...CRON, web: false }, 'healthy', 'healthy');
  expect((await shop.succeed('app revert -yes')).changes).toEqual(['release shop']);
  expect(await shop.values('shop/cron-sums')).toEqual({ KEY: '1' });
  expect((await shop.succeed('app revert')).changes).toEqual([]);
});

test('what cannot be reverted to is refused, and a failed rollout is a failure', async () => {
  const shop = await Shop.deployed();
  for (const [to, text] of Object.entries({
    '': 'no earlier stable version',
    gold: 'no version with the tag "gold"',
    7: 'keeps no version 7',
    0: 'is the current version',
  }))
    expect(await shop.run(`app revert ${to}`)).toMatchObject(refusal(text));
  await shop.succeed('app env unset KEY');
  shop.before('PUT /v1/steppe/app/shop/releases', () => shop.touch());
  expect(await shop.run('app revert -yes 0')).toMatchObject(refusal('has changed since this command started'));
  shop.node.rollout = 'failing';
  expect(await shop.run('app revert -yes 0')).toMatchObject(refusal('version 3 failed', ['release shop']));
  await shop.putVariable(VALUES);
  expect(await shop.run('app revert -yes 0')).toMatchObject(refusal('has lost the stored KEY'));
});

test('a version that is no app is left to `job revert`', async () => {
  const shop = await Shop.deployed();
  await shop.edit((job) => (job.Meta = null));
  await shop.succeed('deploy -force');
  expect(await shop.run('app revert 1')).toMatchObject(refusal('steppe job revert'));
});

test('a revert that has cancelled a rollout does not go further when it is repeated', async () => {
  const shop = await withHistory({}, 'healthy', 'starting');
  expect(await revert(shop)).toBe('1');
  expect((await shop.succeed('app revert')).changes).toEqual([]);
});
