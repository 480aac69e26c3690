import { describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, writeFiles } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { ALL_PARTS, broken, CRON, denied, refusal, replying, Shop, VALUES } from '../testing/shop.js';

test('each part is ready before the next needs it, and a repetition changes nothing', async () => {
  const shop = await Shop.create({ ...ALL_PARTS, domain: 'shop.example.com' });
  const { changes, out, error, requests } = await shop.succeed('deploy -env-file=-', 'KEY=sesame');
  expect(changes).toEqual([
    'create steppe-shop--data',
    ...['web/app', 'mail/app', 'release', 'cron-sums'].map((path) => `write nomad/jobs/shop/${path}`),
    'register shop/release',
    'release shop',
  ]);
  expect((await shop.record()).CronTasks).toMatchObject([{ Name: 'sums', Release: 0 }]);
  const first = requests.findIndex(({ method, path }) => method === 'PUT' && path === '/v1/jobs');
  for (const { GetterSource } of shop.task('shop/release').Artifacts ?? [])
    expect(requests.slice(0, first).map(({ path }) => path)).toContain(
      `/v1/upload/${GetterSource.split(/::|\//)[1]}/renew`,
    );
  expect(out).toContain(
    "Version 0 is deployed. shop is running at:\n  https://shop.example.com\n  http://192.0.2.7:8080 (only from the region's machines)\n",
  );
  expect(requests.find(({ path }) => path === '/v1/service/shop')?.query).toEqual({ healthy: 'true' });
  expect(out + error + JSON.stringify(requests.filter(({ path }) => !path.startsWith('/v1/var/')))).not.toContain(
    'sesame',
  );
  expect((await shop.succeed('deploy')).changes).toEqual([]);
});

test('-output stores the values for every job, and registers nothing', async () => {
  const shop = await Shop.create(ALL_PARTS);
  const { changes, out } = await shop.succeed('deploy -output -env-file=-', 'KEY=sesame');
  expect(changes).toEqual(
    ['web/app', 'mail/app', 'release', 'cron-sums'].map((path) => `write nomad/jobs/shop/${path}`),
  );
  expect(out).not.toMatch(/sesame|steppe_deploy /);
  for (const flag of ['-force', '-verbose'])
    expect(await shop.run(`deploy -output ${flag}`)).toMatchObject(refusal(`${flag} cannot`));
  shop.intercept['GET /v1/job/shop'] = denied;
  expect(await shop.run('deploy -output')).toMatchObject(refusal('Permission denied'));
});

const pause = ({ api }: Shop, id: string): Promise<unknown> =>
  api.put('/v1/deployment/pause/{id}', { id }, { DeploymentID: id, Pause: true });

test.each<[string, (shop: Shop) => unknown]>([
  [
    'version 1 failed. The job was reverted to version 0.\nshop is running at',
    ({ node }) => (node.rollout = 'failing'),
  ],
  [
    'The revert to version 0 has the status "failed"',
    ({ node }) => Object.assign(node, { rollout: 'failing', revert: 'failing' }),
  ],
  [
    'version 1 was cancelled',
    (shop) =>
      shop.duringRollout(() => shop.api.put('/v1/job/{id}/revert', { id: 'shop' }, { JobID: 'shop', JobVersion: 0 })),
  ],
  ['version 1 is still paused', (shop) => shop.duringRollout((id) => pause(shop, id))],
])('"%s" is a failure, and the cron tasks keep their release', async (text, prepare) => {
  const shop = await Shop.deployed(CRON);
  const { Artifacts } = shop.task('shop/cron-sums');
  prepare(shop);
  expect(await shop.write({ 'server.js': '// 2' }).run('deploy')).toMatchObject(refusal(text, ['release shop']));
  expect(shop.task('shop/cron-sums').Artifacts).toEqual(Artifacts);
});

test.each(['app restart', 'app scale 2'])('a failure of `%s` is reverted to the last stable version', async (line) => {
  const shop = await Shop.deployed();
  shop.node.rollout = 'starting';
  await shop.succeed('app env set -detach A=1');
  shop.node.rollout = 'failing';
  // Admission rules can change the job of a revert.
  shop.intercept['GET /v1/job/shop/versions'] = async () => {
    const { Versions } = await shop.api.get('/v1/job/{id}/versions', { id: 'shop' });
    const changed = Versions?.map((job) => (job.Version === 3 ? { ...job, Meta: { ...job.Meta, a: 'b' } } : job));
    return { body: { Versions: changed } };
  };
  expect((await shop.run(line)).error).toContain('version 2 failed. The job was reverted to version 0.');
});

test('a change that follows a failure is not taken for its revert', async () => {
  const shop = await Shop.deployed();
  await shop.edit((_, { Update }) => Object.assign(Update ?? {}, { AutoRevert: false }));
  shop.node.rollout = 'failing';
  shop.before('GET /v1/job/shop/deployments', () => shop.before('GET /v1/job/shop/versions', () => shop.touch()));
  expect((await shop.run('app restart')).error).toContain('version 2 failed, and was not reverted');
});

test('a failed rollout names the domains that still serve', async () => {
  const shop = await Shop.deployed({ domain: 'old.example.com' });
  shop.node.rollout = 'failing';
  const { error } = await shop.configure({ domain: 'new.example.com' }).run('deploy');
  expect(error).toContain('running at:\n  https://old.example.com\n  http://');
});

test('a deployment with a domain ends only after the instance that it replaces', async () => {
  const shop = await Shop.deployed({ domain: 'shop.example.com' });
  shop.node.lingers = true;
  shop.intercept['GET /v1/job/shop/allocations'] = ({ query }) => {
    if (Number(query['index']) > 0) shop.node.lingers = false;
    void shop.server.settle();
    return undefined;
  };
  await shop.succeed('deploy -cpu=7');
  expect(shop.node.lingers).toBe(false);
});

test('a first rollout that fails schedules no cron task', async () => {
  const shop = await Shop.create(CRON);
  shop.node.rollout = 'failing';
  expect(await shop.run('deploy')).toMatchObject(refusal('failed, and was not reverted', ['release shop']));
  expect(shop.jobIds()).toEqual(['shop']);
});

test('success needs a healthy instance, unless the app is scaled to 0', async () => {
  const shop = await Shop.deployed();
  shop.intercept['GET /v1/service/shop'] = replying([{ AllocID: 'replaced', Address: '192.0.2.7', Port: 1 }]);
  expect(await shop.run('deploy')).toMatchObject(refusal('shop has no healthy instance'));
  await shop.succeed('app scale 0');
  expect((await shop.succeed('deploy')).out).toContain('is scaled to 0');
});

test('no pre-deploy step runs unless the rest can follow', async () => {
  const shop = await Shop.deployed({ ...CRON, release: 'migrate', memory: 3_000, count: 2 });
  shop.write({ 'server.js': '// 2' });
  expect(await shop.run('deploy')).toMatchObject(refusal('-canary=false'));
  expect(await shop.run('deploy -name=blog')).toMatchObject(refusal('cannot be placed'));
  shop.intercept['PUT /v1/job/shop/cron-sums/plan'] = denied;
  expect(await shop.run('deploy -memory=64')).toMatchObject(refusal('Error planning the job "shop/cron-sums"'));
  shop.intercept['GET /v1/nodes'] = broken;
  expect(await shop.run('deploy -memory=64')).toMatchObject(refusal('broken'));
});

test('nothing is registered after a failed upload, or over a deployment that came between', async () => {
  const shop = await Shop.deployed();
  shop.before('PUT /v1/job/shop/plan', () => shop.touch());
  expect(await shop.run('deploy -cpu=7')).toMatchObject(refusal('has changed since this command started'));
  shop.intercept['*'] = ({ path }) => (path.endsWith('/renew') ? denied() : undefined);
  // A wrong digest in this cache would make every later upload fail too.
  const cache = writeFiles(createTempDirectory(), { 'steppe/digests.json': '[]' });
  shop.environment['XDG_CACHE_HOME'] = cache;
  expect(await shop.run('deploy -cpu=7')).toMatchObject(refusal('Error uploading'));
  expect(readdirSync(`${cache}/steppe`)).toEqual([]);
});

test('the domain of another app is refused before anything is written, until that app gives it up', async () => {
  const shop = await Shop.create({ domain: 'b.example.com' });
  await shop.succeed('deploy -name=blog');
  shop.configure({ ...ALL_PARTS, domain: ['a.example.com', 'b.example.com'] });
  for (const line of ['deploy -dry-run', 'deploy -force -env-file=-'])
    expect(await shop.run(line, 'A=1')).toMatchObject(refusal('b.example.com belongs to the app "blog"'));
  // A namespace that no ingress serves blocks nothing.
  await shop.configure({ domain: 'b.example.com' }).succeed('deploy -namespace=team');
  await shop.succeed('app stop -name=blog');
  expect(await shop.run('deploy')).toMatchObject(refusal('belongs to the app "blog"'));
  await shop.succeed('app start -name=blog');
  await shop.configure({}).succeed('deploy -name=blog');
  await shop.configure({ domain: 'b.example.com' }).succeed('deploy');
  expect(await shop.run('app revert -name=blog')).toMatchObject(refusal('belongs to the app "shop"'));
});

test('with -replace-values, a file replaces all values, an empty one removes them, and lost ones stop a deployment', async () => {
  const shop = await Shop.deployed();
  const { error } = await shop
    .write({ '.env': 'B=1' })
    .succeed('deploy -replace-values -env-file=-', 'A=localhost\nPORT=1');
  expect(error).toMatch(/PORT is ignored[^]*localhost in A[^]*will not have B of .env[^]*loses KEY,/);
  expect(await shop.values()).toEqual({ A: 'localhost' });
  await shop.api.delete('/v1/var/{path}', { path: VALUES });
  for (const line of ['deploy', 'deploy -env-file=-'])
    expect(await shop.run(line)).toMatchObject(refusal('has lost the stored A'));
  expect((await shop.succeed('deploy -replace-values -env-file=-')).changes).toEqual(['release shop']);
  expect(await shop.values()).toEqual({});
});

describe('cron tasks', () => {
  test('a removed one is stopped, without its launches or any other job', async () => {
    const shop = await Shop.deployed({ cron: { ...CRON.cron, old: CRON.cron.sums } });
    expect(shop.group('shop/cron-old').Disconnect).toBeNull();
    shop.node.batch = 'running';
    await shop.launch('shop/cron-old');
    await shop.edit((job) => Object.assign(job, { ID: 'shop/cron-own', Meta: null }), 'shop/cron-old');
    await shop.configure(CRON).succeed('deploy');
    await eventually(() => expect(shop.jobIds().filter((id) => shop.job(id).Stop)).toEqual(['shop/cron-old']));
  });

  test('with -detach, they get the release when its rollout has succeeded', async () => {
    const shop = await Shop.deployed(CRON);
    shop.node.rollout = 'starting';
    expect((await shop.succeed('app env set -detach KEY=new')).out).toMatch(/^Evaluation ID/m);
    expect(await shop.values('shop/cron-sums')).toEqual({ KEY: 'sesame' });
    shop.node.rollout = 'healthy';
    shop.node.courses.clear();
    await shop.server.settle();
    await eventually(async () => expect(await shop.values('shop/cron-sums')).toEqual({ KEY: 'new' }));
  });

  test('they do not replace a job of the user', async () => {
    const shop = await Shop.deployed(CRON);
    await shop.edit((job) => (job.Meta = null), 'shop/cron-sums');
    expect(await shop.run('deploy')).toMatchObject(refusal('"shop/cron-sums" exists'));
  });
});

test.each([
  ['Cannot find module "a"', 'only production dependencies'],
  ['JavaScript heap out of memory', '-memory raises'],
  ['blocked for longer than config.heartbeat', '-heartbeat lets'],
  ['connection refused', 'must listen on process.env.PORT'],
  ['cannot tell whether to call the default function', '-run=function has'],
])('a failure with %j gets its remedy', async (exitMessage, remedy) => {
  const shop = await Shop.create({ namespace: 'team' });
  Object.assign(shop.node, { rollout: 'failing', exitMessage });
  const { error } = await shop.run('deploy');
  expect(error).toContain(remedy);
  expect(error).toContain('`steppe job logs -all -namespace=team shop`');
});

test('healthy instances do not hide a failed evaluation, or the warnings of the servers', async () => {
  const shop = await Shop.deployed();
  shop.intercept['GET /v1/evaluation/failed'] = replying({ Status: 'failed' });
  shop.intercept['PUT /v1/steppe/app/shop/releases'] = replying({
    EvalID: 'failed',
    JobModifyIndex: 1e9,
    Warnings: 'take care',
  });
  for (const line of ['deploy', 'app env set A=1'])
    expect(await shop.run(line)).toMatchObject({ code: 2, out: expect.stringContaining('take care') });
});

test('a command reports its own version, although a later one has succeeded', async () => {
  const shop = await Shop.deployed();
  shop.node.rollout = 'starting';
  shop.before('PUT /v1/steppe/app/shop/releases', () =>
    shop.before('GET /v1/job/shop/versions', async () => {
      await shop.server.settle();
      shop.node.rollout = 'healthy';
      await shop.touch();
    }),
  );
  expect(await shop.run('deploy -cpu=7')).toMatchObject(refusal('version 1 was cancelled', ['release shop']));
});
