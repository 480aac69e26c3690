import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const BASE = ['@steppe/runtime', '@steppe/values', 'lru-cache', 're2js'];
const HCL = ['@steppe/hcl', '@steppe/values', 'bcryptjs', 'ipaddr.js', 'lru-cache', 'picomatch', 're2js', 'yaml'];
const DOMAIN = [...HCL, 'valibot'];

/** What installing a package installs besides. A new entry costs every user of that package. */
const INSTALLED: Readonly<Record<string, readonly string[]>> = {
  acl: [...BASE, ...DOMAIN, '@steppe/domain', '@noble/hashes'],
  api: [],
  domain: DOMAIN,
  gossip: [...BASE, 'ipaddr.js'],
  'log-stream': [...BASE, 'sonic-boom', 'atomic-sleep'],
  profiling: [...BASE, '@jridgewell/sourcemap-codec', 'pprof-format'],
  scheduler: [...BASE, ...DOMAIN, '@steppe/domain'],
};

function readDependencies(directory: string): readonly string[] {
  const manifest = readFileSync(join(directory, 'package.json'), 'utf8');
  const { dependencies = {} } = JSON.parse(manifest) as { readonly dependencies?: object };
  // pnpm puts the dependencies of a library beside it.
  const modules = /^.*\/node_modules(?=\/)/.exec(directory.slice(root.length))?.[0];
  const base = modules === undefined ? join(directory, 'node_modules') : join(root, modules);
  return Object.keys(dependencies).flatMap((name) => [name, ...readDependencies(realpathSync(join(base, name)))]);
}

test.each(Object.entries(INSTALLED))('%s installs only the expected packages', (name, expected) => {
  expect(new Set(readDependencies(join(root, 'packages', name)))).toEqual(new Set(expected));
});

test.each(Object.entries(INSTALLED))(
  'importing %s loads no parser or library that it may never need',
  (name, installed) => {
    const script = join(root, 'scripts/loaded-files.mjs');
    const options = { cwd: join(root, 'packages', name), encoding: 'utf8' } as const;
    const files = execFileSync(process.execPath, [script, `@steppe/${name}`], options).split('\n');
    const loads = (pattern: RegExp): readonly string[] => files.filter((file) => pattern.test(file));
    expect(loads(new RegExp(`/packages/${name}/dist/index.js$`))).toHaveLength(1);
    expect(loads(/\/node_modules\/(re2js|yaml|bcryptjs|picomatch|inversify|valibot)\//)).toEqual([]);
    if (!installed.includes('@steppe/hcl')) expect(loads(/\/packages\/(domain|hcl)\/dist\//)).toEqual([]);
  },
);
