import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('the workspace does not install the generator of the site', () => {
  expect(workspaceDirs).not.toContain('site');
  expect(read('pnpm-lock.yaml')).not.toContain('vitepress');
});

test('only the two scripts of the site build it', () => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
  const building = Object.entries(scripts).filter(([, command]) =>
    /(?:do\.mjs|run) docs|site\.mjs|vitepress/.test(command),
  );
  expect(building.map(([name]) => name)).toEqual(['docs', 'docs:build']);
  expect(read('turbo.json')).not.toContain('#docs');
});

test('the lock file of the site pins each package by its digest, and names no registry', () => {
  const { packages } = JSON.parse(read('site/package-lock.json')) as { packages: Record<string, object> };
  const loose = Object.entries(packages).filter(([, entry]) => 'resolved' in entry || !('integrity' in entry));
  expect(loose.map(([path]) => path)).toEqual(['']);
});
