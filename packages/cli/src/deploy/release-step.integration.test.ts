import { beforeAll, expect, test } from '@jest/globals';
import { taskState } from '../testing/app-region.js';
import { allocOf } from '../testing/job-shapes.js';
import type { SeenRequest } from '../testing/scripted-agent.js';
import { denied, refusal, Shop, skipPauses } from '../testing/shop.js';

const STEP = { release: 'migrate $URL' };
const BOTH = ['register shop/release', 'register shop'];
const LOGS = 'GET /v1/client/fs/logs/shop/release.command';
beforeAll(skipPauses);

test('the step runs once for the same code and values, and the servers never repeat it', async () => {
  const shop = await Shop.deployed(STEP);
  expect(shop.region.job('shop/release').Type).toBe('batch');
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
  expect((await shop.write({ 'server.js': '// 2' }).succeed('deploy -detach')).changes).toEqual(BOTH);
  expect((await shop.succeed('deploy -env-file=-', 'KEY=new')).changes.slice(-2)).toEqual(BOTH);
  expect(shop.values('shop/release')).toEqual({ KEY: 'new' });
});

test.each([
  ['failed (Terminated here).', taskState('failed', 'Started', 'Terminated')],
  ['was stopped.', taskState('complete', 'Started', 'Killing', 'Terminated')],
  ['was stopped.', taskState('lost', 'Started')],
  ['could not start.', taskState('complete')],
])('a step that %s is repeated, although an earlier one has succeeded', async (text, state) => {
  const shop = await Shop.deployed(STEP);
  shop.write({ 'server.js': '// 2' }).region.batch = state;
  for (const line of ['deploy', 'deploy -detach'])
    expect(await shop.run(line)).toMatchObject(refusal(`${text} Nothing was rolled out`, ['register shop/release']));
});

test('a step on a silent node is neither a success nor started again', async () => {
  const shop = await Shop.create(STEP);
  shop.region.batch = taskState('unknown', 'Started');
  expect(await shop.run('deploy')).toMatchObject(refusal('may still run', ['register shop/release']));
  expect(await shop.run('deploy')).toMatchObject(refusal('may still run'));
});

test.each(['job', 'allocation'])('the step of another release is awaited while its %s is active', async (kind) => {
  const shop = await Shop.deployed(STEP);
  const route = `GET /v1/job/shop/release${kind === 'job' ? '' : '/allocations'}`;
  const body =
    kind === 'job' ? { ...shop.region.job('shop/release'), Status: 'pending' } : [allocOf({ JobVersion: 0 })];
  const changesWhileActive: number[] = [];
  shop.script[route] = () => {
    if (changesWhileActive.push(shop.region.changes.length) === 3) Reflect.deleteProperty(shop.script, route);
    return { body };
  };
  const { changes, error } = await shop.write({ 'server.js': '// 2' }).succeed('deploy');
  expect([changesWhileActive, changes, error.match(/Waiting for the pre-deploy step/g)?.length]).toEqual([
    [0, 0, 0],
    BOTH,
    1,
  ]);
});

test('of two commands with one release, only the first starts the step', async () => {
  const shop = await Shop.deployed(STEP);
  const step = shop.region.job('shop/release');
  shop.region.jobs.clear();
  shop.before('PUT /v1/jobs', () => shop.region.store(step));
  expect((await shop.succeed('deploy -env-file=-', 'KEY=sesame')).changes).toEqual(['register shop']);
});

test('no step runs for an app that has changed meanwhile, without room, or over a job of the user', async () => {
  const shop = (await Shop.deployed(STEP)).write({ 'server.js': '// 2' });
  shop.before('GET /v1/job/shop/release', () => shop.region.store(shop.region.job()));
  expect(await shop.run('deploy')).toMatchObject(refusal('The app has changed'));
  shop.script['PUT /v1/jobs'] = denied;
  expect(await shop.run('deploy')).toMatchObject(refusal('Permission denied'));
  shop.script['PUT /v1/job/shop/release/plan'] = { FailedTGAllocs: { command: {} } };
  expect(await shop.run('deploy')).toMatchObject(refusal('cannot be placed'));
  shop.region.job('shop/release').Meta = { steppe_deploy_app: 'blog' };
  expect(await shop.run('deploy -force')).toMatchObject(refusal('"shop/release" exists'));
});

test('its output is printed once, and is not needed for its success', async () => {
  const shop = await Shop.create(STEP);
  shop.script[LOGS] = ({ query }: SeenRequest) => ({
    body: query['offset'] === '0' ? { Data: btoa(`<${query['type']}>`) } : '',
  });
  const { out, error } = await shop.succeed('deploy');
  expect([out, error].map((text) => text.match(/<\w+>/g))).toEqual([['<stdout>'], ['<stderr>']]);
  shop.script[LOGS] = denied;
  shop.write({ 'server.js': '// 2' });
  expect((await shop.succeed('deploy')).error).toContain('cannot read the output');
});

test('a step that is being stopped is awaited, and then repeated', async () => {
  const shop = await Shop.create(STEP);
  const { batch } = shop.region;
  shop.region.batch = taskState('complete', 'Started', 'Killing');
  await shop.run('deploy');
  shop.region.batch = batch;
  const step = Object.assign(shop.region.job('shop/release'), { Stop: true, Status: 'running' });
  shop.before('GET /v1/job/shop/release/allocations', () => Object.assign(step, { Status: 'dead' }));
  expect((await shop.succeed('deploy')).changes).toEqual(BOTH);
});
