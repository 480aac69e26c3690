import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { readPackage } from '../manifest.js';
import { readLockfile } from './lockfile.js';

const integrity = `sha512-${'A'.repeat(86)}==`;

test.each([
  [
    'package-lock.json',
    JSON.stringify({ packages: { 'node_modules/c/node_modules/@a/b': { version: '1.2.0', integrity } } }),
  ],
  ['pnpm-lock.yaml', `packages:\r\n\r\n  '@a/b@1.2.0':\r\n    resolution: {integrity: ${integrity}}\r\n`],
  ['yarn.lock', `# yarn\n\n"@a/b@^1.0.0", "@a/b@1":\n  version "1.2.0"\n  integrity ${integrity}\n`],
  ['bun.lock', `{ "packages": {\n    "@a/b": ["@a/b@1.2.0", "", { "os": ["linux"] }, "${integrity}"],\n} }`],
])('%s has versions and checksums', (name, text) => {
  const project = readPackage(writeFiles(createTempDirectory(), { 'package.json': '{}', [name]: text }));
  expect(readLockfile(project)).toEqual([{ name: '@a/b', version: '1.2.0', integrity }]);
});
