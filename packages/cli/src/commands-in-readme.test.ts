import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMANDS } from './commands.js';

const readme = readFileSync(join(import.meta.dirname, '../README.md'), 'utf8');
const rows = readme.split('\n').filter((line) => line.startsWith('| `'));

test.each(COMMANDS.map(({ name }) => name))('the README lists %s', (name) => {
  const words = name.split(' ');
  const row = rows.find((line) => words.every((word) => new RegExp(`[\`| ]${word}\\b`).test(line)));
  expect(row).toBeDefined();
});
