import { describe, expect, test } from '@jest/globals';
import { ALL_PARTS, CRON, denied, refusal, replying, Shop, VALUES, VITE } from '../testing/shop.js';

const SECOND = 1e9;

test('an app without settings has the documented defaults', async () => {
  const shop = await Shop.deployed({ processes: { mail: 'node server.js' } });
  const Update = {
    MaxParallel: 1,
    AutoRevert: true,
    MinHealthyTime: 5 * SECOND,
    HealthyDeadline: 60 * SECOND,
    ProgressDeadline: 0,
  };
  const common = {
    Count: 1,
    RestartPolicy: { Attempts: 2, Interval: 60 * SECOND, Delay: SECOND },
    ReschedulePolicy: { Delay: 5 * SECOND, MaxDelay: 60 * SECOND },
  };
  expect(shop.job().TaskGroups).toMatchObject([
    {
      ...common,
      ShutdownDelay: 5 * SECOND,
      Update: { ...Update, Canary: 1, AutoPromote: true },
      Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
      Services: [
        { Name: 'shop', Provider: 'nomad', Checks: [{ Type: 'tcp', Interval: 2 * SECOND, Timeout: 2 * SECOND }] },
      ],
    },
    { ...common, Update: { ...Update, Canary: 0 }, Services: null },
  ]);
  expect(shop.task()).toMatchObject({
    KillSignal: 'SIGTERM',
    KillTimeout: 30 * SECOND,
    Config: { isolation: 'sandbox', heartbeat: '10s', module: 'local/app/server.js' },
    Resources: { CPU: 100, MemoryMB: 256 },
    Artifacts: [{}],
    Secrets: [{ Path: VALUES, Config: { error_on_missing_key: true } }],
    Env: { NODE_ENV: 'production', HOST: '0.0.0.0', PORT: '${NOMAD_PORT_http}', HOME: '${NOMAD_ALLOC_DIR}/data' },
  });
  expect(shop.job().Constraints?.map(({ RTarget }) => RTarget)).toEqual(['sandbox']);
});

test('flags at their limits last until others replace them, and so do scaled counts', async () => {
  const shop = (await Shop.create({ processes: { mail: 'node server.js' } })).write({ 'other.js': '' });
  await shop.succeed(
    'deploy -count=1 -cpu=1 -memory=64 -port=65535 -tag=a -check-path=/up -healthy-deadline=5001ms -heartbeat=1s -canary -isolation=process -run=function -entry=other.js',
  );
  await shop.succeed('app scale 0 mail=4');
  expect(await shop.succeed('deploy')).toMatchObject({
    changes: [],
    error: expect.stringContaining('keeps running without isolation'),
  });
  await shop.succeed('deploy -count=2 -port=0 -tag= -check-path= -isolation=sandbox -run= -entry=');
  expect(shop.group()).toMatchObject({
    Count: 2,
    Networks: [{ DynamicPorts: [{}] }],
    Services: [{ Tags: null, Checks: [{ Type: 'tcp' }] }],
  });
  expect(shop.task().Config).toEqual({
    isolation: 'sandbox',
    heartbeat: '1s',
    module: 'local/app/server.js',
    work_dir: '${NOMAD_TASK_DIR}/app',
  });
});

test('the canary follows the port, unless it was chosen', async () => {
  const shop = await Shop.create();
  for (const [flag, canaries] of [
    ['-port=80', 0],
    ['-port=0', 1],
    ['-canary=false', 0],
    ['', 0],
  ] as const) {
    const { error } = await shop.succeed(`deploy ${flag}`);
    expect([shop.group().Update?.Canary, error.includes('is down during each update')]).toEqual([
      canaries,
      canaries === 0,
    ]);
  }
});

test('a canary has no routes, and a removed domain leaves only the tags of the user', async () => {
  const shop = await Shop.deployed({ domain: 'shop.example.com', tags: ['a'] });
  expect(shop.group().Services?.[0]?.CanaryTags).toEqual(['canary']);
  await shop.configure({}).succeed('deploy');
  expect(shop.group().Services?.[0]?.Tags).toEqual(['a']);
});

test('the resources and the directory of a worker do not become those of the app', async () => {
  const shop = await Shop.create({
    ...CRON,
    web: false,
    processes: { mail: { run: 'cd sub && node a.js', count: 2, cpu: 9, memory: 999 } },
  });
  await shop.write({ 'sub/a.js': '' }).succeed('deploy -cpu=70 -memory=100');
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  expect(shop.group()).toMatchObject({ Count: 2, Tasks: [{ Resources: { CPU: 9, MemoryMB: 999 } }] });
  expect(shop.task('shop/cron-sums')).toMatchObject({
    Resources: { CPU: 70, MemoryMB: 164 },
    Config: { work_dir: '${NOMAD_TASK_DIR}/app' },
  });
});

test('a job that -force replaces passes on its values, but no settings', async () => {
  const shop = await Shop.deployed({ count: 3, isolation: 'process' });
  await shop.edit((job) => (job.Meta = null));
  await shop.configure({}).succeed('deploy -force');
  expect(shop.group()).toMatchObject({
    Count: 1,
    Tasks: [{ Config: { isolation: 'sandbox' }, Env: { HOST: '0.0.0.0' } }],
  });
  expect(await shop.values()).toEqual({ KEY: 'sesame' });
});

test('a release has the hashed files of the three before it', async () => {
  const shop = await Shop.create({}, VITE);
  const assets = (): readonly string[] =>
    (shop.task().Artifacts ?? [])
      .map(({ GetterSource }) => GetterSource)
      .filter((source) => source.includes('/assets'));
  const own: unknown[] = [];
  for (const text of 'abcde') {
    await shop.write({ 'dist/assets/a.js': text }).succeed('deploy');
    own.unshift(assets()[0]);
  }
  expect(assets()).toEqual(own.slice(0, 4));
  expect(shop.task().Env).toMatchObject({
    STEPPE_APP_ASSETS: 'dist/assets',
    NODE_OPTIONS: expect.stringContaining('/helper/'),
  });
  expect((await shop.succeed('deploy')).changes).toEqual([]);
});

test.each([
  ['-cpu=0', {}, '-cpu must'],
  ['-memory=63', {}, '-memory must'],
  ['-port=65536', {}, '-port must'],
  ['-port=-1', {}, '-port must'],
  ['-heartbeat=999ms', {}, '-heartbeat must'],
  ['-env-file=absent', {}, 'absent'],
  ['-isolation=process', { volumes: { a: '/a' } }, 'Volumes need the sandbox'],
  ['', { volumes: { 'a--b': '/a' } }, 'two hyphens'],
  ['', { volumes: { a: '/secrets' } }, 'belongs to the sandbox'],
  ['', { volumes: { a: '/etc/a' } }, 'belongs to the sandbox'],
  ['', { volumes: { a: '/a', b: '/a/b' } }, '"b" cannot be inside'],
  ['', { volumes: { a: 'server.js' } }, 'is a file'],
  ['', { volumes: { a: 'a/../../b' } }, 'steppe.volumes.a must'],
  ['', { ...CRON, web: false, domain: 'a.example.com' }, 'needs a web process'],
  ['', { domain: 'a.example.com`)' }, 'steppe.domain must'],
  ['', { processes: { a: { run: 'a', memory: 63 } } }, 'at least 64'],
  ['', { buildEnv: ['*_URL'] }, 'steppe.buildEnv.0 must'],
])('%j with %j is refused', async (flag, settings, text) => {
  expect(await (await Shop.create(settings)).run(`deploy ${flag}`)).toMatchObject(refusal(text));
});

describe('nodes', () => {
  test('only a development agent runs an app without a sandbox unasked', async () => {
    const shop = await Shop.create();
    await shop.node.register({ 'driver.node.isolation': 'process' }, '2001:db8::1');
    for (const self of [denied, replying({ config: { DevMode: false } })]) {
      shop.intercept['GET /v1/agent/self'] = self;
      expect(await shop.run('deploy')).toMatchObject(refusal('With -isolation=process'));
    }
    delete shop.intercept['GET /v1/agent/self'];
    expect(await shop.run('deploy -isolation=sandbox')).toMatchObject(refusal('No node has the sandbox'));
    expect((await shop.succeed('deploy')).error).toContain('this development agent has no sandbox');
    expect(shop.task()).toMatchObject({ Config: { isolation: 'process' }, Env: { HOST: '::' } });
  });

  test.each<[string, (shop: Shop) => Promise<unknown>]>([
    ['no node that is ready', ({ node }) => node.setStatus('down')],
    [
      'no node that is ready',
      ({ api, node: { id } }) => api.put('/v1/node/{id}/eligibility', { id }, { Eligibility: 'ineligible' }),
    ],
    ['No node allows the isolation', ({ node }) => node.register({ 'driver.node.isolation': 'sandbox' })],
  ])('an unfit node does not count (%#)', async (text, spoil) => {
    const shop = await Shop.create();
    await spoil(shop);
    expect(await shop.run('deploy -isolation=process')).toMatchObject(refusal(text));
  });
});

describe('the setting run', () => {
  const runs = (shop: Shop): readonly unknown[] =>
    shop
      .jobIds()
      .flatMap((id) => shop.job(id).TaskGroups ?? [])
      .map(({ Tasks }) => Tasks?.[0]?.Config?.['run']);

  test('all tasks of a new app are programs', async () => {
    expect(runs(await Shop.deployed(ALL_PARTS))).toEqual(['program', 'program', 'program', 'program']);
  });

  test.each([
    ['', {}, undefined],
    ['', { start: 'node server.js' }, 'program'],
    ['-entry=server.js', { start: 'node server.js' }, undefined],
    ['-run=', { start: 'node server.js' }, undefined],
  ])('a module with an export, %j and the scripts %j gets %s', async (flag, scripts, run) => {
    const shop = await Shop.create({}, { scripts });
    await shop.write({ 'server.js': 'module.exports = () => {};' }).succeed(`deploy ${flag}`);
    expect(runs(shop)).toEqual([run]);
  });

  test('a command for the shell is never a function', async () => {
    const shop = await Shop.create({ web: false, processes: { a: 'a | b', b: 'node server.js' } });
    await shop.succeed('deploy -run=function');
    await shop.succeed('deploy');
    expect(runs(shop)).toEqual(['program', 'function']);
  });
});
