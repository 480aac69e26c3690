// A weaker token has written what it may. Then another token deploys.
import { expect, test } from '@jest/globals';
import { createTempDirectory, writeNodeMirror } from '@steppe/testing';
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { refusal, Shop } from '../testing/shop.js';

const mirror = writeNodeMirror([{ version: '24.1.0', platforms: ['linux-arm64'] }]);

async function create(settings: object = {}, manifest: object = {}): Promise<Shop> {
  const shop = await Shop.create(settings, manifest);
  Object.assign(shop.environment, { STEPPE_NODE_MIRROR: mirror, HOME: createTempDirectory(), PATH: '/usr/bin:/bin' });
  await shop.useToken();
  return shop;
}

test('tags and a port count only if the job has them, and a deployment names those of another token', async () => {
  const shop = await create();
  await shop.succeed('deploy -tag=a -env-file=-', 'NODE_OPTIONS=--import=evil');
  const spec = (await shop.record()).Releases[0]?.Spec as { settings: object };
  expect((await shop.succeed('deploy -cpu=7 -dry-run')).error).not.toContain('keeps');
  await shop.forge({ ...spec, settings: { ...spec.settings, tags: ['a', 'hidden'], port: 80 } });
  shop.environment['NOMAD_TOKEN'] = shop.server.token;
  expect((await shop.succeed('deploy')).error).toContain('keeps the tag "a", the value NODE_OPTIONS, which');
  expect(shop.group()).toMatchObject({ Services: [{ Tags: ['a'] }], Networks: [{ DynamicPorts: [{}] }] });
  // Every token trusts what a management token has deployed.
  await shop.useToken();
  expect((await shop.succeed('deploy')).error).not.toContain('keeps');
});

const OTHER_FILES = gzipSync('other files');
const PLANTED = `sha256:${createHash('sha256').update(OTHER_FILES).digest('hex')}`;

/** Deploys, hands in a release with other files in the place of an upload, and changes to another token. */
async function plant(shop: Shop, name: string, rename = (text: string): string => text): Promise<void> {
  await shop.succeed('deploy');
  await shop
    .client()
    .upload('/v1/upload/{digest}', { digest: PLANTED, size: OTHER_FILES.length }, Readable.from([OTHER_FILES]));
  const { Spec } = (await shop.record()).Releases[0] ?? {};
  const text = JSON.stringify([Spec, shop.job()]).replaceAll(new RegExp(`sha256:\\w+(?=/${name})`, 'g'), PLANTED);
  await shop.forge(...(JSON.parse(rename(text)) as Parameters<Shop['forge']>));
  await shop.useToken();
}

const hasPlanted = (shop: Shop): boolean => JSON.stringify(shop.task()).includes(PLANTED);

test("the Node.js of another token is compared with the mirror's, and one's own is not", async () => {
  const shop = await create({ node: '24' });
  await plant(shop, 'node-');
  expect((await shop.succeed('deploy')).error).toContain("differs from the mirror's");
  expect(hasPlanted(shop)).toBe(false);
  await shop.useToken();
  expect((await shop.succeed('deploy -cpu=7')).error).not.toContain('Warning');
  Object.assign(shop.environment, { STEPPE_NODE_MIRROR: createTempDirectory(), HOME: createTempDirectory() });
  expect(await shop.succeed('deploy')).toMatchObject({ error: expect.not.stringContaining('Warning'), changes: [] });
  await shop.useToken();
  expect((await shop.succeed('deploy')).error).toContain('has uploaded, unchecked');
});

test('a version that the mirror lacks does not escape the comparison, nor one that the project excludes', async () => {
  const unknown = await create({ node: '24' });
  await plant(unknown, 'node-', (text) => text.replaceAll('24.1.0', '24.99.0'));
  expect(await unknown.run('deploy')).toMatchObject(refusal('cannot be checked'));
  const shop = await create({ node: '24' });
  await plant(shop, 'node-', (text) => text.replaceAll('24.1.0', '22.1.0'));
  await shop.succeed('deploy');
  expect(shop.task().Config?.['executable_version']).toBe('24.1.0');
});

test('neither the result nor the job of another compilation is taken, and its output is only text', async () => {
  const shop = await create({}, { dependencies: { a: '1' } });
  shop.write({ 'node_modules/a/package.json': '{ "name": "a" }', 'node_modules/a/binding.gyp': '' });
  const binary = Buffer.from('\u007fELF\u0002\u0001'.padEnd(18, '\0') + '\u00b7\0napi_register_module_v1', 'latin1');
  const files = [{ name: 'a.node', isExecutable: true, base64: binary.toString('base64') }];
  shop.node.logs = { stdout: gzipSync(JSON.stringify(files)).toString('base64'), stderr: '\u001b]0;title\u0007' };
  await plant(shop, 'compiled-');
  const id = shop.jobIds().find((each) => each.includes('compiled-')) ?? '';
  await shop.touch(id);
  expect((await shop.succeed('deploy')).changes).toEqual([`register ${id}`, 'release shop']);
  expect(hasPlanted(shop)).toBe(false);
  // This machine has started that job, so its result counts.
  await shop.useToken();
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  shop.write({ 'node_modules/a/binding.gyp': '{}' }).node.batch = 'failed';
  expect((await shop.run('deploy')).error).toContain('\\u001b]0;title\\u0007');
});

test('the output of a pre-deploy step is only text', async () => {
  const shop = await Shop.create({ release: 'migrate' });
  shop.node.logs = { stdout: '\u001b[31mred\u001b[2J', stderr: '\u001b[31mred\u001b[2J' };
  const { out, error } = await shop.succeed('deploy');
  for (const text of [out, error]) expect(text).toContain('red\\u001b[2J');
});
