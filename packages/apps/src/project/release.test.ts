import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join, relative } from 'node:path';
import { readPackage } from '#workstation';
import { findNativeModules, runsOn } from '../native/native-modules.js';
import { ReleaseFiles } from '../native/release-files.js';
import { readInstallation } from './packages.js';
import { listRelease } from './release.js';

const MANIFEST = { dependencies: { a: '1' }, optionalDependencies: { absent: '1' }, devDependencies: { tool: '1' } };

function list(files: Record<string, string | Uint8Array>) {
  const own = { 'package.json': JSON.stringify(MANIFEST), 'main.js': '', 'node_modules/tool/package.json': '{}' };
  const project = readPackage(writeFiles(createTempDirectory(), { ...own, ...files }));
  const installation = readInstallation(project);
  const release = listRelease(installation, {
    module: join(project.directory, 'main.js'),
  });
  const names = (part: string) =>
    release.parts
      .get(part)
      ?.entries.flatMap(({ type, path }) => (type === 'directory' ? [] : relative(release.root, path)))
      .toSorted();
  return {
    names,
    localData: release.localData.map(({ path }) => relative(release.root, path)),
    modules: findNativeModules(new ReleaseFiles(release)),
  };
}

test('a release has source maps and nested dependencies, but no development tools or ignored files', () => {
  const dependencies = {
    'node_modules/a/node_modules/b/package.json': '{ "peerDependencies": { "a": "1" } }',
    'node_modules/a/package.json': '{ "dependencies": { "b": "1" } }',
  };
  const ignored = { '.steppeignore': 'data/\r\n.*\r\n', 'data/a': '', 'ui/node_modules/c/index.js': '' };
  const { names } = list({ ...dependencies, ...ignored, 'main.js.map': '', 'ui/package.json': '{}' });
  expect(names('app')).toEqual(['main.js', 'main.js.map', 'package.json', 'ui/package.json']);
  expect(names('dependencies')).toEqual(Object.keys(dependencies));
});

test('the links of pnpm go along, including hoisted ones', () => {
  const files = {
    'node_modules/.pnpm/a@1/node_modules/a/package.json': '{ "name": "a" }',
    'node_modules/.pnpm/node_modules/a': '-> ../a@1/node_modules/a',
    'node_modules/a': '-> .pnpm/a@1/node_modules/a',
  };
  expect(list(files).names('dependencies')).toEqual(Object.keys(files));
});

test.each([
  [{ 'pnpm-lock.yaml': '' }, 'is not installed. Run `pnpm install`'],
  [{ '.pnp.cjs': '', 'yarn.lock': '' }, 'Set `nodeLinker: node-modules` in .yarnrc.yml'],
  [{ 'package.json': '{}', '.steppeignore': '!../absent' }, 'adds ../absent, which does not exist'],
  [{ 'package.json': '{}', '.steppeignore': '*.js' }, 'main.js is ignored'],
  [{ 'package.json': '{}', data: '-> ../data' }, 'outside of the upload'],
  [{ 'package.json': '{,' }, 'package.json: it is not JSON'],
])('a project with %j is refused', (files, problem) => {
  expect(() => list(files)).toThrow(problem);
});

test('native modules are known by their headers, or else by their manifests', () => {
  const { modules } = list({
    'node_modules/a/package.json': '{ "name": "a", "dependencies": { "b": "1" } }',
    'node_modules/a/linux.node': Buffer.from(`7f454c460201${'00'.repeat(12)}b700`, 'hex'),
    'node_modules/a/mac.node': Buffer.from('cffaedfe0c000001', 'hex'),
    'node_modules/b/package.json': '{ "name": "b", "cpu": ["x64"] }',
  });
  const fitting = (target: string) => modules.filter((each) => runsOn(each, target)).map(({ name }) => name);
  expect(['linux/arm64', 'darwin/arm64', 'linux/amd64', 'linux/*'].map(fitting)).toEqual([
    ['a'],
    ['a'],
    ['b'],
    ['a', 'b'],
  ]);
});

const LOCAL_DATA = {
  'package.json': '{}',
  '.aws/credentials': '',
  '.netrc': '',
  'app.db': 'SQLite format 3\0',
  'app.db-wal': '',
  'keys/jwt.pem': '-----BEGIN PRIVATE KEY-----',
  'pglite/PG_VERSION': '',
};
const NAMED = ['.aws/credentials', '.netrc', 'app.db', 'keys/jwt.pem', 'pglite'];

test('databases and credentials are named and left out, and a rule for other files does not add them', () => {
  const { names, localData } = list({ ...LOCAL_DATA, '.env': '', '.steppeignore': '!keys/**\n!keys\n!.*' });
  expect(names('app')).toEqual(['.steppeignore', 'main.js', 'package.json']);
  expect(localData).toEqual(NAMED);
});

test('the secret of an OAuth client is left out, but not its translation', () => {
  const files = {
    'a.json': '{"client_secret":"Zk3a9fQ2mX7pL0vR"}',
    'de.json': '{"client_secret":"Clientgeheimnisse"}',
  };
  expect(list({ 'package.json': '{}', ...files }).localData).toEqual(['a.json']);
});

test('.steppeignore adds files and packages back, with their commands', () => {
  const { names, localData } = list({
    ...LOCAL_DATA,
    '.env.production': '',
    '.steppeignore': '!*.db\n!/keys/jwt.pem\n!.env.production\n!node_modules/tool',
    'node_modules/tool/package.json': '{ "name": "tool", "bin": "cli.js" }',
    'node_modules/tool/cli.js': '',
  });
  expect(names('app')).toEqual(expect.arrayContaining(['.env.production', 'app.db', 'app.db-wal', 'keys/jwt.pem']));
  expect(names('dependencies')).toEqual([
    'node_modules/.bin/tool',
    'node_modules/tool/cli.js',
    'node_modules/tool/package.json',
  ]);
  expect(localData).toEqual(['.aws/credentials', '.netrc', 'pglite']);
});

test('the links in the output of a build go along, with their packages', () => {
  const { names } = list({
    'package.json': '{}',
    '.next/package.json': '{ "type": "commonjs" }',
    '.next/node_modules/tool-1f': '-> ../../node_modules/tool',
  });
  expect(names('app')).toContain('.next/node_modules/tool-1f');
  expect(names('dependencies')).toEqual(['node_modules/tool/package.json']);
});

test('each kind of database is left out with its journals, but not files that only resemble one', () => {
  const kept = {
    'a.db-notes': '',
    'a.db2': 'text',
    'lmdb.txt': '',
    'only/CURRENT': '',
    'other/LOCK': '',
    'package.json': '{}',
  };
  const { names, localData } = list({
    ...kept,
    'a.db': 'SQLite format 3\0',
    'a.db-journal': '',
    'a.db-shm': '',
    duck: '12345678DUCK',
    'dump.rdb': 'REDIS0011',
    'level/CURRENT': '',
    'level/LOCK': '',
    'lmdb/data.mdb': '',
  });
  expect(localData).toEqual(['a.db', 'duck', 'dump.rdb', 'level', 'lmdb']);
  expect(names('app')).toEqual([...Object.keys(kept), 'main.js'].toSorted());
});

test('private files, profiles and staged releases stay here', () => {
  const files = [
    '.env',
    'api/.env.local',
    '.env.public',
    '.git/config',
    '.npmrc',
    '.steppe-release/app/a',
    '.yarn/cache/a.zip',
    'steppe-heap-20260102-1.heapsnapshot',
  ];
  const { names } = list({
    ...Object.fromEntries(files.map((name) => [name, ''])),
    'package.json': '{}',
    '.steppeignore': '!.env.public',
  });
  expect(names('app')).toEqual(['.steppeignore', 'main.js', 'package.json', '.env.public'].toSorted());
});
