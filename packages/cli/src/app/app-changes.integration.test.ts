import { expect, test } from '@jest/globals';
import { absentApp, specOfJob } from '@steppe/apps/internal';
import { ALL_PARTS, refusal, Shop, VALUES, VITE } from '../testing/shop.js';

test('a dry run names each change, shows no value, and only reads', async () => {
  const shop = await Shop.deployed({ ...ALL_PARTS, domain: 'a.example.com', count: 3 });
  shop.configure({ domain: 'b.example.com', count: 1, processes: { sms: 'node server.js' }, stopTimeout: '5s' });
  const { out, error, requests } = await shop.succeed('deploy -dry-run -env-file=-', 'KEY=secret\nNEW=secret');
  expect(out.split('\n').map((line) => line.trim())).toEqual([
    'Changes to shop:',
    'Code: other files',
    'Processes: adds sms; removes mail',
    'The count of web changes from 3 to 1',
    'The setting stopTimeout changes from "30s" to "5s"',
    'Values: adds NEW; changes KEY',
    'Domains: adds b.example.com; removes a.example.com',
    'Cron tasks: removes sums',
    'Volumes: removes steppe-shop--data',
    'This was a dry run, which has written nothing to the cluster.',
    '',
  ]);
  expect(error).not.toContain('secret');
  expect(requests.filter(({ method }) => method !== 'GET')).toEqual([]);
});

test('a deployment prints few lines, and the whole output of a build only if it fails', async () => {
  const shop = await Shop.deployed();
  const build = (code: number) =>
    shop.configure(
      { buildEnv: [] },
      { scripts: { start: `cp -v a b c d e ${code === 0 ? '' : 'f '}out && node server.js` } },
    );
  shop.write({ a: '', b: '', c: '', d: '', e: '', 'out/x': '' }).environment['PATH'] = process.env['PATH'];
  const { out, error } = await build(0).succeed('deploy');
  expect((out + error).trim().split('\n').length).toBeLessThanOrEqual(13);
  expect(error.match(/out\/\w/g)).toEqual(['out/c', 'out/d', 'out/e']);
  expect(await build(1).run('deploy')).toMatchObject(refusal('out/a'));
});

test('the time to stop reaches all tasks, and lasts', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  expect((await shop.succeed('deploy -stop-timeout=2m')).error).toContain('max_kill_timeout');
  await shop.succeed('deploy -cpu=7');
  const tasks = [shop.task(), shop.task('shop', 1), shop.task('shop/cron-sums')];
  expect(tasks.map(({ KillTimeout }) => KillTimeout)).toEqual([120e9, 120e9, 120e9]);
});

test('the workers of a new app wait for the canary, and those of an earlier one only on request', async () => {
  const processes = { mail: 'node server.js' };
  const shop = await Shop.deployed({ processes });
  const awaited = () => shop.group('shop', 1).Meta?.['steppe_update_after'];
  expect(awaited()).toBe('web');
  shop.group('shop', 1).Meta = null;
  await shop.succeed('deploy -cpu=7');
  expect(awaited()).toBeUndefined();
  await shop.configure({ processes, workersWait: true }).succeed('deploy');
  expect(awaited()).toBe('web');
});

test('scaling changes the named processes at once, and refuses what is unclear', async () => {
  const shop = await Shop.deployed({ count: 1, processes: { mail: 'node server.js' } });
  expect(await shop.succeed('app scale 2 mail=0')).toMatchObject({
    changes: ['register shop'],
    error: expect.stringContaining('the next deployment returns web to the count 1'),
  });
  expect([shop.group().Count, shop.group('shop', 1).Count]).toEqual([2, 0]);
  expect(await shop.run('app scale sms 1')).toMatchObject(refusal('no process "sms"; it has web, mail'));
  expect(await shop.run('app scale web=1.5')).toMatchObject(refusal('neither a count'));
  expect(await shop.run('app scale 1 web=2')).toMatchObject(refusal('given twice'));
});

test('a deployment after a restart replaces nothing', async () => {
  const shop = await Shop.deployed();
  expect((await shop.succeed('app restart')).changes).toEqual(['register shop']);
  expect((await shop.succeed('deploy')).changes).toEqual([]);
});

test('var put does not replace the items of an app', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  for (const path of [VALUES, 'nomad/jobs/shop/mail/app', 'nomad/jobs/shop/cron-sums'])
    expect(await shop.run(`var put -force ${path} KEY=new`)).toMatchObject(refusal('steppe app env set'));
});

test('a recorded specification gives derived jobs no rights that its job lacks', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  const spec = specOfJob(shop.region.job());
  const stolen = {
    isolation: 'process',
    scope: { namespace: 'bank' },
    volumes: [{ source: 'keys', destination: '/k' }],
  };
  const Spec = { ...spec, runtime: { ...spec.runtime, ...stolen, cpu: 77 } };
  shop.script['GET /v1/steppe/app/shop'] = { ...absentApp('default', 'shop').record, Releases: [{ Version: 0, Spec }] };
  const { requests } = await shop.run('app env set KEY=new');
  const { CronJobs } = requests.find(({ path }) => path === '/v1/steppe/app/shop/releases')!.body as {
    CronJobs: unknown;
  };
  expect(JSON.stringify(CronJobs)).toContain('"CPU":77');
  expect(JSON.stringify(CronJobs)).not.toMatch(/"(process|bank|keys)"/);
});

test.each([
  ['has', Shop.deployed.bind(Shop)],
  ['has no', Shop.create.bind(Shop)],
])('a changed value gives the job that a deployment would, if the app %s values', async (_, create) => {
  const shop = await create({ ...ALL_PARTS, release: false });
  await shop.succeed('deploy');
  await shop.succeed('app env set A=1 HOST=a');
  const before = shop.region.job();
  await shop.succeed('deploy');
  expect(shop.region.job()).toEqual(before);
});

test.each([true, false])(
  'previousAssets: %s decides whether a release has the hashed files of the last',
  async (previousAssets) => {
    const shop = (await Shop.create({ previousAssets, entry: 'dist' }, VITE)).write({ 'dist/index.html': '' });
    for (const text of ['1', '2']) await shop.write({ 'dist/assets/a.js': text }).succeed('deploy');
    expect(JSON.stringify(shop.task().Artifacts).includes('local/previous')).toBe(previousAssets);
  },
);

test.each([
  [{}, 'No changes'],
  [{ Automatic: true }, 'follows the failed'],
  [{ Outcome: 'failed' }, 'follows the failed'],
  [{ Time: 1 }, 'follows the failed'],
])('deploying the code of a release with %j says "%s"', async (facts, text) => {
  const shop = await Shop.deployed({ release: 'migrate' });
  const release = { Version: 0, Kind: 'code', Time: 2e18, Spec: specOfJob(shop.region.job()), ...facts };
  shop.script['GET /v1/steppe/app/shop'] = { ...absentApp('default', 'shop').record, Releases: [release] };
  expect((await shop.succeed('deploy -dry-run')).out).toContain(text);
});

test.each([
  ['server.js', 'exists already'],
  ['missing/data.tar.gz', 'missing is not a directory'],
])('a volume is not saved as %s', async (file, text) => {
  const { agent, directory } = await Shop.deployed(ALL_PARTS);
  const result = await agent.run('app volume save', ['-name=other', 'data', `${directory}/${file}`]);
  expect(result).toMatchObject({ code: 1, error: expect.stringContaining(text) });
});
