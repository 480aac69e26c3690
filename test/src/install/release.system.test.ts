// @needs registry
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { copyFileSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isPrerelease, version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';
import { LocalRegistry } from './local-registry.js';
import { INSTALL_TIMEOUT_MS, Project, TARBALLS, tarballs } from './project.js';

const registry = new LocalRegistry();
const project = new Project();
let url = '';
beforeAll(async () => {
  url = await registry.start();
  project.write('.npmrc', `@steppe:registry=${url}\n//${new URL(url).host}/:_authToken=any\n`);
});
afterAll(async () => {
  await project.delete();
});

/** Publishes some of the tarballs, because npm takes seconds for each. */
function release(...names: readonly string[]): Promise<string> {
  const packed = JSON.parse(readFileSync(join(TARBALLS, 'packages.json'), 'utf8')) as { readonly name: string }[];
  project.write('some/packages.json', JSON.stringify(packed.filter(({ name }) => names.includes(name))));
  for (const file of tarballs()) copyFileSync(file, join(project.directory, 'some', basename(file)));
  const program = join(root, 'scripts/packaging/main.mjs');
  return project.run(process.execPath, program, 'release', 'some', `--registry=${url}`);
}

test(
  'a release publishes packages after their dependencies, and leaves out versions that the registry has',
  async () => {
    const first = ['@steppe/values', '@steppe/hcl'];
    await release(...first);
    const output = await release('@steppe/acl', '@steppe/domain', '@steppe/runtime', ...first);
    expect(output).toContain(`@steppe/hcl ${version} is already published`);
    expect(registry.published.toSorted()).toEqual(
      [...first, '@steppe/acl', '@steppe/domain', '@steppe/runtime'].toSorted(),
    );
    expect(registry.published.at(-1)).toBe('@steppe/acl');
    expect(await (await fetch(`${url}/@steppe/acl`)).json()).toHaveProperty('dist-tags', {
      [isPrerelease ? 'next' : 'latest']: version,
    });
  },
  INSTALL_TIMEOUT_MS,
);

test(
  'pnpm installs packages from the registry, and they work together',
  async () => {
    const pnpm = join(root, 'node_modules/.bin/pnpm');
    await project.run(
      pnpm,
      'add',
      `@steppe/acl@${version}`,
      `@steppe/runtime@${version}`,
      'inversify',
      'reflect-metadata',
    );
    const program = "import('@steppe/acl/di').then(({ aclModule }) => console.log(typeof aclModule.id))";
    expect(await project.run(process.execPath, '-e', program)).toBe('number\n');
  },
  INSTALL_TIMEOUT_MS,
);
