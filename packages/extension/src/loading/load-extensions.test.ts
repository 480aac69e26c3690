import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/runtime/simulation';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { loadExtensions } from './load-extensions.js';
import { resolveModule } from './resolve-module.js';

const WHERE = { runsIn: 'cli', roles: { server: false, client: false } } as const;
const directory = createTempDirectory();

function write(file: string, text = ''): string {
  const path = join(directory, file);
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  writeFileSync(path, text, { mode: 0o644 });
  return path;
}

test.each([
  ['main', { main: 'lib/entry.js' }, ''],
  ['imported', { exports: { require: './other.js', import: './lib/entry.js' } }, ''],
  ['required', { exports: { require: './lib/entry.js' } }, ''],
  ['@acme/subpath', { exports: { './policy': './lib/entry.js' } }, '/policy'],
])('the package %s is found from a directory below, and by its path', (name, fields, subpath) => {
  write(`node_modules/${name}/package.json`, JSON.stringify({ name, version: '1.0.0', ...fields }));
  const expected = { module: write(`node_modules/${name}/lib/entry.js`), package: { name, version: '1.0.0' } };
  expect(resolveModule({ module: name + subpath, directory: join(directory, 'conf.d') })).toEqual(expected);
  if (subpath === '') expect(resolveModule({ module: `./node_modules/${name}`, directory })).toEqual(expected);
});

test('a file is found by its path, its name and its URL', () => {
  const file = write('a #b.mjs');
  for (const module of [file, './a #b.mjs', 'a #b.mjs', pathToFileURL(file).href]) {
    expect(resolveModule({ module, directory })).toEqual({ module: file });
  }
});

test('the error for an unknown name says where it was looked up', () => {
  expect(() => resolveModule({ module: 'nothing', directory })).toThrow(
    `no package "nothing" in node_modules of ${directory}`,
  );
});

test.each([
  ['object', '{}', 'must be a function'],
  ['nothing', '() => {}', 'must return a ContainerModule or a list of them, but returned undefined'],
  ['list', '() => [() => {}]', 'but returned a list with a value of type function'],
  ['rejects', "() => Promise.reject('no licence')", 'extension "rejects": no licence'],
  ['null', '() => { throw null; }', 'extension "null": threw null'],
  ['cause', "() => { throw new Error('fetch failed', { cause: 'refused' }); }", 'fetch failed: refused'],
])('the extension "%s" is refused', async (name, source, problem) => {
  const module = write(`${name}.mjs`, `export default ${source};`);
  await expect(loadExtensions([{ name, module, config: {} }], WHERE)).rejects.toThrow(problem);
});

test('a CommonJS module may have a default export, and cannot change the configuration', async () => {
  const module = write('compiled.cjs', 'exports.default = ({ config }) => { config.list.push(1); return []; };');
  const source = { name: 'compiled', module, config: { list: [] } };
  expect(await loadExtensions([source], WHERE)).toEqual([{ ...source, config: { list: [] }, modules: [] }]);
});

test('a promise that never settles fails after 30 seconds', async () => {
  const clock = new SimClock();
  const module = write('waits.mjs', 'export default () => new Promise(() => {});');
  const onLoading = (): void => queueMicrotask(() => void clock.advance(30_000));
  await expect(loadExtensions([{ name: 'waits', module, config: {} }], WHERE, { clock, onLoading })).rejects.toThrow(
    'extension "waits": did not load within 30s',
  );
});
