import { describe, expect, test } from '@jest/globals';
import { routeTags } from '@steppe/apps/internal';
import { allocOf, EVAL_ID, evalOf } from '../testing/job-shapes.js';
import type { SeenRequest } from '../testing/scripted-agent.js';
import { ALL_PARTS, broken, CRON, denied, refusal, Shop } from '../testing/shop.js';

test('each part is ready before the next needs it, and a repetition changes nothing', async () => {
  const shop = await Shop.create({ ...ALL_PARTS, domain: 'shop.example.com' });
  const { changes, out, error, requests } = await shop.succeed('deploy -env-file=-', 'KEY=sesame');
  expect(changes).toEqual([
    'create steppe-shop--data',
    ...['web/app', 'mail/app', 'release', 'cron-sums'].map((path) => `write nomad/jobs/shop/${path}`),
    'register shop/release',
    'register shop',
    'register shop/cron-sums',
  ]);
  const first = requests.findIndex(({ method, path }) => method === 'PUT' && path === '/v1/jobs');
  for (const { GetterSource } of shop.task('shop/release').Artifacts ?? [])
    expect(requests.slice(0, first).map(({ path }) => path)).toContain(
      `/v1/upload/${GetterSource.split(/::|\//)[1]}/renew`,
    );
  expect(out).toContain(
    'Version 0 is deployed. shop is running at:\n  https://shop.example.com\n  http://192.0.2.7:8080\n',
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
  shop.script['GET /v1/job/shop'] = denied;
  expect(await shop.run('deploy -output')).toMatchObject(refusal('Permission denied'));
});

test.each([
  ['failed', 'version 1 failed. The job was reverted to version 0.\nshop is running at'],
  ['cancelled', 'version 1 was cancelled'],
  ['paused', 'version 1 is still paused'],
])('a rollout that is %s is a failure, and the cron tasks keep their release', async (status, text) => {
  const shop = await Shop.deployed(CRON);
  shop.region.rollout = status;
  expect(await shop.write({ 'server.js': '// 2' }).run('deploy')).toMatchObject(refusal(text, ['register shop']));
});

test('a failed rollout names the domains that still serve', async () => {
  const shop = await Shop.deployed({ domain: 'old.example.com' });
  shop.region.rollout = 'failed';
  const { error } = await shop.configure({ domain: 'new.example.com' }).run('deploy');
  expect(error).toContain('running at:\n  https://old.example.com\n  http://');
});

test('a deployment with a domain ends only after the instance that it replaces', async () => {
  const shop = await Shop.deployed({ domain: 'shop.example.com' });
  let ClientStatus = 'running';
  shop.script['GET /v1/job/shop/allocations'] = ({ query }: SeenRequest) => {
    if (Number(query['index']) > 0) ClientStatus = 'complete';
    const old = allocOf({ TaskGroup: 'web', DesiredStatus: 'stop', ClientStatus });
    return {
      body: [allocOf({ ID: 'shop.web' }), old],
      headers: { 'X-Nomad-Index': `${Number(query['index'] ?? 0) + 1}` },
    };
  };
  await shop.succeed('deploy -cpu=7');
  expect(ClientStatus).toBe('complete');
});

test('a first rollout that fails schedules no cron task', async () => {
  const shop = await Shop.create(CRON);
  shop.region.rollout = 'failed';
  expect(await shop.run('deploy')).toMatchObject(refusal('failed, and was not reverted', ['register shop']));
});

test('a revert that has not succeeded is named, and the cron tasks follow it', async () => {
  const shop = await Shop.deployed(CRON);
  shop.region.rollout = 'failed';
  shop.region.jobs.delete('shop/cron-sums');
  shop.before(`GET /v1/evaluation/${EVAL_ID}`, () =>
    Object.assign(shop.region.deployments.at(-1) ?? {}, { Status: 'paused' }),
  );
  expect(await shop.run('deploy -cpu=7')).toMatchObject(
    refusal('The revert to version 0 has the status "paused"', ['register shop', 'register shop/cron-sums']),
  );
});

test('success needs a healthy instance, unless the app is scaled to 0', async () => {
  const shop = await Shop.deployed();
  shop.script['GET /v1/service/shop'] = [{ AllocID: 'replaced', Address: '192.0.2.7', Port: 1 }];
  expect(await shop.run('deploy')).toMatchObject(refusal('shop has no healthy instance'));
  shop.group().Count = 0;
  expect((await shop.succeed('deploy')).out).toContain('is scaled to 0');
});

test.each([
  ['cannot be placed', { 'PUT /v1/job/shop/plan': { FailedTGAllocs: { web: {} } } }],
  [
    '-canary=false',
    {
      'PUT /v1/job/shop/plan': {
        FailedTGAllocs: { web: {} },
        Annotations: { DesiredTGUpdates: { web: { Canary: 1 } } },
      },
    },
  ],
  ['Error planning the job "shop/cron-sums"', { 'PUT /v1/job/shop/cron-sums/plan': denied }],
  ['broken', { 'GET /v1/nodes': broken }],
])('no pre-deploy step runs after "%s"', async (text, script) => {
  const shop = await Shop.create({ ...CRON, release: 'migrate' });
  Object.assign(shop.script, script);
  expect(await shop.run('deploy')).toMatchObject(refusal(text));
});

test('nothing is registered after a failed upload, or over a deployment that came between', async () => {
  const shop = await Shop.deployed();
  shop.before('PUT /v1/job/shop/plan', () => shop.region.store(shop.region.job()));
  expect(await shop.run('deploy -cpu=7')).toMatchObject(refusal('has changed since this command started'));
  shop.script[`PUT ${shop.agent.requests.find(({ path }) => path.endsWith('/renew'))?.path}`] = denied;
  expect(await shop.run('deploy -cpu=7')).toMatchObject(refusal('Error uploading'));
});

test.each([
  ['default', 'blog', refusal('belongs to the app "blog"')],
  ['team', 'shop', refusal('in the namespace "team"')],
  ['default', 'shop', { code: 0 }],
])('a domain that %s/%s has is free only for that app', async (namespace, name, result) => {
  const shop = await Shop.create({ domain: ['a.example.com', 'b.example.com'] });
  const Tags = routeTags({ namespace, name, domains: ['b.example.com'] });
  shop.script['GET /v1/services'] = [{ Namespace: namespace, Services: [{ ServiceName: name, Tags }] }];
  expect(await shop.run('deploy')).toMatchObject(result);
});

test('a file replaces all values, an empty one removes them, and lost ones stop a deployment', async () => {
  const shop = await Shop.deployed();
  const { error } = await shop.write({ '.env': 'B=1' }).succeed('deploy -env-file=-', 'A=localhost\nPORT=1');
  expect(error).toMatch(/PORT is ignored[^]*localhost in A[^]*will not have B of .env[^]*loses KEY,/);
  expect(shop.values()).toEqual({ A: 'localhost' });
  shop.region.variables.clear();
  expect(await shop.run('deploy')).toMatchObject(refusal('has lost the stored A'));
  expect((await shop.succeed('deploy -env-file=-')).changes).toEqual(['register shop']);
  expect(shop.values()).toEqual({});
});

describe('cron tasks', () => {
  test('a removed one is stopped once, without its launches or any other job', async () => {
    const shop = await Shop.deployed({ release: 'migrate', cron: { ...CRON.cron, old: CRON.cron.sums } });
    const old = shop.region.job('shop/cron-old');
    expect(shop.group(old.ID).Disconnect).toBeNull();
    shop.region.store({ ...old, ID: `${old.ID}/periodic-1`, ParentID: old.ID });
    shop.region.store({ ...old, ID: 'shop/cron-own', Meta: null });
    expect((await shop.configure(CRON).succeed('deploy')).changes).toEqual([
      'register shop',
      'register shop/cron-sums',
      'stop shop/cron-old',
    ]);
    expect((await shop.configure({}).succeed('deploy')).changes).toEqual(['register shop', 'stop shop/cron-sums']);
  });

  test('with -detach, they get the release at once', async () => {
    const shop = await Shop.create(CRON);
    shop.region.rollout = 'running';
    expect(await shop.succeed('deploy -detach')).toMatchObject({
      changes: ['register shop', 'register shop/cron-sums'],
      error: expect.stringContaining('have the new release already'),
    });
  });

  test('they follow a service that changes meanwhile, also after a conflict', async () => {
    const shop = await Shop.deployed(CRON);
    const [service, cron] = [shop.region.job(), shop.region.job('shop/cron-sums')];
    shop.before(`GET /v1/job/${cron.ID}`, () =>
      shop.before('PUT /v1/jobs', () => [service, cron].map((job) => shop.region.store(job))),
    );
    await shop.succeed('app env set KEY=new');
    expect(shop.values(cron.ID)).toEqual({ KEY: 'sesame' });
  });

  test('they do not replace a job of the user', async () => {
    const shop = await Shop.deployed(CRON);
    shop.region.job('shop/cron-sums').Meta = null;
    expect(await shop.run('deploy')).toMatchObject(refusal('"shop/cron-sums" exists'));
  });
});

describe('volumes', () => {
  test('a new one is private and joins the others, and a removed one keeps its data', async () => {
    const shop = await Shop.create({ volumes: { data: '/data', home: '~', files: './files/' } });
    shop.region.addVolume('steppe-shop--unused', { NodeID: 'elm' });
    shop.region.addVolume('steppe-shop--data', { NodeID: 'oak' });
    expect((await shop.succeed('deploy')).changes).toEqual([
      'create steppe-shop--home',
      'create steppe-shop--files',
      'register shop',
    ]);
    expect(shop.region.volumes.get('steppe-shop--files')).toMatchObject({
      NodeID: 'oak',
      Parameters: { mode: '0700', uid: '65534', gid: '65534' },
      Constraints: [{ RTarget: 'sandbox' }],
    });
    expect(shop.task().Env).toMatchObject({
      HOME: '/volumes/home',
      STEPPE_APP_LINKS: '{"app/files":"/volumes/files"}',
      NODE_OPTIONS: expect.stringContaining('/helper/'),
    });
    expect(shop.task().Artifacts?.at(-1)?.RelativeDest).toContain('local/helper');
    expect((await shop.write({ 'files/mine': '' }).succeed('deploy')).changes).toEqual([]);
    const { changes, error } = await shop
      .configure({ volumes: { data: '/data', home: '/database' } })
      .succeed('deploy');
    expect([changes, error.match(/no longer mounts the volume [\w-]+/g)]).toEqual([
      ['register shop'],
      ['no longer mounts the volume steppe-shop--files'],
    ]);
  });

  test('new ones share a node, and one that exists twice stops the deployment', async () => {
    const shop = await Shop.deployed({ volumes: { a: '/a', b: '/b' } });
    expect(shop.agent.requests.findLast(({ path }) => path.endsWith('/create'))?.body).toMatchObject({
      Volume: { NodeID: expect.stringMatching(/./) },
    });
    shop.region.addVolume('second', { Name: 'steppe-shop--a' });
    expect(await shop.run('deploy -cpu=7')).toMatchObject(refusal('Several nodes have a volume steppe-shop--a'));
    shop.script['GET /v1/volumes'] = denied;
    expect(await shop.run('deploy')).toMatchObject(refusal('Error listing the volumes'));
    await shop.configure({}).succeed('deploy');
  });
});

test.each([
  ['Cannot find module "a"', 'only production dependencies'],
  ['JavaScript heap out of memory', '-memory raises'],
  ['blocked for longer than config.heartbeat', '-heartbeat lets'],
  ['connection refused', 'must listen on process.env.PORT'],
])('a failure with %j gets its remedy', async (Message, remedy) => {
  const shop = await Shop.create({ namespace: 'team' });
  const Events = [
    {
      Type: 'Terminated',
      Time: 1e18,
      ExitCode: 1,
      Message,
      DisplayMessage: Message,
      Details: { exit_code: '1', exit_message: Message },
    },
  ];
  const allocs = [
    allocOf({ JobVersion: 0, ClientStatus: 'failed', TaskStates: { app: { State: 'dead', Failed: true, Events } } }),
  ];
  shop.region.rollout = 'failed';
  shop.script['GET /v1/job/shop/allocations'] = allocs;
  const { error } = await shop.run('deploy');
  expect(error).toContain(remedy);
  expect(error).toContain('`steppe job logs -all -namespace=team shop`');
});

test('healthy instances do not hide a failed evaluation, or the warnings of the servers', async () => {
  const shop = await Shop.deployed();
  shop.script[`GET /v1/evaluation/${EVAL_ID}`] = evalOf({ Status: 'failed' });
  shop.script['PUT /v1/jobs'] = { EvalID: EVAL_ID, JobModifyIndex: 99, Warnings: 'take care' };
  for (const line of ['deploy', 'app env set A=1'])
    expect(await shop.run(line)).toMatchObject({ code: 2, out: expect.stringContaining('take care') });
});

test('a command reports its own version, although a later one has succeeded', async () => {
  const shop = await Shop.deployed();
  shop.region.rollout = 'cancelled';
  shop.before('PUT /v1/jobs', () =>
    shop.before('GET /v1/job/shop/versions', () => shop.region.store(shop.region.job(), 'successful')),
  );
  expect(await shop.run('deploy -cpu=7')).toMatchObject(refusal('version 1 was cancelled', ['register shop']));
});
