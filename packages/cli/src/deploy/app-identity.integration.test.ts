import { expect, test } from '@jest/globals';
import { rmSync } from 'node:fs';
import { broken, refusal, Shop } from '../testing/shop.js';

/** `@` stands for the flags. */
const APP_COMMANDS = [
  'app destroy -yes -volumes @',
  'app env list -reveal @',
  'app env set @ A=1',
  'app env unset @ KEY',
  'app revert @',
  'app run @ ls',
  'app status @',
  'app stop @',
  'app scale @ 0',
];
const TARGETS = { targets: { staging: {}, demo: { name: 'show' }, apart: { name: 'shop', namespace: 'test' } } };

async function expectAllRefuse(
  shop: Shop,
  flags: string,
  text: string,
  lines = ['deploy @', ...APP_COMMANDS],
): Promise<void> {
  for (const line of lines)
    expect({ line, ...(await shop.run(line.replace('@', flags))) }).toMatchObject({ line, ...refusal(text), out: '' });
}

test.each([
  ['', 'shop', undefined],
  ['-name=blog -namespace=team', 'blog', 'team'],
  [`-name=${'a'.repeat(63)}`, 'a'.repeat(63), undefined],
  ['-target=staging', 'shop-staging', undefined],
  ['-target=staging -name=shop-staging', 'shop-staging', undefined],
  ['-target=staging -namespace=team', 'shop-staging', 'team'],
  ['-target=demo', 'show', undefined],
  ['-target=apart', 'shop', 'test'],
  ['-target=apart -name=shop', 'shop', 'test'],
  ['-target=apart -namespace=', 'shop', 'test'],
])('%j means the app %s in the namespace %s', async (flags, name, namespace) => {
  const shop = await Shop.create(TARGETS);
  const deployed = await shop.succeed(`deploy ${flags}`);
  expect(shop.job(name, namespace).Meta).toEqual({ steppe_deploy: 'true', steppe_deploy_rules: '4' });
  const { changes, requests, error } = await shop.succeed(`app destroy -yes ${flags}`);
  expect([changes, error]).toEqual([[`purge ${name}`], '']);
  const ofApp = [...deployed.requests, ...requests].filter(({ path }) => path !== '/v1/agent/health');
  expect(new Set(ofApp.map(({ query }) => query['namespace']))).toEqual(new Set([namespace]));
});

test.each([
  ['-name=shop -target=staging', '"shop" is the app of the project without a target'],
  ['-name=shop -target=staging -namespace=default', 'leave out -name,'],
  ['-name=show -target=staging', '"show" is the app of the target "demo"'],
  ['-target=apart -namespace=default', 'leave out -namespace'],
  ['-target=', 'has no target ""'],
  ['-target=constructor', 'it has staging, demo, apart'],
  ['-name=', 'cannot name a service'],
  ['-name=shop-', 'cannot name a service'],
  ['-name=shop/run', 'cannot name a service'],
  [`-name=${'a'.repeat(64)}`, 'cannot name a service'],
  ['-namespace=*', 'one namespace'],
])('every command refuses %s', async (flags, text) => {
  await expectAllRefuse(await Shop.create(TARGETS), flags, text);
});

test('a target does not reach a production that only -name has named, nor its remaining volume', async () => {
  const shop = await Shop.create({ ...TARGETS, volumes: { data: '/data' } });
  await shop.succeed('deploy -name=store');
  await expectAllRefuse(shop, '-name=store -target=staging', 'Nothing shows');
  await shop.succeed('app destroy -yes -name=store');
  expect(await shop.run('app destroy -yes -volumes -name=store -target=staging')).toMatchObject(
    refusal('Nothing shows'),
  );
});

test('a preview with its own name belongs to the target with which it was deployed', async () => {
  const shop = await Shop.create(TARGETS);
  await shop.succeed('deploy -name=pr-7 -target=staging');
  await shop.succeed('deploy -name=pr-7 -target=staging');
  expect(await shop.run('deploy -name=pr-7 -target=demo')).toMatchObject(refusal('-force'));
  await shop.succeed('deploy -name=pr-7 -target=demo -force');
  await shop.succeed('app destroy -yes -name=pr-7 -target=demo');
  await shop.succeed('deploy -name=store-staging');
  await shop.succeed('app status -name=store-staging -target=staging');
});

test.each([
  'deploy . -target=staging',
  'app destroy -yes staging',
  'app env set A=1 -target=staging',
  'app env unset KEY -target=staging',
  'app revert 0 -target=staging',
  'app run reset -target=staging',
  'app run reset -target staging',
  'app run reset --target=staging',
  'app run reset --target staging',
  'app run reset -name=shop-staging',
  'app run reset --name=shop-staging',
  'app run reset --namespace staging',
  'app run reset -target=stagin -- a',
  'app run -- reset -target staging',
  'app run -- reset --name=shop-staging',
  'app run -- reset -name=show',
  'app run -- reset -namespace=test',
])('%s leaves production alone', async (line) => {
  const { requests } = await (await Shop.create(TARGETS)).run(line);
  expect(requests.map(({ path }) => path)).not.toContain('/v1/job/shop');
});

test.each([
  'tsc --target es2020',
  'find . -name a',
  'migrate --name=a',
  '-- greet -name=Ada -namespace=a -target es2020',
  '-- migrate --name=db-staging -name=shop',
  'npm run greet -- -name=Ada',
])('%s keeps its own flag', async (command) => {
  const { requests } = await (await Shop.create(TARGETS)).run(`app run ${command}`);
  expect(requests.map(({ path }) => path)).toContain('/v1/job/shop');
});

test('a target inherits the settings, except the name and the domain', async () => {
  const targets = { staging: { cpu: 50 }, live: { name: 'store' } };
  const shop = await Shop.create({ name: 'store', domain: 'shop.example.com', cpu: 70, memory: 99, targets });
  await shop.succeed('deploy -target=staging');
  expect(shop.task('store-staging').Resources).toMatchObject({ CPU: 50, MemoryMB: 99 });
  expect(JSON.stringify(shop.job('store-staging'))).not.toContain('example.com');
  expect((await shop.succeed('deploy -target=live')).error).toContain('names the same app as the project');
});

test('a namespace of the environment is not overridden silently', async () => {
  const shop = await Shop.deployed({ namespace: 'live' });
  shop.environment['NOMAD_NAMESPACE'] = 'test';
  expect((await shop.succeed('app status')).error).toContain('"live" of package.json overrides "test"');
  expect(await shop.run('app destroy -yes')).toMatchObject(refusal('with -namespace'));
  expect((await shop.succeed('app destroy -yes -namespace=live')).error).toBe('');
});

test('outside of a project, only -name finds an app', async () => {
  const shop = await Shop.deployed({}, { name: '@Acme/shop' });
  rmSync(`${shop.directory}/package.json`);
  await expectAllRefuse(shop, '', 'name the app with -name', APP_COMMANDS);
  await expectAllRefuse(shop, '-name=acme-shop -target=staging', '-target needs the package.json', APP_COMMANDS);
  const needingApp = APP_COMMANDS.filter((line) => !line.includes(' set '));
  await expectAllRefuse(shop, '-name=acme -namespace=team', '"team" has no app "acme"', needingApp);
  await shop.succeed('app status -name=acme-shop');
});

test('no command takes a job that is not an app, or one that it cannot read', async () => {
  const shop = await Shop.deployed();
  await shop.edit((job) => (job.Meta = { steppe_deploy: 'false' }));
  await expectAllRefuse(shop, '', 'did not create');
  shop.intercept['GET /v1/job/shop'] = broken;
  await expectAllRefuse(shop, '', 'broken');
});

test.each([[{ team: 'a', port: 'http' }], ['grass'], [['a']], [null]])(
  'no command accepts %j under steppe',
  async (data) => {
    const shop = await Shop.deployed();
    await expectAllRefuse(shop.configure(data), '', 'Error in ');
  },
);
