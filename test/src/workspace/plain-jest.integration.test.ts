import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { join } from 'node:path';
import { root } from './workspace-dirs.js';

test.each([
  ['.', 'packages/acl/src/decision/batch.test.ts'],
  ['packages/acl', 'src/decision/batch.test.ts'],
])('Jest runs a file in %s without flags for Node.js, as editors start it', async (directory, file) => {
  const jest = new Program(join(root, 'node_modules/jest/bin/jest.js'), ['--json', '--no-watchman', file], {
    cwd: join(root, directory),
    environment: { STEPPE_TEST_TIER: undefined },
  });
  await jest.exit;
  expect(JSON.parse(jest.stdout)).toMatchObject({ success: true, numPassedTestSuites: 1 });
});
