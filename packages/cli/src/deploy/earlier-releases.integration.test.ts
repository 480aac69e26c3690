// A deployment refuses to take anything from an app that an earlier version has built by other rules.
import { describe, expect, test } from '@jest/globals';
import { readApp } from '@steppe/apps';
import { existsSync, rmSync } from 'node:fs';
import { denied, refusal, replying, Shop, VALUES, VITE } from '../testing/shop.js';

const [OF_030, OF_040, OF_050, OF_060] = [undefined, '2', '3', '4'] as const;
const ECHO = { build: 'echo "got $URL,$VITE_A."' };
const KEY = { 'key.pem': '-----BEGIN PRIVATE KEY-----' };

async function create(settings: object = {}, manifest: object = {}): Promise<Shop> {
  const shop = await Shop.create(settings, manifest);
  shop.environment['PATH'] = process.env['PATH'];
  return shop;
}

/** Leaves only a job with this mark and without `run`. The servers attest the mark unless the job is `forged`. */
async function age(shop: Shop, rules: string | undefined, { isForged = false, isApp = true } = {}): Promise<void> {
  const Meta = { ...(isApp && { steppe_deploy: 'true' }), ...(rules !== undefined && { steppe_deploy_rules: rules }) };
  const Job = { ...shop.job(), Meta };
  for (const task of Job.TaskGroups?.flatMap(({ Tasks }) => Tasks ?? []) ?? []) {
    delete task.Config?.['run'];
    if (rules === OF_030 && task.Config?.['isolation'] === 'process') delete task.Env?.['HOME'];
  }
  await shop.purge('shop');
  await shop.api.put('/v1/jobs', {}, { Job });
  await shop.server.settle();
  if (!isForged) await shop.server.forgetApps();
}

async function deployedBy(rules: string | undefined, settings: object = {}, manifest: object = {}): Promise<Shop> {
  const shop = await create(settings, manifest);
  await shop.succeed('deploy -env-file=-', 'URL=live\nVITE_A=a\nNODE_OPTIONS=--no-warnings');
  await age(shop, rules);
  return shop;
}

async function expectRefusal(shop: Shop, text: string, line = 'deploy'): Promise<void> {
  const result = await shop.run(line);
  expect(result).toMatchObject(refusal(text));
  expect(result.requests.filter(({ method }) => method !== 'GET')).toEqual([]);
}

test.each([OF_030, OF_040, OF_050, OF_060])('an app with the mark %s that loses nothing is deployed', async (rules) => {
  const shop = await deployedBy(rules);
  await shop.succeed('deploy');
  expect(shop.job().Meta?.['steppe_deploy_rules']).toBe('4');
  expect((await shop.record()).Releases[0]?.Spec).toMatchObject({
    isLegacy: false,
    rules: 4,
    runtime: { knowsRun: false },
  });
});

describe('the values of a build', () => {
  test.each([
    [OF_040, ['VITE_*', 'URL'], 'got live,a.'],
    [OF_050, ['VITE_*'], 'got ,a.'],
  ])('with the mark %s, they are refused until buildEnv is %j', async (rules, buildEnv, seen) => {
    const shop = await deployedBy(rules, ECHO);
    await expectRefusal(shop, 'no longer get URL. List those that it needs, as in "buildEnv": ["VITE_*","URL"]');
    expect((await shop.configure({ ...ECHO, buildEnv }).succeed('deploy')).error).toContain(seen);
  });

  test('the refusal waits for the first build that would lack one', async () => {
    const shop = await deployedBy(OF_050, ECHO);
    await shop.succeed('deploy -skip-build');
    shop.environment['URL'] = 'live';
    await shop.succeed('deploy');
    delete shop.environment['URL'];
    shop.intercept[`GET /v1/var/${VALUES}`] = denied;
    await shop.succeed('deploy');
    delete shop.intercept[`GET /v1/var/${VALUES}`];
    await expectRefusal(shop, 'no longer get URL.');
    await shop.succeed('deploy -replace-values -env-file=-', 'NEW=1');
  });

  test.each([
    [OF_030, false],
    [OF_060, false],
    [OF_050, true],
  ])('a build with the mark %s (forged: %s) has never got them', async (rules, isForged) => {
    const shop = await deployedBy(OF_060, ECHO);
    await age(shop, rules, { isForged });
    expect((await shop.succeed('deploy')).error).toContain('got ,a.');
  });
});

test.each([
  ['!key.pem', true],
  ['key.pem', false],
])('the key of an app of 0.3.0 needs a line such as %s', async (line, isShipped) => {
  const shop = (await deployedBy(OF_030)).write(KEY);
  // A change of values must not pass for a deployment.
  await shop.succeed('app env set A=1');
  expect((await shop.record()).Releases[0]?.Spec).toMatchObject({ isLegacy: true });
  for (const each of ['deploy', 'deploy -legacy=false', 'deploy -output'])
    await expectRefusal(shop, ': key.pem.', each);
  await shop.write({ '.steppeignore': line }).succeed('deploy -output');
  expect(existsSync(`${shop.directory}/.steppe-release/app/key.pem`)).toBe(isShipped);
  await shop.succeed('deploy');
});

test('a later app has never had its keys', async () => {
  expect((await (await deployedBy(OF_040)).write(KEY).succeed('deploy')).error).toContain('leaves out files');
});

test('a site keeps no link out of its directory, and only an earlier one is refused for that', async () => {
  const shop = (await create({ entry: 'dist' })).write({ 'dist/index.html': '', 'dist/out': '-> ../server.js' });
  expect((await shop.succeed('deploy')).error).toMatch(/follows no link.*: dist\/out\n/);
  await age(shop, OF_050, { isForged: true });
  await shop.succeed('deploy');
  await age(shop, OF_050);
  await expectRefusal(shop, 'links out of its directory: dist/out.');
  await shop.write({ '.steppeignore': 'dist/out' }).succeed('deploy');
});

test('heroku-postbuild does not replace the build of an app of 0.4.0 unasked', async () => {
  const shop = await deployedBy(OF_040, { buildEnv: [] });
  const scripts = { build: 'echo a', 'heroku-postbuild': 'echo b' };
  await expectRefusal(shop.configure({ buildEnv: [] }, { scripts }), '"build": "npm run build"');
  await shop.configure({ buildEnv: [], build: 'echo a' }, { scripts }).succeed('deploy');
});

test.each([
  ['web: node other.js', false, 'server.js'],
  ['web: node other.js', true, 'other.js'],
  ['mail: node other.js', false, 'server.js'],
])('an app of 0.3.0 with the Procfile "%s" needs a choice, such as %s', async (Procfile, procfile, module) => {
  const shop = (await deployedBy(OF_030)).write({ Procfile, 'other.js': '' });
  await expectRefusal(shop, 'has ignored its Procfile');
  await shop.configure({ procfile }).succeed('deploy');
  expect(shop.task().Config?.['module']).toBe(`local/app/${module}`);
});

test.each([{}, { start: 'node server.js' }])('with %j, a Procfile may name what runs already', async (scripts) => {
  await (await deployedBy(OF_030, {}, { scripts })).write({ Procfile: 'web: node server.js' }).succeed('deploy');
});

test.each([
  ['-entry=server.js', 'server.js'],
  ['-entry=', 'dist/main.js'],
])('the server of a framework replaces an earlier entry point only after a choice: %s', async (flag, module) => {
  const shop = (await deployedBy(OF_030)).write({ 'dist/main.js': '' });
  shop.configure({}, { devDependencies: { '@nestjs/core': '*' } });
  await expectRefusal(shop, 'would run dist/main.js in place of server.js');
  for (const line of [`deploy ${flag}`, 'deploy']) await shop.succeed(line);
  expect(shop.task().Config?.['module']).toBe(`local/app/${module}`);
});

test('a site of 0.4.0 is the same entry point', async () => {
  const shop = (await create({}, VITE)).write({ 'dist/index.html': '' });
  rmSync(`${shop.directory}/server.js`);
  await shop.succeed('deploy');
  await age(shop, OF_040);
  await shop.succeed('deploy');
});

test('an app of 0.3.0 without a sandbox chooses its home directory', async () => {
  const shop = await deployedBy(OF_030, { isolation: 'process' });
  await expectRefusal(shop, 'steppe app env set HOME=DIRECTORY');
  for (const line of ['app env set HOME=/home/steppe', 'deploy']) await shop.succeed(line);
});

test('an app without run does not get one, which could take the call of its default export', async () => {
  const shop = (await deployedBy(OF_060)).write({ 'server.js': 'export default (context) => {};' });
  await shop.succeed('deploy');
  expect(shop.task().Config?.['run']).toBeUndefined();
});

test("for a job file of the user's, the staged files show the rules, or else the job does", async () => {
  const shop = await deployedBy(OF_060, ECHO);
  await age(shop, OF_050, { isApp: false });
  await expectRefusal(shop, 'no longer get URL.', 'deploy -output');
  await expectRefusal(shop.write({ ...KEY, '.steppe-release/.gitignore': '*\n' }), ': key.pem.', 'deploy -output');
  shop.write({ '.steppeignore': 'key.pem' });
  for (const _ of [1, 2]) await shop.succeed('deploy -output');
  shop.write({ '.steppe-release/.gitignore': '# Written by steppe deploy -output.\n# Rules: 3\n*\n' });
  await expectRefusal(shop, 'no longer get URL.', 'deploy -output');
});

test('legacy is refused if it is true, and has no effect if it is false', async () => {
  const shop = await Shop.deployed();
  await expectRefusal(shop, '-legacy must be removed', 'deploy -legacy');
  expect((await shop.succeed('deploy -legacy=false')).error).toContain('-legacy has no effect');
  await expectRefusal(shop.configure({ legacy: true }), '"legacy" under "steppe" in package.json must be removed');
  await shop.succeed('app status');
  expect((await shop.configure({ legacy: false }).succeed('deploy')).error).toContain('package.json has no effect');
});

test.each([() => ({ status: 404, body: 'Invalid' }), replying({ Namespaces: [], Domains: [] })])(
  'a program is refused by servers before 0.6.0 (%#)',
  async (reply) => {
    const shop = await Shop.create();
    shop.intercept['GET /v1/steppe/ingress'] = reply;
    await expect(readApp(shop.client(), 'shop')).rejects.toMatchObject({
      code: 'APP_REFUSED',
      message: expect.stringContaining('Upgrade them to 0.6.0 first'),
    });
  },
);
