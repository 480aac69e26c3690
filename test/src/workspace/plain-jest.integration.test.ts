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

test('an editor loads a file with the project that turbo uses for it', async () => {
  const readProjects = async (environment: Readonly<Record<string, string | undefined>>): Promise<unknown> => {
    const args = ['--showConfig', 'src/decision/batch.test.ts'];
    const jest = new Program(join(root, 'node_modules/jest/bin/jest.js'), args, {
      cwd: join(root, 'packages/acl'),
      environment,
    });
    await jest.exit;
    return (JSON.parse(jest.stdout) as { configs: unknown }).configs;
  };
  const inEditor = await readProjects({ STEPPE_TEST_TIER: undefined, TURBO_HASH: undefined });
  expect(inEditor).toMatchObject([{ id: 'acl.unit', runtime: expect.stringContaining('sharing-runtime') }]);
  expect(inEditor).toEqual(await readProjects({ STEPPE_TEST_TIER: 'unit', TURBO_HASH: 'any' }));
});
