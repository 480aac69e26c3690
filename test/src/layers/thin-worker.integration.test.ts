import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const SERVER_PACKAGES = ['region', 'scheduler', 'gossip', 'etcd-members', 'state', 'server-role', 'agent'];
const SERVER_PROGRAMS = ['etcd-keeper.mjs', 'parser-thread.mjs', 'scheduler-thread.mjs'];

const bundleOf = (app: string): string => join(root, 'apps', app, 'dist/bundle');

/** The source files of a bundle, from its source maps. */
function readSources(app: string): readonly string[] {
  const bundle = bundleOf(app);
  return readdirSync(bundle)
    .filter((name) => name.endsWith('.mjs.map'))
    .flatMap((name) => (JSON.parse(readFileSync(join(bundle, name), 'utf8')) as { sources: string[] }).sources)
    .map((source) => relative(root, resolve(bundle, source)).replaceAll('\\', '/'));
}

function findServerParts(app: string) {
  const sources = readSources(app);
  return {
    packages: SERVER_PACKAGES.filter((name) => sources.some((source) => source.startsWith(`packages/${name}/`))),
    programs: SERVER_PROGRAMS.filter((name) => readdirSync(bundleOf(app)).includes(name)),
    hasHandlers: sources.some((source) => /^packages\/region-api\/.*handlers\.ts$/.test(source)),
  };
}

test("the worker's bundle has no package, program or handler of the server role", () => {
  expect(findServerParts('worker')).toEqual({ packages: [], programs: [], hasHandlers: false });
});

test("the same check finds them all in the server's bundle", () => {
  expect(findServerParts('server')).toEqual({
    packages: SERVER_PACKAGES,
    programs: SERVER_PROGRAMS,
    hasHandlers: true,
  });
});

test("the worker has no chunk so large that the parser's memory would stay resident", () => {
  const bundle = bundleOf('worker');
  const isLarge = (name: string): boolean => name.endsWith('.mjs') && statSync(join(bundle, name)).size > 900_000;
  expect(readdirSync(bundle).filter(isLarge)).toEqual([]);
});
