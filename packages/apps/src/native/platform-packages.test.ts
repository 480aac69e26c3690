import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { readEntry, readPackage, relativeName } from '#workstation';
import { appError } from '../errors.js';
import { readInstallation } from '../project/packages.js';
import { listRelease } from '../project/release.js';
import { checkModules } from './check-modules.js';
import { findNativeModules } from './native-modules.js';
import { assumedSystem } from './node-systems.js';
import { exchangePackages } from './platform-packages.js';
import { choosePrebuilt, originalFinder } from './prebuilt-binaries.js';
import { ReleaseFiles } from './release-files.js';

type Files = Record<string, string | Buffer>;

const AMD64 = assumedSystem('linux/amd64');
const MACH_O = Buffer.from('cffaedfe0c000001', 'hex');
const ELF = Buffer.from(`7f454c460201${'00'.repeat(12)}3e00`, 'hex');
const NAMES = ['a-darwin-arm64', 'a-linux-x64-gnu', 'a-linux-x64-musl', 'a-linux-arm64-gnu', 'a-wasm32'];

function manifestOf(name: string, version = '1.0.0'): string {
  const [, os, cpu] = name.split('-');
  const optionalDependencies = Object.fromEntries(NAMES.map((each) => [each, version]));
  return JSON.stringify({
    name,
    version,
    ...(name === 'a' ? { optionalDependencies, bin: 'cli' } : { os: [os], cpu: [cpu] }),
  });
}

const installed = (parent: string, names = ['a', 'a-darwin-arm64'], version?: string): Files =>
  Object.fromEntries(names.map((name) => [`${parent}node_modules/${name}/package.json`, manifestOf(name, version)]));

async function fetchPackage(name: string, version: string): Promise<Buffer> {
  if (version === '9.0.0') throw appError('APP_DOWNLOAD_FAILED', 'not found');
  const files = Object.entries({ 'package.json': manifestOf(name, version), cli: 'script', '../outside': '' });
  return gzipSync(
    await packTar(files.map(([file, body]) => ({ header: { name: `package/${file}`, size: body.length }, body }))),
  );
}

async function fit(given: Files, systems = [AMD64]) {
  const root = writeFiles(createTempDirectory(), {
    'package.json': '{ "optionalDependencies": { "a": "1" }, "peerDependencies": { "b": "1" } }',
    'out/main.js': '',
    ...given,
  });
  const installation = readInstallation(readPackage(root));
  const isSelfContained = Object.keys(given).some((name) => name.startsWith('out/'));
  const files = new ReleaseFiles(listRelease(installation, { module: join(root, 'out/main.js'), isSelfContained }));
  const failures = await exchangePackages({ files, systems, fetchPackage, part: 'added' }, installation);
  choosePrebuilt(files, systems, originalFinder(installation));
  const texts = new Map(
    files.entries.map((each) => [
      relativeName(root, each.path),
      each.type === 'file' ? readEntry(each).toString() : '',
    ]),
  );
  const variants = [
    ...new Set([...texts.keys()].flatMap((name) => /^.*node_modules\/(?:a-[^/]+|outside)/.exec(name) ?? [])),
  ];
  return {
    texts,
    variants,
    warnings: [...failures, ...checkModules(findNativeModules(files), systems, 'sandbox').warnings],
  };
}

test.each<[string, Files, string[]]>([
  ['a flat installation', installed(''), ['']],
  [
    'the store of pnpm',
    {
      ...installed('node_modules/.pnpm/a/', ['a']),
      ...installed('node_modules/.pnpm/mac/', ['a-darwin-arm64']),
      'node_modules/a': '-> .pnpm/a/node_modules/a',
      'node_modules/.pnpm/a/node_modules/a-darwin-arm64': '-> ../../mac/node_modules/a-darwin-arm64',
    },
    ['node_modules/.pnpm/a/'],
  ],
  [
    'two versions',
    {
      ...installed(''),
      ...installed('node_modules/b/', undefined, '2.0.0'),
      'node_modules/b/package.json': '{ "dependencies": { "a": "2" } }',
    },
    ['', 'node_modules/b/'],
  ],
  ['the output of a build', { ...installed(''), ...installed('out/') }, ['out/']],
  ['a bundle that has inlined the library', { ...installed(''), ...installed('out/', ['a-darwin-arm64']) }, ['out/']],
  ['an output that loads no binary', { ...installed(''), ...installed('out/', ['a']) }, []],
])('the packages of %s are exchanged', async (_, files, parents) => {
  expect(await fit(files)).toMatchObject({
    variants: parents.map((each) => `${each}node_modules/a-linux-x64-gnu`),
    warnings: [],
  });
});

test('each processor and C library gets its package', async () => {
  const systems = [AMD64, { ...AMD64, libc: 'musl' }, assumedSystem('linux/arm64')];
  expect(await fit(installed('', ['a', 'a-linux-x64-gnu']), systems)).toMatchObject({
    variants: NAMES.slice(1, 4).map((name) => `node_modules/${name}`),
    warnings: [],
  });
});

test('without a package for the nodes, the warning stays', async () => {
  expect((await fit(installed('', undefined, '9.0.0'))).warnings.join()).toMatch(/not found.*built for darwin/);
  expect((await fit(installed(''), [assumedSystem('linux/s390x')])).warnings.join()).toContain('will not load');
});

test('a command that the install script has replaced is portable again', async () => {
  expect((await fit({ ...installed(''), 'node_modules/a/cli': MACH_O })).texts.get('node_modules/a/cli')).toBe(
    'script',
  );
});

test('a copied package gets its prebuilt binary, and loses the one that would hide it', async () => {
  const { texts } = await fit({
    'node_modules/a/package.json': '{ "name": "a" }',
    'node_modules/a/prebuilds/linux.node': ELF,
    'out/node_modules/a/package.json': '{ "name": "a" }',
    'out/node_modules/a/build/Release/a.node': MACH_O,
  });
  expect([...texts.keys()].filter((name) => name.endsWith('.node'))).toEqual([
    'out/node_modules/a/prebuilds/linux.node',
  ]);
});
