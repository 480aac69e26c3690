import { beforeAll, expect, test } from '@jest/globals';
import { denied, refusal, replying, Shop, skipPauses } from '../testing/shop.js';

const STEP = { release: 'migrate $URL' };
const STARTED = 'register shop/release';
const BOTH = [STARTED, 'release shop'];
beforeAll(skipPauses);

test('the step runs once for the same code and values, and the servers never repeat it', async () => {
  const shop = await Shop.deployed(STEP);
  expect(shop.job('shop/release').Type).toBe('batch');
  expect(shop.group('shop/release')).toMatchObject({
    RestartPolicy: { Attempts: 0, Mode: 'fail' },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
    Disconnect: { Replace: false },
    Tasks: [{ Config: { args: ['shell', 'migrate %24URL'] } }],
  });
  expect(await shop.succeed('deploy')).toMatchObject({
    out: expect.stringContaining('already succeeded'),
    changes: [],
  });
  // The record remembers that after the job has been collected.
  await shop.purge('shop/release');
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  expect((await shop.write({ 'server.js': '// 2' }).succeed('deploy -detach')).changes).toEqual(BOTH);
  expect((await shop.succeed('deploy -env-file=-', 'KEY=new')).changes.slice(-2)).toEqual(BOTH);
  expect(await shop.values('shop/release')).toEqual({ KEY: 'new' });
});

test('a step that has not succeeded is repeated, although an earlier one has', async () => {
  const shop = (await Shop.deployed(STEP)).write({ 'server.js': '// 2' });
  for (const [fate, text, flag] of [
    ['failed', 'failed (Terminated here).', ''],
    ['killed', 'was stopped.', '-detach'],
    ['skipped', 'could not start.', ''],
    ['failed', 'failed (Terminated here).', '-detach'],
  ] as const) {
    shop.node.batch = fate;
    expect(await shop.run(`deploy ${flag}`)).toMatchObject(refusal(`${text} Nothing was rolled out`, [STARTED]));
  }
});

test('a step on a silent node is neither a success nor started again', async () => {
  const shop = await Shop.create(STEP);
  shop.node.batch = 'running';
  shop.intercept['*'] = async ({ path, query }) => {
    if (path.includes('/fs/logs/') && query['type'] === 'stdout') await shop.node.setStatus('disconnected');
    return undefined;
  };
  expect(await shop.run('deploy')).toMatchObject(refusal('may still run', [STARTED]));
  delete shop.intercept['*'];
  await shop.server.addNode();
  expect(await shop.run('deploy')).toMatchObject(refusal('may still run'));
});

test.each([false, true])(
  'the step of another release is awaited until it has ended (stopped: %s)',
  async (isStopped) => {
    const shop = await Shop.deployed(STEP);
    Object.assign(shop.node, { batch: 'running', lingers: true });
    await shop.touch('shop/release');
    if (isStopped) await shop.api.delete('/v1/job/{id}', { id: 'shop/release' });
    const changesWhileActive: number[] = [];
    shop.intercept['GET /v1/job/shop/release'] = async () => {
      if (changesWhileActive.push(shop.changes.length) < 4) return undefined;
      Object.assign(shop.node, { batch: 'complete', lingers: false });
      await shop.server.settle();
      delete shop.intercept['GET /v1/job/shop/release'];
      return undefined;
    };
    const { changes, error } = await shop.write({ 'server.js': '// 2' }).succeed('deploy');
    expect([changesWhileActive, changes, error.match(/Waiting for the pre-deploy step/g)?.length]).toEqual([
      [0, 0, 0, 0],
      BOTH,
      1,
    ]);
  },
);

test('of two commands with one release, only the first starts the step', async () => {
  const shop = await Shop.deployed(STEP);
  shop.write({ 'server.js': '// 2' }).node.batch = 'failed';
  await shop.run('deploy');
  shop.node.batch = 'complete';
  shop.before('PUT /v1/jobs', () => shop.touch('shop/release'));
  expect((await shop.succeed('deploy')).changes).toEqual(['release shop']);
});

test('no step runs for an app that has changed meanwhile, without room, or over a job of the user', async () => {
  const shop = (await Shop.deployed(STEP)).write({ 'server.js': '// 2' });
  shop.before('PUT /v1/job/shop/plan', () => shop.touch());
  expect(await shop.run('deploy')).toMatchObject(refusal('The app has changed'));
  shop.intercept['PUT /v1/jobs'] = denied;
  expect(await shop.run('deploy')).toMatchObject(refusal('Permission denied'));
  shop.intercept['PUT /v1/job/shop/release/plan'] = replying({ FailedTGAllocs: { command: {} } });
  expect(await shop.run('deploy')).toMatchObject(refusal('cannot be placed'));
  await shop.edit((job) => (job.Meta = { steppe_deploy_app: 'blog' }), 'shop/release');
  expect(await shop.run('deploy -force')).toMatchObject(refusal('"shop/release" exists'));
});

test('its output is printed once, and is not needed for its success', async () => {
  const shop = await Shop.create(STEP);
  shop.node.logs = { stdout: '<stdout>', stderr: '<stderr>' };
  const { out, error } = await shop.succeed('deploy');
  expect([out, error].map((text) => text.match(/<\w+>/g))).toEqual([['<stdout>'], ['<stderr>']]);
  shop.intercept['*'] = ({ path }) => (path.includes('/fs/logs/') ? denied() : undefined);
  shop.write({ 'server.js': '// 2' });
  expect((await shop.succeed('deploy')).error).toContain('cannot read the output');
});

test('a step that is being stopped is awaited, and then repeated', async () => {
  const shop = await Shop.deployed(STEP);
  shop.write({ 'server.js': '// 2' }).node.batch = 'failed';
  await shop.run('deploy');
  Object.assign(shop.node, { batch: 'running', lingers: true });
  await shop.touch('shop/release');
  await shop.api.delete('/v1/job/{id}', { id: 'shop/release' });
  shop.before('GET /v1/job/shop/release/allocations', () =>
    shop.before('GET /v1/job/shop/release', () => {
      Object.assign(shop.node, { batch: 'complete', lingers: false });
      return shop.server.settle();
    }),
  );
  expect((await shop.succeed('deploy')).changes).toEqual(BOTH);
});

test.each([false, true])(
  'the wait for room is reported once, and ends when the step is stopped (purged: %s)',
  async (purge) => {
    const shop = await Shop.create(STEP);
    shop.before('PUT /v1/jobs', () => shop.node.setStatus('down'));
    shop.before('GET /v1/job/shop/release/versions', () => shop.server.settle());
    shop.intercept['GET /v1/job/shop/release/evaluations'] = async ({ query }) => {
      if (Number(query['index']) > 0) await shop.api.delete('/v1/job/{id}', { id: 'shop/release', purge });
      return undefined;
    };
    const result = await shop.run('deploy');
    expect(result).toMatchObject(refusal('"shop/release" was stopped before it had run', [STARTED]));
    expect(result.error.match(/Waiting for room/g)).toHaveLength(1);
  },
);

test('a step that is stopped while it runs is followed to its end', async () => {
  const shop = await Shop.create(STEP);
  Object.assign(shop.node, { batch: 'running', lingers: true });
  shop.before('GET /v1/job/shop/release/versions', async () => {
    await shop.server.settle();
    await shop.api.delete('/v1/job/{id}', { id: 'shop/release' });
  });
  let isFollowed = false;
  shop.intercept['*'] = async ({ path, query }) => {
    isFollowed ||= path.includes('/fs/logs/');
    if (isFollowed && path.endsWith('/evaluations') && Number(query['index']) > 0) shop.node.lingers = false;
    await shop.server.settle();
    return undefined;
  };
  expect(await shop.run('deploy')).toMatchObject(refusal('The pre-deploy step was stopped.', [STARTED]));
});
