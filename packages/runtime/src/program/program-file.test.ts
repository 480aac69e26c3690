import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { programFile } from './program-file.js';

const IN_PACKAGE = 'node_modules/@acme/parts/programs/parser.js';
let directory = '';
beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), 'steppe-programs-')));
});
afterEach(() => rmSync(directory, { recursive: true }));

const write = (file: string): void => {
  mkdirSync(dirname(join(directory, file)), { recursive: true });
  writeFileSync(join(directory, file), '');
};
const find = (): string =>
  programFile({ packageName: '@acme/parts', name: 'parser', from: pathToFileURL(join(directory, 'app.mjs')).href });

test.each([
  [['parser.mjs', IN_PACKAGE], 'parser.mjs'],
  [['parser.js', IN_PACKAGE], IN_PACKAGE],
  [['parser.js'], 'parser.js'],
])('among %j, the program is %s', (files, found) => {
  files.forEach(write);
  expect(find()).toBe(join(directory, found));
});

test('names the entry point if the program is missing', () => {
  expect(find).toThrow(
    `the program ${join(directory, 'parser.mjs')} is missing: bundle it from the entry point @acme/parts/programs/parser`,
  );
});
