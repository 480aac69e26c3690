import { expect, test } from '@jest/globals';
import { existsSync } from 'node:fs';
import { Shop } from '../testing/shop.js';

/** Returns the given paths that the release has, each below the name of its part. */
async function shipped(shop: Shop, paths: readonly string[], flags = ''): Promise<readonly string[]> {
  await shop.succeed(`deploy -output ${flags}`);
  return paths.filter((path) => existsSync(`${shop.directory}/.steppe-release/${path}`));
}

test('a standalone build has its assets and no cache, and its dependencies only for other commands', async () => {
  const manifest = { dependencies: { next: '*' } };
  const shop = (await Shop.create({}, manifest)).write({
    'node_modules/next/package.json': '{}',
    '.next/standalone/server.js': '',
    '.next/static/a.js': '',
    '.next/cache/b': '',
  });
  const [asset, cache, next] = ['app/.next/standalone/.next/static/a.js', 'app/.next/cache', 'dependencies'] as const;
  const all = [asset, cache, next];
  expect(await shipped(shop, all)).toEqual([asset]);
  expect(await shipped(shop.configure({ release: 'a' }, manifest), all)).toEqual([asset, next]);
});

test('a loader that a script names goes along, with the configurations that it reads', async () => {
  const manifest = { scripts: { seed: 'tsx seed.ts' }, devDependencies: { tsx: '*', '@acme/base': '*', other: '*' } };
  const shop = (await Shop.create({ release: 'npm run seed || true' }, manifest)).write({
    'node_modules/tsx/package.json': '{ "name": "tsx", "bin": "cli.js" }',
    'node_modules/tsx/cli.js': '',
    'node_modules/@acme/base/package.json': '{}',
    'node_modules/other/package.json': '{}',
    'tsconfig.json': '{ "extends": "./shared" }',
    'shared.json': '{ "extends": ["@acme/base/tsconfig.json"] }',
  });
  const paths = ['tsx', '@acme/base', 'other'].map((name) => `dependencies/node_modules/${name}`);
  expect(await shipped(shop, paths)).toEqual(paths.slice(0, 2));
});

test.each([
  ['vite', ['--assets=assets']],
  ['astro', ['--assets=_astro', '--all-pages']],
])('a site of %s serves only its own directory', async (framework, flags) => {
  const shop = await Shop.create({ entry: 'dist' }, { devDependencies: { [framework]: '*' } });
  await shop
    .write({ 'index.html': '', 'dist/index.html': '', 'dist/assets/a': '', 'dist/_astro/a': '' })
    .succeed('deploy');
  expect(shop.task().Config?.['args']).toEqual(['site', '${NOMAD_TASK_DIR}/app/dist', ...flags]);
  expect(shop.task().Artifacts?.at(-1)?.RelativeDest).toContain('local/helper');
  expect(await shop.run('deploy -entry=.')).toMatchObject({ code: 1, changes: [] });
});
