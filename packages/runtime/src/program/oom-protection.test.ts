import { afterAll, expect, test } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withoutOomProtection } from './oom-protection.js';

const directory = mkdtempSync(join(tmpdir(), 'steppe-oom-'));
const file = join(directory, 'oom_score_adj');
const score = (): number => Number(readFileSync(file, 'utf8'));
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  [-900, 0],
  [0, 0],
  [500, 500],
])('a process with the score %d passes on %d, and keeps its own', (own, inherited) => {
  writeFileSync(file, `${own}\n`);
  expect([withoutOomProtection(score, file), score()]).toEqual([inherited, own]);
});

test('the protection returns after a failed start', () => {
  writeFileSync(file, '-900\n');
  const fail = (): never => {
    throw new Error('E2BIG');
  };
  expect(() => withoutOomProtection(fail, file)).toThrow('E2BIG');
  expect(score()).toBe(-900);
});

test('processes start on systems without scores', () => {
  expect(withoutOomProtection(() => 'started', join(directory, 'missing'))).toBe('started');
});
