import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import type { Differences } from './differences.js';

const root = new URL('../../../', import.meta.url);

const topics = JSON.parse(readFileSync(new URL('docs/reference/differences.json', root), 'utf8')) as Differences;
const differences = Object.values(topics).flat();

test.each(differences)('$subject: the test of the difference exists', ({ test: { file, name } }) => {
  expect(readFileSync(new URL(file, root), 'utf8')).toContain(`'${name}'`);
});

test('no two differences have the same subject', () => {
  const subjects = differences.map(({ subject }) => subject);
  expect(subjects.filter((subject, index) => subjects.indexOf(subject) !== index)).toEqual([]);
});

test('the page shows no placeholders of test names', () => {
  const lines = readFileSync(new URL('docs/reference/differences.md', root), 'utf8').split('\n');
  expect(lines.filter((line) => /%[sdifjop#]/.test(line))).toEqual([]);
});
