import { expect, test } from '@jest/globals';
import { defaultAgentConfig } from '@steppe/config';
import type { ConsoleEntry } from '@steppe/extension';
import { silentLogger } from '@steppe/runtime';
import { readFileSync } from 'node:fs';
import { ConsoleEntries } from './console-entries.js';
import { buildServiceLinks } from './service-links.js';

const entry = (fields: object): ConsoleEntry => ({ name: 'a', title: 'A', url: 'https://wiki.example/', ...fields });
const page = (module: unknown): ConsoleEntry => entry({ url: undefined, page: module });

test('entries are sorted by their order', () => {
  const { all } = new ConsoleEntries([entry({ order: 1 }), entry({ name: 'b' })]);
  expect(all.map(({ name, group }) => `${group} ${name}`)).toEqual(['Extensions b', 'Extensions a']);
});

test.each([import.meta.filename, import.meta.url, new URL(import.meta.url)])('a page is read from %s', (file) => {
  const entries = new ConsoleEntries([page({ file })]);
  expect(entries.module(entries.all[0]?.module ?? '')).toEqual(readFileSync(import.meta.filename));
});

test('the file name of a page depends only on its name and source', () => {
  const names = ['one', 'one', 'two'].map((source) => new ConsoleEntries([page({ source })]).all[0]?.module);
  expect(names[0]).toMatch(/^a-[\da-f]{32}\.js$/);
  expect(names.map((name) => name === names[0])).toEqual([true, true, false]);
});

test.each([
  [entry({ name: '../a' }), "got '../a'"],
  [entry({ title: ' ' }), 'console entry "a": it needs a title'],
  [entry({ group: '' }), '"group"'],
  [entry({ order: 'first' }), '"order"'],
  [entry({ url: 'data:text/html,a' }), 'begin with http:// or https://'],
  [entry({ url: 'https:jobs' }), 'begin with http:// or https://'],
  [entry({ url: 'https://me:secret@wiki.example' }), 'must not contain credentials'],
  [entry({ url: undefined }), 'either "url" or "page"'],
  [entry({ page: { source: 'a' } }), 'either "url" or "page"'],
  [entry({ requires: 'AgentRaed' }), 'AgentRaed'],
  [entry({ requires: ['AgentRead'] }), '"requires" must be'],
  [page('a.js'), 'either "file" or "source"'],
  [page({ file: 'a.js' }), 'a.js is not an absolute path'],
  [page({ file: 0 }), 'must be a path or a URL'],
  [page({ file: '/no/such/page.js' }), 'console entry "a": cannot read the page: ENOENT'],
])('%j is refused', (wrong, told) => {
  expect(() => new ConsoleEntries([wrong])).toThrow(told);
});

test('names are unique', () => {
  expect(() => new ConsoleEntries([entry({}), entry({})])).toThrow('share the key "a"');
});

test('an invalid ui_url is logged and left out', () => {
  const warnings: string[] = [];
  const ui = { ...defaultAgentConfig().ui, consul: { uiUrl: 'consul:8500' }, vault: { uiUrl: 'https://vault/ui' } };
  const links = buildServiceLinks(ui, { ...silentLogger, warn: (message) => void warnings.push(message) });
  expect([links.map(({ url }) => url), warnings]).toEqual([['https://vault/ui'], ['ignoring ui.consul.ui_url']]);
});
