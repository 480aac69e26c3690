import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

test('only the module that checks jobs writes their versions', () => {
  const sources = join(root, 'packages', 'region', 'src');
  const writers = readdirSync(sources, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/\.(test|prop)\.ts$|^testing/.test(file))
    .filter((file) => /\bputJobVersion\b/.test(readFileSync(join(sources, file), 'utf8')));
  expect(writers.toSorted()).toEqual([join('jobs', 'store-job.ts'), join('scheduling', 'job-rows.ts')]);
});
