import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = new URL('../../../', import.meta.url);

interface Difference {
  readonly subject: string;
  readonly test: { readonly file: string; readonly name: string };
}

const topics = JSON.parse(readFileSync(new URL('docs/reference/differences.json', root), 'utf8')) as Readonly<
  Record<string, readonly Difference[]>
>;
const differences = Object.values(topics).flat();

test.each(differences)('$subject: the test of the difference exists', ({ test: { file, name } }) => {
  expect(readFileSync(new URL(file, root), 'utf8')).toContain(`'${name}'`);
});

test('the rendered list is up to date', async () => {
  const check = new Program(fileURLToPath(new URL('scripts/differences.mjs', root)), ['--check']);
  expect([await check.exit, check.output]).toEqual([0, '']);
});

test('no two differences have the same subject', () => {
  const subjects = differences.map(({ subject }) => subject);
  expect(subjects.filter((subject, index) => subjects.indexOf(subject) !== index)).toEqual([]);
});

test('the page shows no placeholders of test names', () => {
  const lines = readFileSync(new URL('docs/reference/differences.md', root), 'utf8').split('\n');
  expect(lines.filter((line) => /%[sdifjop#]/.test(line))).toEqual([]);
});
