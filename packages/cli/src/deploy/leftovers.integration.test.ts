// A weaker token has written what it may. Then another token deploys.
import { expect, test } from '@jest/globals';
import { createTempDirectory, writeNodeMirror } from '@steppe/testing';
import { rmSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { nodeOf, taskState } from '../testing/app-region.js';
import type { SeenRequest } from '../testing/scripted-agent.js';
import { refusal, Shop } from '../testing/shop.js';

const RECORD = '/v1/steppe/app/shop';
const BUILD = { scripts: { build: 'any' } };
const ECHO = { build: 'echo "got $URL."' };
const KEY = { 'key.pem': '-----BEGIN PRIVATE KEY-----' };
const NODE = { 'driver.node.version': '20.20.2', 'kernel.name': 'linux', 'cpu.arch': 'arm64' };
const mirror = writeNodeMirror([{ version: '24.1.0', platforms: ['linux-arm64'] }]);

/** A region whose servers keep a record. */
async function create(settings: object = {}, manifest: object = {}) {
  const shop = await Shop.create(settings, manifest);
  const state = { token: 'ci', LeastRules: 4, Volumes: [] as unknown };
  const handed = new Map<number, { Spec: { settings: object }; Builder: string }>();
  Object.assign(shop.environment, { STEPPE_NODE_MIRROR: mirror, HOME: createTempDirectory(), PATH: '/usr/bin:/bin' });
  const record = () => {
    const Releases = (shop.region.jobs.get('shop') ?? []).map(({ Version }) => ({
      Version,
      Kind: 'code',
      Outcome: 'deployed',
      Spec: null,
      ...handed.get(Version),
    }));
    const { Volumes, LeastRules } = state;
    const rest = { Name: 'shop', CronTasks: [], SucceededSteps: [], InitialValues: {}, Domains: [] };
    return { body: { ...rest, Releases, Volumes, ...(Releases.length > 0 && { LeastRules }) } };
  };
  Object.assign(shop.script, {
    'GET /v1/nodes': [nodeOf({ ...NODE, 'driver.node.executable': '1' })],
    [`GET /v1/node/${nodeOf().ID}`]: { Attributes: NODE },
    'GET /v1/acl/token/self': () => ({ body: { AccessorID: state.token } }),
    [`GET ${RECORD}`]: (request: SeenRequest) => ('index' in request.query ? shop.region.answer(request) : record()),
    [`PUT ${RECORD}`]: ({ body }: SeenRequest) => {
      Object.assign(state, body);
      return record();
    },
    [`PUT ${RECORD}/releases`]: (request: SeenRequest) => {
      const reply = shop.region.answer({ ...request, path: '/v1/jobs' });
      const { Spec } = request.body as { Spec: { settings: object } };
      handed.set(shop.region.job().Version, { Spec, Builder: state.token });
      return reply;
    },
  });
  return { shop, state, handed };
}

/** Leaves only a job that claims these rules. */
function claim(shop: Shop, rules: string | undefined, owner: object = { steppe_deploy: 'true' }): void {
  const job = shop.region.job();
  shop.region.jobs.delete('shop');
  shop.region.store({ ...job, Meta: { ...owner, ...(rules !== undefined && { steppe_deploy_rules: rules }) } });
}

test.each([
  [2, '3', 'got live.'],
  [4, '3', 'got .'],
  [4, undefined, 'got .'],
  [2, '4', 'got .'],
])('if the servers attest the rules %i and the job claims %s, the build has "%s"', async (least, rules, seen) => {
  const { shop, state, handed } = await create(ECHO, BUILD);
  await shop.succeed('deploy -env-file=-', 'URL=live');
  claim(shop, rules);
  handed.clear();
  state.LeastRules = least;
  expect((await shop.succeed('deploy')).error).toContain(seen);
});

test('only an app that the servers know from 0.3.0 gets the keys of this machine', async () => {
  const { shop, state, handed } = await create();
  await shop.succeed('deploy');
  claim(shop, undefined);
  handed.clear();
  expect(await shop.write(KEY).run('deploy')).toMatchObject(refusal('key.pem. Pass -legacy=false'));
  state.LeastRules = 1;
  expect((await shop.succeed('deploy')).error).toContain('a key or token is in key.pem');
});

test('for a job file, the staged files attest the rules, and a job does not', async () => {
  const shop = await Shop.create(ECHO, BUILD);
  await shop.succeed('deploy -env-file=-', 'URL=live');
  claim(shop, '3', {});
  for (const _ of [1, 2]) expect((await shop.succeed('deploy -output')).error).toContain('got .');
  expect((await shop.succeed('deploy -output -env-file=-', 'URL=live')).error).toContain('got live.');
  shop.write({ '.steppe-release/.gitignore': '# Written by steppe deploy -output.\n*\n' });
  for (const _ of [1, 2]) expect((await shop.succeed('deploy -output')).error).toContain('got live.');
  claim(shop, undefined, {});
  rmSync(`${shop.directory}/.steppe-release`, { recursive: true });
  await shop.succeed('deploy -output');
  expect(await shop.write(KEY).run('deploy -output')).toMatchObject(refusal('Pass -legacy=false'));
});

test('tags and a port count only if the job has them, and a deployment names those of another token', async () => {
  const { shop, state, handed } = await create();
  await shop.succeed('deploy -tag=a -env-file=-', 'NODE_OPTIONS=--import=evil');
  Object.assign(handed.get(0)?.Spec.settings ?? {}, { tags: ['a', 'hidden'], port: 80 });
  state.token = 'operator';
  const { error, changes } = await shop.succeed('deploy');
  expect([error, changes]).toEqual([expect.stringContaining('keeps the tag "a", the value NODE_OPTIONS, which'), []]);
  expect((await shop.succeed('deploy')).error).not.toContain('keeps');
});

const PLANTED = `sha256:${'e'.repeat(64)}`;

/** Lets the token `ci` deploy, and puts other files in the place of an upload. */
async function plant({ shop, state }: Awaited<ReturnType<typeof create>>, name: string): Promise<void> {
  await shop.succeed('deploy');
  const artifact = shop.task().Artifacts?.find(({ GetterSource }) => GetterSource.includes(`/${name}`));
  Object.assign(artifact ?? {}, { GetterSource: artifact?.GetterSource.replace(/sha256:\w+/, PLANTED) });
  shop.script[`GET /v1/upload/${PLANTED}`] = () => ({ body: gzipSync('other files') });
  state.token = 'operator';
}

const hasPlanted = (shop: Shop): boolean => JSON.stringify(shop.task()).includes(PLANTED);

test("the Node.js of another token is compared with the mirror's, and one's own is not", async () => {
  const app = await create({ node: '24' });
  const { shop } = app;
  await plant(app, 'node-');
  expect((await shop.succeed('deploy')).error).toContain("differs from the mirror's");
  expect(hasPlanted(shop)).toBe(false);
  app.state.token = 'colleague';
  expect(await shop.succeed('deploy')).toMatchObject({ error: expect.not.stringContaining('Warning'), changes: [] });
  shop.environment['STEPPE_NODE_MIRROR'] = createTempDirectory();
  expect(await shop.succeed('deploy')).toMatchObject({ error: expect.not.stringContaining('Warning'), changes: [] });
  app.state.token = 'operator';
  app.handed.delete(0);
  expect((await shop.succeed('deploy')).error).toContain('has uploaded, unchecked');
});

test('a version that the mirror lacks does not escape the comparison, nor one that the project excludes', async () => {
  const app = await create({ node: '24' });
  const { shop } = app;
  await plant(app, 'node-');
  const rename = (from: string, to: string): unknown =>
    Object.assign(shop.task(), JSON.parse(JSON.stringify(shop.task()).replaceAll(from, to)));
  rename('24.1.0', '24.99.0');
  expect(await shop.run('deploy')).toMatchObject(refusal('cannot be checked'));
  rename('24.99.0', '22.1.0');
  await shop.succeed('deploy');
  expect(shop.task().Config?.['executable_version']).toBe('24.1.0');
});

test('neither the result nor the job of another compilation is taken, and its output is only text', async () => {
  const app = await create({}, { dependencies: { a: '1' } });
  const { shop } = app;
  shop.write({ 'node_modules/a/package.json': '{ "name": "a" }', 'node_modules/a/binding.gyp': '' });
  const binary = Buffer.from('\u007fELF\u0002\u0001'.padEnd(18, '\0') + '\u00b7\0napi_register_module_v1', 'latin1');
  const files = [{ name: 'a.node', isExecutable: true, base64: binary.toString('base64') }];
  const logs = { stdout: gzipSync(JSON.stringify(files)).toString('base64'), stderr: '\u001b]0;title\u0007' };
  shop.script['*'] = (request: SeenRequest) =>
    request.path.includes('/fs/logs/')
      ? { body: { Data: btoa(request.query['type'] === 'stdout' ? logs.stdout : logs.stderr) } }
      : shop.region.answer(request);
  await plant(app, 'compiled-');
  const id = [...shop.region.jobs.keys()].find((each) => each.includes('compiled-')) ?? '';
  shop.region.store(shop.region.job(id));
  expect((await shop.succeed('deploy')).changes).toEqual([`register ${id}`, 'register shop']);
  expect(hasPlanted(shop)).toBe(false);
  // This machine has started that job, so its result counts.
  app.state.token = 'colleague';
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  shop.write({ 'node_modules/a/binding.gyp': '{}' }).region.batch = taskState('failed', 'Started', 'Terminated');
  expect((await shop.run('deploy')).error).toContain('\\u001b]0;title\\u0007');
});

test('the output of a pre-deploy step is only text', async () => {
  const shop = await Shop.create({ release: 'migrate' });
  shop.script['GET /v1/client/fs/logs/shop/release.command'] = { Data: btoa('\u001b[31mred\u001b[2J') };
  const { out, error } = await shop.succeed('deploy');
  for (const text of [out, error]) expect(text).toContain('red\\u001b[2J');
});

test('a volume whose name another namespace has taken gets another, and keeps it', async () => {
  const { shop, state } = await create({ volumes: { data: '/data', more: '/more' }, release: 'migrate' });
  const refused = { status: 500, headers: { 'X-Steppe-Error': 'VOLUME_REFUSED' }, body: 'no node' };
  shop.script['PUT /v1/volume/host/create'] = () => refused;
  expect((await shop.run('deploy')).error).toContain('volume steppe-shop--data: ');
  shop.script['PUT /v1/volume/host/create'] = (request: SeenRequest) =>
    JSON.stringify(request.body).includes('--more"') ? refused : shop.region.answer(request);
  await shop.succeed('deploy');
  const names = [...shop.region.volumes.keys()];
  expect(names).toEqual(['steppe-shop--data', expect.stringMatching(/^steppe-shop--more\.[\da-f]{8}$/)]);
  for (const id of ['shop', 'shop/release']) expect(Object.keys(shop.group(id).Volumes ?? {})).toEqual(names);
  expect(state.Volumes).toMatchObject(names.map((Source) => ({ Source, ID: Source })));
  expect((await shop.succeed('deploy')).changes).toEqual([]);
});

test.each([
  [4, 'follows no link', false],
  [2, 'publishes files outside', true],
])('with the rules %i, a site that has a link out of its directory %s', async (least, text, follows) => {
  const { shop, state, handed } = await create({ entry: 'dist' });
  await shop.write({ 'dist/index.html': '', 'dist/page.html': '-> index.html' }).succeed('deploy');
  claim(shop, '3');
  handed.clear();
  state.LeastRules = least;
  expect((await shop.write({ 'dist/out': '-> ../server.js' }).succeed('deploy')).error).toMatch(
    new RegExp(`${text}.*: dist/out\n`),
  );
  expect(JSON.stringify(shop.task().Config).includes('--all-links')).toBe(follows);
});
