import { expect, test } from '@jest/globals';
import { ALL_PARTS, CRON, refusal, Shop, VALUES, VITE } from '../testing/shop.js';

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
  expect(requests.filter(({ method, path }) => method !== 'GET' && !path.endsWith('/plan'))).toEqual([]);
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
  await shop.edit(({ TaskGroups }) => Object.assign(TaskGroups?.[1] ?? {}, { Meta: null }));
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
  expect((await shop.record()).Releases).toHaveLength(1);
  expect(await shop.run('app scale 999')).toMatchObject(refusal('cannot be placed'));
  expect(await shop.run('app scale')).toMatchObject(refusal('at least one argument'));
  expect(await shop.run('app scale sms 1')).toMatchObject(refusal('no process "sms"; it has web, mail'));
  expect(await shop.run('app scale web=1.5')).toMatchObject(refusal('neither a count'));
  expect(await shop.run('app scale 1 web=2')).toMatchObject(refusal('given twice'));
});

test('a restart replaces the instances without a release, and the next deployment replaces nothing', async () => {
  const shop = await Shop.deployed({ release: 'migrate' });
  expect((await shop.succeed('app restart')).changes).toEqual(['register shop']);
  expect((await shop.record()).Releases).toHaveLength(1);
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  await shop.succeed('app scale 0');
  expect(await shop.succeed('app restart')).toMatchObject({
    out: 'The app has no instance to restart.\n',
    changes: [],
  });
});

test('scaling in needs no room, and a restart does', async () => {
  const shop = await Shop.deployed({ count: 3 });
  await shop.api.put('/v1/node/{id}/eligibility', { id: shop.node.id }, { Eligibility: 'ineligible' });
  expect(await shop.run('app restart')).toMatchObject(refusal('cannot be placed'));
  const { requests } = await shop.succeed('app scale -detach 2');
  expect([shop.group().Count, requests.filter(({ path }) => path.endsWith('/plan'))]).toEqual([2, []]);
});

test('a stopped app stays stopped through every change, and starts with the newest release', async () => {
  const shop = await Shop.deployed({ ...CRON, count: 2 });
  shop.node.batch = 'running';
  const ids = ['shop', 'shop/cron-sums', await shop.launch()];
  const stops = (): readonly boolean[] => ids.map((id) => shop.job(id).Stop);
  expect(await shop.succeed('app stop -dry-run')).toMatchObject({
    out: expect.stringContaining('tasks stop'),
    changes: [],
  });
  expect(await shop.succeed('app stop')).toMatchObject({
    out: expect.stringContaining('app start'),
    changes: ['stop shop'],
  });
  expect(stops()).toEqual([true, true, true]);
  expect(await shop.run('app restart')).toMatchObject(refusal('The app is stopped'));
  // A stopped app needs no room.
  for (const line of ['deploy -memory=99999', 'app revert', 'app scale 3', 'app env set KEY=new']) {
    expect((await shop.succeed(line)).out).toContain('when it starts again');
    expect(stops()).toEqual([true, true, true]);
  }
  expect((await shop.succeed('app start')).changes).toEqual(['start shop']);
  expect([stops(), shop.group().Count, await shop.values(ids[1])]).toEqual([[false, false, true], 3, { KEY: 'new' }]);
});

test('a deployment starts an app that `job stop` has stopped, but only `app start` resumes a cron task', async () => {
  const shop = await Shop.deployed(CRON);
  for (const id of ['shop/cron-sums', 'shop']) await shop.api.delete('/v1/job/{id}', { id });
  expect(await shop.succeed('deploy')).toMatchObject({
    out: expect.stringContaining('The stopped app starts again'),
    error: expect.stringContaining('somebody has stopped the cron task sums'),
  });
  expect([shop.job().Stop, shop.job('shop/cron-sums').Stop]).toEqual([false, true]);
  expect((await shop.succeed('app start')).out).toContain('The cron task sums resumes');
  expect(shop.job('shop/cron-sums').Stop).toBe(false);
});

test('no change overwrites one that came between, or creates an app', async () => {
  const shop = await Shop.create();
  for (const word of ['stop', 'start', 'restart', 'scale 1', 'revert', 'releases', 'env unset A', 'destroy -yes'])
    expect(await shop.run(`app ${word}`)).toMatchObject(refusal('has no app "shop"'));
  await shop.succeed('deploy');
  for (const word of ['restart', 'scale 2']) {
    shop.before('PUT /v1/job/shop/plan', () => shop.touch());
    expect(await shop.run(`app ${word}`)).toMatchObject(refusal('has changed since this command started'));
  }
});

test('var put does not replace the items of an app', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  for (const path of [VALUES, 'nomad/jobs/shop/mail/app', 'nomad/jobs/shop/cron-sums'])
    expect(await shop.run(`var put -force ${path} KEY=new`)).toMatchObject(refusal('steppe app env set'));
});

test('a recorded specification gives derived jobs no rights that its job lacks', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  const spec = (await shop.record()).Releases[0]?.Spec as { runtime: object };
  const stolen = {
    isolation: 'process',
    scope: { namespace: 'bank' },
    volumes: [{ source: 'keys', destination: '/k' }],
  };
  await shop.forge({ ...spec, runtime: { ...spec.runtime, ...stolen, cpu: 77 } });
  await shop.succeed('app env set KEY=new');
  const CronJobs = shop.job('shop/cron-sums');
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
  const before = shop.job();
  await shop.succeed('deploy');
  expect(shop.job()).toEqual(before);
});

test.each([true, false])(
  'previousAssets: %s decides whether a release has the hashed files of the last',
  async (previousAssets) => {
    const shop = (await Shop.create({ previousAssets, entry: 'dist' }, VITE)).write({ 'dist/index.html': '' });
    for (const text of ['1', '2']) await shop.write({ 'dist/assets/a.js': text }).succeed('deploy');
    expect(JSON.stringify(shop.task().Artifacts).includes('local/previous')).toBe(previousAssets);
  },
);

test('after a failed rollout or step, the code that serves makes a release that ends the failure', async () => {
  const shop = await Shop.deployed({ release: 'migrate' });
  for (const failure of [{ rollout: 'failing' }, { batch: 'failed' }]) {
    expect((await shop.succeed('deploy -dry-run')).out).toContain('No changes');
    Object.assign(shop.node, failure);
    expect((await shop.write({ 'server.js': JSON.stringify(failure) }).run('deploy')).code).toBe(1);
    Object.assign(shop.node, { rollout: 'healthy', batch: 'complete' });
    expect(await shop.write({ 'server.js': '' }).succeed('deploy')).toMatchObject({
      out: expect.stringContaining('follows the failed'),
      changes: ['release shop'],
    });
  }
});
