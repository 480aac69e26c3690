import { expect, test } from '@jest/globals';
import { WebSocketServer } from 'ws';
import { taskState } from '../testing/app-region.js';
import { EVAL_ID, evalOf } from '../testing/job-shapes.js';
import type { SeenRequest } from '../testing/scripted-agent.js';
import { broken, denied, refusal, Shop } from '../testing/shop.js';

const PREPARED = ['write nomad/jobs/shop/run', 'register shop/run'];
const STOPPED = [...PREPARED, 'dispatch shop/run', 'stop shop/run/dispatch-0'];

/** A command prints the URL that has started it, and exits with 3. */
async function withExec(settings: object = {}): Promise<Shop> {
  const shop = await Shop.deployed(settings);
  shop.region.batch = taskState('running', 'Started');
  new WebSocketServer({ server: shop.agent.server }).on('connection', (socket, { url = '' }) =>
    socket.send(
      JSON.stringify({ stdout: { data: btoa(decodeURIComponent(url)) }, exited: true, result: { exit_code: 3 } }),
    ),
  );
  return shop;
}

test('a command has the release in an allocation of its own, which is stopped afterwards', async () => {
  const shop = await withExec({ memory: 300, cpu: 70, volumes: { data: '/data' } });
  expect(await shop.run('app run -- ls -l')).toMatchObject({
    code: 3,
    out: expect.stringMatching(
      /allocation\/shop\/run\/dispatch-0.command\/exec\?task=app.*"sh","helper\/[^"]+","run","ls","-l"]/,
    ),
    changes: STOPPED,
  });
  expect(shop.values('shop/run')).toEqual({ KEY: 'sesame' });
  expect(shop.region.job('shop/run').ParameterizedJob).toBeTruthy();
  expect(shop.task('shop/run')).toMatchObject({
    Config: { isolation: 'sandbox', args: ['hold'], work_dir: '${NOMAD_TASK_DIR}/app' },
    Resources: { CPU: 70, MemoryMB: 364 },
    VolumeMounts: shop.task().VolumeMounts,
  });
  expect(Object.keys(shop.task('shop/run').Env ?? {}).toSorted()).toEqual([
    'HOME',
    'KEY',
    'NODE_ENV',
    'PATH',
    'npm_package_name',
    'npm_package_version',
  ]);
});

test.each([
  ['', 'at least one argument'],
  ['--', 'at least one argument'],
  ['-memory=63 ls', 'at least 64'],
])('%j is refused', async (line, text) => {
  expect(await (await Shop.create()).run(`app run ${line}`)).toMatchObject(refusal(text));
});

test('a launch with the memory of another command is stopped, and repeated', async () => {
  const shop = await withExec();
  shop.before('PUT /v1/job/shop/run/dispatch', () =>
    Object.assign(shop.region.job('shop/run').Meta ?? {}, { steppe_deploy_memory: '999' }),
  );
  expect((await shop.run('app run -memory=64 ls')).changes).toEqual([
    ...STOPPED,
    'register shop/run',
    'dispatch shop/run',
    'stop shop/run/dispatch-1',
  ]);
  expect(shop.task('shop/run/dispatch-1').Resources?.MemoryMB).toBe(128);
});

test.each([
  [
    'cannot be placed',
    { [`GET /v1/evaluation/${EVAL_ID}`]: evalOf({ FailedTGAllocs: { command: {} } }) },
    'running',
    STOPPED,
  ],
  ['could not start', {}, 'failed', STOPPED],
  ['could not start', {}, 'lost', STOPPED],
  [
    'Error running the command',
    { 'GET /v1/client/allocation/shop/run/dispatch-0.command/exec': denied },
    'running',
    STOPPED,
  ],
  ['Error starting the command', { 'PUT /v1/job/shop/run/dispatch': denied }, 'running', PREPARED],
])('nothing is left running after "%s"', async (text, script, status, changes) => {
  const shop = await Shop.deployed();
  Object.assign(shop.script, script);
  shop.region.batch = taskState(status, status === 'running' ? 'Started' : 'Received');
  expect(await shop.run('app run ls')).toMatchObject(refusal(text, changes));
});

test('the exit code outlasts a failure to stop the job', async () => {
  const shop = await withExec();
  shop.script['DELETE /v1/job/shop/run/dispatch-0'] = broken;
  expect((await shop.run('app run ls')).code).toBe(3);
});

test('a pending evaluation is awaited', async () => {
  const shop = await Shop.deployed();
  shop.script[`GET /v1/evaluation/${EVAL_ID}`] = ({ query }: SeenRequest) =>
    query['index'] === '1'
      ? { body: evalOf({ FailedTGAllocs: { command: {} } }) }
      : { index: 1, body: evalOf({ Status: 'pending' }) };
  expect(await shop.run('app run ls')).toMatchObject(refusal('cannot be placed', STOPPED));
});

test('a command keeps the isolation and the platform of the app, and cannot write where that only reads', async () => {
  const shop = await Shop.deployed({ volumes: { data: '/data' } });
  for (const [name, RTarget] of Object.entries({ 'kernel.name': 'linux', 'cpu.arch': 'arm64' }))
    shop.region.job().Constraints?.push({ LTarget: `\${attr.${name}}`, Operand: '=', RTarget });
  Object.assign(shop.task().VolumeMounts?.[0] ?? {}, { ReadOnly: true });
  await shop.run('app run ls');
  expect(shop.region.job('shop/run').Constraints).toEqual(shop.region.job().Constraints);
  expect(shop.task('shop/run').VolumeMounts).toBeNull();
});
