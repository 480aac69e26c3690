import { expect, test } from '@jest/globals';
import { broken, denied, refusal, Shop } from '../testing/shop.js';

const PREPARED = ['write nomad/jobs/shop/run', 'register shop/run'];
const STOPPED = [...PREPARED, 'dispatch shop/run', 'stop shop/run/dispatch'];

async function withExec(settings: object = {}): Promise<Shop> {
  const shop = await Shop.deployed(settings);
  shop.node.batch = 'running';
  return shop;
}

test('a command has the release in an allocation of its own, which is stopped afterwards', async () => {
  const shop = await withExec({ memory: 300, cpu: 70, volumes: { data: '/data' } });
  expect(await shop.run('app run -- ls -l')).toMatchObject({
    code: 3,
    out: expect.stringMatching(/allocation\/[\w-]{36}\/exec\?task=app.*"sh","helper\/[^"]+","run","ls","-l"]/),
    changes: STOPPED,
  });
  expect(await shop.values('shop/run')).toEqual({ KEY: 'sesame' });
  expect(shop.job('shop/run').ParameterizedJob).toBeTruthy();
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
    shop.edit((job) => (job.Meta = { ...job.Meta, steppe_deploy_memory: '999' }), 'shop/run'),
  );
  expect((await shop.run('app run -memory=64 ls')).changes).toEqual([...STOPPED, ...STOPPED.slice(1)]);
  expect(shop.task('shop/run').Resources?.MemoryMB).toBe(128);
});

test.each<[string, string, (shop: Shop) => unknown, readonly string[]]>([
  ['cannot be placed', '-memory=99999', () => undefined, STOPPED],
  ['could not start', '', ({ node }) => (node.batch = 'unstarted'), STOPPED],
  ['Error running the command', '', ({ node }) => (node.allowsExec = false), STOPPED],
  [
    'Error starting the command',
    '',
    ({ intercept }) => (intercept['PUT /v1/job/shop/run/dispatch'] = denied),
    PREPARED,
  ],
])('nothing is left running after "%s"', async (text, flag, prepare, changes) => {
  const shop = await withExec();
  prepare(shop);
  expect(await shop.run(`app run ${flag} ls`)).toMatchObject(refusal(text, changes));
});

test('the exit code outlasts a failure to stop the job', async () => {
  const shop = await withExec();
  shop.intercept['*'] = ({ method }) => (method === 'DELETE' ? broken() : undefined);
  expect((await shop.run('app run ls')).code).toBe(3);
});

test('a pending evaluation is awaited', async () => {
  const shop = await withExec();
  shop.intercept['*'] = ({ path, query }) =>
    path.startsWith('/v1/evaluation/') && query['index'] !== '1'
      ? { index: 1, body: { Status: 'pending' } }
      : undefined;
  expect(await shop.run('app run -memory=99999 ls')).toMatchObject(refusal('cannot be placed', STOPPED));
});

test('a command keeps the isolation and the platform of the app, and cannot write where that only reads', async () => {
  const shop = await Shop.deployed({ volumes: { data: '/data' } });
  await shop.edit((job, _, task) => {
    for (const [name, RTarget] of Object.entries({ 'kernel.name': 'linux', 'cpu.arch': 'arm64' }))
      job.Constraints?.push({ LTarget: `\${attr.${name}}`, Operand: '=', RTarget });
    Object.assign(task.VolumeMounts?.[0] ?? {}, { ReadOnly: true });
  });
  await shop.run('app run ls');
  expect(shop.job('shop/run').Constraints).toEqual(shop.job().Constraints);
  expect(shop.task('shop/run').VolumeMounts).toBeNull();
});
