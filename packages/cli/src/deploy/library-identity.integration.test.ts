// `@steppe/apps` has no region for its tests, and these compare it with the command.
import { expect, test } from '@jest/globals';
import { applyPlan, buildApp, planChange, readApp, type BuildOptions } from '@steppe/apps';
import { Shop } from '../testing/shop.js';

const TARGETS = {
  targets: { staging: { count: 2 }, demo: { name: 'show' }, twin: { name: 'show', namespace: 'test' } },
};

async function deploy(shop: Shop, name: string, options: Partial<BuildOptions>, namespace?: string): Promise<void> {
  const client = shop.client(namespace);
  const app = await readApp(client, name);
  const build = await buildApp(client, app, { directory: shop.directory, ...options });
  await applyPlan(client, planChange(app, { kind: 'code', build }), { detach: true });
  await shop.server.settle();
}

const refused = (code: string, text: string): Record<string, unknown> => ({
  code,
  message: expect.stringContaining(text),
});

test.each([
  ['shop', 'staging', 'default', 'pass "shop-staging" to readApp'],
  ['show', 'staging', 'default', 'is the app of the target "demo"'],
  ['show', 'demo', 'test', 'give the client another namespace'],
  ['show', 'twin', 'default', 'but the client has "default"'],
  ['shop-staging', 'staging', '*', 'the option "namespace" of the client'],
  ['shop-', 'staging', 'default', 'give readApp up to 63'],
])('like the command, the library refuses %s as %s in %s, even by force', async (name, target, namespace, text) => {
  const shop = await Shop.create(TARGETS);
  await expect(deploy(shop, name, { target, force: true }, namespace)).rejects.toMatchObject(
    refused('APP_SETTING_INVALID', text),
  );
  expect(shop.changes).toEqual([]);
});

test('a program gets clear refusals of odd arguments', async () => {
  const shop = await Shop.deployed();
  const values = { N: 1 as never };
  await expect(deploy(shop, 'shop', { values })).rejects.toMatchObject(refused('APP_SETTING_INVALID', 'be a string'));
  const app = await readApp(shop.client(), 'shop');
  expect(() => planChange(app, { kind: 'scale' } as never)).toThrow('needs "counts"');
  expect(() => planChange(app, { kind: 'values', unset: 'KEY' as never })).toThrow('"unset" must be a list');
  await shop.succeed('app scale 2');
  await expect(applyPlan(shop.client(), planChange(app, { kind: 'restart' }))).rejects.toThrow('call readApp again');
  shop.configure({ memroy: 512 });
  await expect(deploy(shop, 'shop', {})).rejects.toMatchObject(refused('APP_PROJECT_INVALID', 'steppe.memroy'));
});

test.each([
  ['entry', 'absent.js', '-entry=absent.js'],
  ['healthyDeadline', '3s', '-healthy-deadline=3s'],
])('a command names the key %s or its flag, whichever has the wrong value', async (key, value, flag) => {
  const shop = await Shop.create({ [key]: value });
  expect((await shop.run('deploy')).error).toContain(`"${key}" under "steppe" in package.json`);
  expect((await shop.run(`deploy ${flag}`)).error).toMatch(new RegExp(`^${flag.split('=')[0]}`));
});

test('an app with another name belongs to the target that either of them has recorded', async () => {
  const shop = await Shop.create(TARGETS);
  await deploy(shop, 'pr-7', { target: 'staging' });
  await shop.succeed('deploy -name=pr-7 -target=staging');
  await deploy(shop, 'pr-7', {});
  await deploy(shop, 'pr-7', { target: 'staging' });

  await shop.succeed('deploy -name=store');
  await expect(deploy(shop, 'store', { target: 'staging' })).rejects.toMatchObject(
    refused('APP_REFUSED', 'once with the option "force"'),
  );
  expect(shop.group('store').Count).toBe(1);
  await deploy(shop, 'store', { target: 'staging', force: true });
  await shop.succeed('app status -name=store -target=staging');
});

test.each([false, true])('only force replaces a job that is no app (stopped: %s)', async (Stop) => {
  const shop = await Shop.deployed();
  await shop.edit((job) => Object.assign(job, { Meta: {}, Stop }));
  await expect(deploy(shop, 'shop', {})).rejects.toMatchObject(refused('APP_REFUSED', 'with the option "force"'));
  await deploy(shop, 'shop', { force: true });
  await shop.succeed('app status');
});

test('a target may name the app of the project, with a warning', async () => {
  const shop = await Shop.deployed({ targets: { live: { name: 'shop', count: 3 } } });
  const events: unknown[] = [];
  await deploy(shop, 'shop', { target: 'live', onEvent: (event) => events.push(event) });
  expect(events).toContainEqual({ type: 'warning', message: expect.stringContaining('names the same app') });
  expect(shop.group().Count).toBe(3);
});

test('a plan needs the app that its build has seen, and a client of its namespace', async () => {
  const shop = await Shop.deployed();
  const client = shop.client();
  const [app, later] = [await readApp(client, 'shop'), await readApp(client, 'shop')];
  const build = await buildApp(client, app, { directory: shop.directory });
  expect(() => planChange(later, { kind: 'code', build })).toThrow('the app that it was built for');
  expect(() => planChange(app.record as never, { kind: 'stop' })).toThrow('the result of readApp');
  expect(() => planChange(app, { kind: 'destroy' } as never)).toThrow('The kind of a change');
  expect(() => planChange(app, { kind: 'values', set: { 'A}': '' } })).toThrow('with a name of letters');
  for (const web of [-1, 1.5])
    expect(() => planChange(app, { kind: 'scale', counts: { web } })).toThrow('whole number');
  await expect(applyPlan(shop.client('team'), planChange(app, { kind: 'stop' }))).rejects.toThrow('client has "team"');
});
