import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { expectGenerated } from './expect-generated.js';

const { saveResult, updatePages } = (await import(join(root, 'bench/results-page.mjs'))) as {
  readonly saveResult: (root: string, name: string, result: string, machine: string) => void;
  readonly updatePages: (root: string, names: readonly string[]) => void;
};

const PAGE = 'docs/benchmarks.md';
const PAGES = ['README.md', PAGE];
const NAMES = readdirSync(join(root, 'bench/src'))
  .filter((file) => file.endsWith('.bench.ts'))
  .map((file) => basename(file, '.bench.ts'));
const MACHINE = '8 × CPU 1.5 GHz, Node v20';

let copy: string;

beforeEach(() => {
  copy = createTempDirectory();
  for (const path of [...PAGES, 'bench/results']) cpSync(join(root, path), join(copy, path), { recursive: true });
});

const read = (path: string, directory = copy): string => readFileSync(join(directory, path), 'utf8');

function recordLeader(nomadWrites: string, note = ''): void {
  const result = [
    '| three servers | Steppe | Nomad |',
    '| --- | --- | --- |',
    `| namespaces written per second by 32 writers | 1000 | ${nomadWrites} |`,
    '| time until the next leader has written, median of 6 | 2.0 s | 5.0 s |',
    '',
    note,
  ];
  saveResult(copy, 'leader', result.join('\n'), MACHINE);
  updatePages(copy, NAMES);
}

test.each(PAGES)('%s has every figure, as the raw results record it', (page) => {
  updatePages(copy, NAMES);
  expectGenerated(page, read(page));
  expect(read(page)).not.toContain('not measured');
});

test('the README has at most six figures, with wins and losses, and the page repeats no figure', () => {
  const rowsOf = (page: string): readonly string[] => read(page).match(/^\|.*bench\/results.*$/gm) ?? [];
  const headlines = rowsOf('README.md');
  expect(headlines.length).toBeLessThanOrEqual(6);
  for (const verdict of ['better', 'worse']) expect(headlines.join()).toContain(verdict);
  expect(rowsOf(PAGE)).toEqual([...new Set(rowsOf(PAGE))]);
});

test('a benchmark replaces its own result, and no other', () => {
  saveResult(copy, 'http', 'http is faster\n', MACHINE);
  updatePages(copy, NAMES);
  expect(read('bench/results/http.md')).toBe(
    `# http\n\nMeasured with \`npm run bench -- http\` on ${MACHINE}.\n\nhttp is faster\n`,
  );
  expect(read('bench/results/rpc.md')).toBe(read('bench/results/rpc.md', root));
});

test('a new result takes its place in the order, and one without a benchmark disappears', () => {
  for (const name of ['rpc', 'new', 'acl']) saveResult(copy, name, 'fast', MACHINE);
  updatePages(copy, ['acl', 'new', 'rpc']);
  expect(read(PAGE).match(/(?<=\[)(?:acl|http|new|rpc)(?=\])/g)).toEqual(['acl', 'new', 'rpc']);
  expect(existsSync(join(copy, 'bench/results/http.md'))).toBe(false);
});

test('the page names the machine of each result', () => {
  recordLeader('1500');
  expect(read(PAGE)).toContain(`| ${MACHINE} | [leader](../bench/results/leader.md) |`);
  for (const name of NAMES) saveResult(copy, name, 'new', '4 × other');
  updatePages(copy, NAMES);
  expect(read(PAGE).match(/(?<=^\| )\d+ × [^|]+/gm)).toEqual(['4 × other ']);
});

test.each([
  ['1,500', '1.5 × worse'],
  ['1,040', 'about the same'],
  ['500', '2 × better'],
  ['0', 'better'],
])('the page calls a rate of 1,000 beside one of %s "%s"', (nomad, verdict) => {
  recordLeader(nomad);
  const rest = `bench/results/leader.md) | ${nomad} per second | ${verdict} |`;
  expect(read(PAGE)).toContain(`32 writers | [1,000 per second](../${rest}`);
});

test('a shorter time is better', () => {
  recordLeader('1500');
  expect(read(PAGE)).toContain('| [2.0 s](../bench/results/leader.md) | 5.0 s | 2.5 × better |');
});

test('a time is better than one that never ends, by no factor', () => {
  const row = '| lists: normal again after the load | 2.0 s | never: killed |';
  saveResult(copy, 'overload', `| measurement | Steppe | Nomad |\n| --- | --- | --- |\n${row}`, MACHINE);
  updatePages(copy, NAMES);
  expect(read(PAGE)).toContain('| [2.0 s](../bench/results/overload.md) | never: killed | better |');
});

test('a figure that was not measured beside Nomad has no verdict', () => {
  recordLeader('–');
  expect(read(PAGE)).toContain('| Writes of namespaces on three servers, 32 writers | not measured |  |  |');
});

test('a note replaces outdated figures until their benchmark runs again', () => {
  recordLeader('500', '**Outdated.** Writes have become slower.');
  expect(read(PAGE)).toContain('\nWrites have become slower.\n');
  expect(read(PAGE)).not.toContain('Writes of namespaces');
  recordLeader('1500');
  expect(read(PAGE)).not.toContain('Writes have become slower.');
  expect(read(PAGE)).toContain('Writes of namespaces');
});
